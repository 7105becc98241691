package dev.clockwise.server.admin.status;

import dev.clockwise.server.hot.KeyLoad;
import dev.clockwise.server.json.KeyJson;
import dev.clockwise.server.json.OmitIfNull;
import dev.clockwise.topology.internal.text.Formatting;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A frequently accessed key, as reported by one or more routers. Its name is absent if names are hidden, and may be
 * truncated.
 *
 * @param keyBase64 replaces {@code key} if the name is not valid UTF-8
 * @param keyLength the full length of the name
 * @param partOfNode the key's fraction of its node's load
 * @param hotSince when the key became hot; null if no router considers it hot
 * @param cached whether the key is served from a near cache
 */
public record BusyKey(
        @OmitIfNull @Nullable String key,
        @OmitIfNull @Nullable String keyBase64,
        @OmitIfNull @Nullable Long keyLength,
        String digest,
        String node,
        double commandsPerSecond,
        double readsPerSecond,
        double writesPerSecond,
        double partOfNode,
        @Nullable Instant hotSince,
        String remedy,
        boolean cached) {

    public static final String NEAR_CACHE = "near-cache";
    public static final String SUB_KEYS = "sub-keys";

    /** Returns the busiest keys of a fleet, busiest first. Only this method exposes the names of sampled keys. */
    public static List<BusyKey> of(ServedCluster cluster, int limit) {
        return BusyKeySnapshot.of(cluster, limit).stream()
                .map(key -> of(key, cluster.showsKeyNames()))
                .toList();
    }

    private static BusyKey of(BusyKeySnapshot key, boolean showName) {
        KeyLoad load = key.load();
        KeyJson name = showName ? KeyJson.of(load.key().leadingBytes()) : new KeyJson(null, null);
        Duration hotFor = load.hotDuration();
        return new BusyKey(
                name.key(),
                name.keyBase64(),
                showName ? Long.valueOf(load.key().length()) : null,
                key.digest(),
                load.node(),
                roundRate(load.commandsPerSecond()),
                roundRate(load.reads()),
                roundRate(load.writes()),
                load.shareOfNodeLoad(),
                hotFor == null ? null : Instant.now().minus(hotFor).truncatedTo(ChronoUnit.SECONDS),
                key.remedy(),
                key.cached());
    }

    static double roundRate(double rate) {
        return Math.rint(10 * rate) / 10;
    }

    /** Returns the reported bytes of the name, or null if it is hidden. */
    public byte @Nullable [] name() {
        if (keyBase64 != null) {
            return Base64.getDecoder().decode(keyBase64);
        }
        return key == null ? null : key.getBytes(StandardCharsets.UTF_8);
    }

    public boolean hasCompleteName() {
        byte[] name = name();
        return name != null && keyLength != null && name.length == keyLength;
    }

    /** Returns the escaped name, or the digest if the name is hidden. */
    public String displayName() {
        byte[] name = name();
        return name == null ? "#" + digest : Formatting.key(name, 0, name.length) + (hasCompleteName() ? "" : "…");
    }
}
