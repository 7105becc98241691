package io.grpc.xds;

import io.grpc.CallOptions;

/** Exposes gRPC's package-private request hashing for the {@code ring_hash} benchmark. */
public final class RequestHash {

    private RequestHash() {}

    /** Hashes a string as the policy does. */
    public static long of(String text) {
        return XxHash64.INSTANCE.hashAsciiString(text);
    }

    /** Returns call options that carry the hash. */
    public static CallOptions options(long hash) {
        return CallOptions.DEFAULT.withOption(XdsNameResolver.RPC_HASH_KEY, hash);
    }
}
