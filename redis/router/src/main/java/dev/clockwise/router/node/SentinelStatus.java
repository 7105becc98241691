package dev.clockwise.router.node;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The problems of one node's Sentinels, each as a line of text.
 *
 * @param unreachable why each unreachable Sentinel cannot be asked
 * @param disagreement which primary each Sentinel names; null if they agree
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public record SentinelStatus(
        List<String> unreachable, @Nullable String disagreement) {

    static final SentinelStatus HEALTHY = new SentinelStatus(List.of(), null);
}
