package dev.clockwise.server.admin;

import dev.clockwise.router.hot.NearCache;
import dev.clockwise.server.hot.KeyLoad;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * How one of the busiest keys stands.
 *
 * @param cached whether the near cache answers its reads now
 */
record KeyFacts(KeyLoad load, boolean cached) {

    /** The busiest keys of a cluster, the busiest first. */
    static List<KeyFacts> of(ServedCluster cluster, int most) {
        NearCache cache = cluster.router().nearCache();
        return cluster.listener().hotKeys().busiest(most).stream()
                .map(load -> new KeyFacts(
                        load,
                        cache != null
                                && load.key().isWhole()
                                && cache.isCaching(load.key().start())))
                .toList();
    }

    /** Eight hexadecimal digits that are the same in all routers. */
    String digest() {
        return HexFormat.of().toHexDigits((int) (load.key().hash() >>> 32));
    }

    String remedy() {
        return load.remedy().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
