package dev.clockwise.cli.owner;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Space;
import dev.clockwise.cli.keys.Arguments;
import dev.clockwise.topology.json.Json;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The answer for one key. It is printed at once, because the keys may never end.
 *
 * @param bytes holds the key; with {@code --at}, the position as the user wrote it
 * @param position null if the placement has no positions
 */
@SuppressWarnings("ArrayRecordComponent") // keys are not copied
record OwnerReport(
        byte[] bytes,
        int offset,
        int length,
        boolean isKey,
        @Nullable Position position,
        PreferenceList owners) {

    static OwnerReport ofKey(Placement placement, int copies, byte[] bytes, int offset, int length) {
        Position at = placement.hasPositions() ? placement.keyHash().position(bytes, offset, length) : null;
        PreferenceList owners =
                at == null ? placement.owners(bytes, offset, length, copies) : placement.ownersAt(at, copies);
        return new OwnerReport(bytes, offset, length, true, at, owners);
    }

    static OwnerReport ofPosition(Placement placement, int copies, String argument) {
        Position at = Arguments.position(placement, argument);
        byte[] bytes = argument.getBytes(StandardCharsets.UTF_8);
        return new OwnerReport(bytes, 0, bytes.length, false, at, placement.ownersAt(at, copies));
    }

    void write(Json json, Space space) {
        if (isKey) {
            json.key(bytes, offset, length);
        } else {
            json.nothing("key");
        }
        json.node("owner", owners.isEmpty() ? Node.NONE : owners.get(0))
                .array("owners", owners, node -> json.text(node.id()))
                .position("position", space, position);
    }
}
