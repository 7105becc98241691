package dev.clockwise.server.json;

import dev.clockwise.Node;
import dev.clockwise.inspect.StaleValues;
import java.util.List;

/** The field {@code oldValues}: keys that nodes already store before they own them. */
public record StaleValuesJson(List<Found> found, List<String> unchecked) {

    /** A node that has such {@code keys} among the {@code seen} ones. */
    public record Found(Node id, long keys, long seen, boolean complete) {}

    public static StaleValuesJson of(StaleValues values) {
        return new StaleValuesJson(
                values.found().stream()
                        .map(node -> new Found(node.node(), node.keys(), node.scanned(), node.complete()))
                        .toList(),
                values.unchecked());
    }
}
