package dev.clockwise.router.hot;

import dev.clockwise.Node;

/** Takes the sampled keys of a router's commands. It is called in all event loops, and must not wait. */
@FunctionalInterface
public interface KeySamples {

    /** Drops them. */
    KeySamples NONE = (key, access, node, commands) -> {};

    /** How a command uses its key. */
    enum Access {
        /** A read that the near cache can answer. */
        CACHEABLE,
        /** Any other read. */
        READ,
        /** It may write. */
        WRITE
    }

    /** One sample stands for so many commands on this key. The node serves the key's reads. */
    void add(byte[] key, Access access, Node node, int commands);
}
