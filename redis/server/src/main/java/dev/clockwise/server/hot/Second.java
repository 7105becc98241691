package dev.clockwise.server.hot;

import dev.clockwise.router.hot.KeySamples;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.datasketches.frequencies.ErrorType;
import org.apache.datasketches.frequencies.ItemsSketch;
import org.jspecify.annotations.Nullable;

/** The samples of one second. Not thread-safe. */
final class Second {

    /** The sketch keeps three quarters of so many items. */
    private static final int SLOTS = 1024;

    /** A use counts if it has more than one in so many commands. That bounds the work of each review. */
    private static final int RAREST = 1000;

    /** One way in which a key was used at a node. */
    record Use(SampledKey key, KeySamples.Access access, String node) {}

    /** When it began, in nanoseconds. */
    final long start;

    /** Commands by the id of the node. */
    private final Map<String, Long> nodes = new HashMap<>();

    private @Nullable ItemsSketch<Use> sketch;

    /** What the sketch said when it was last asked. */
    private Map<Use, Long> frequent = Map.of();

    private boolean changed;

    Second(long start) {
        this.start = start;
    }

    void add(Use use, int commands) {
        sketch = sketch == null ? new ItemsSketch<>(SLOTS) : sketch;
        sketch.update(use, commands);
        nodes.merge(use.node(), (long) commands, Long::sum);
        changed = true;
    }

    Map<String, Long> commandsByNode() {
        return nodes;
    }

    /** At least so many commands each frequent use has had. */
    Map<Use, Long> frequent() {
        if (changed && sketch != null) {
            changed = false;
            frequent = Stream.of(
                            sketch.getFrequentItems(sketch.getStreamLength() / RAREST, ErrorType.NO_FALSE_POSITIVES))
                    .collect(Collectors.toMap(ItemsSketch.Row::getItem, ItemsSketch.Row::getLowerBound));
        }
        return frequent;
    }

    /** The second is over. Only its frequent uses are kept. */
    void close() {
        frequent = frequent();
        sketch = null;
    }
}
