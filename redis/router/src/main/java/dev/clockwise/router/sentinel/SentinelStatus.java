package dev.clockwise.router.sentinel;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The problems of one node's Sentinels, each as a line of text.
 *
 * @param unreachable the error of each unreachable Sentinel
 * @param disagreement the primary that each Sentinel reports; null if they agree
 */
public record SentinelStatus(
        List<String> unreachable, @Nullable String disagreement) {

    static final SentinelStatus HEALTHY = new SentinelStatus(List.of(), null);
}
