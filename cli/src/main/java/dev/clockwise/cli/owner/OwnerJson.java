package dev.clockwise.cli.owner;

import dev.clockwise.Node;
import dev.clockwise.PreferenceList;
import dev.clockwise.Space;
import dev.clockwise.topology.json.Json;

/** Prints each {@link OwnerReport} as one line of JSON. */
final class OwnerJson {

    private OwnerJson() {}

    static void print(OwnerReport report, Space space, Json json) {
        json.object(() -> {
            if (report.isKey()) {
                json.key(report.bytes(), report.offset(), report.length());
            } else {
                json.nothing("key");
            }
            PreferenceList owners = report.owners();
            json.node("owner", owners.isEmpty() ? Node.NONE : owners.get(0))
                    .array("owners", owners, node -> json.text(node.id()))
                    .position("position", space, report.position());
        });
    }
}
