package dev.clockwise.cli.owner;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Space;
import dev.clockwise.cli.keys.KeyArguments;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.server.json.Inline;
import dev.clockwise.server.json.KeyJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The lookup result for one key. Results are printed immediately, because the input may be unbounded.
 *
 * @param bytes the buffer containing the key or, with {@code --at}, the position argument
 * @param position the key's hash position; null if the key is unsharded or the placement does not use positions
 */
@SuppressWarnings("ArrayRecordComponent") // the array component avoids copying each key
record OwnerReport(
        byte[] bytes,
        int offset,
        int length,
        boolean isKey,
        @Nullable Position position,
        PreferenceList owners) {

    static OwnerReport ofKey(Placement placement, int copies, byte[] bytes, int offset, int length) {
        Position hashPosition = placement.advanced().hasPositions()
                        && InternalPlacement.of(placement).isSharded(bytes, offset, length)
                ? placement.advanced().keyHash().position(bytes, offset, length)
                : null;
        PreferenceList owners = hashPosition == null
                ? placement.advanced().owners(bytes, offset, length, copies)
                : placement.advanced().ownersAt(hashPosition, copies);
        return new OwnerReport(bytes, offset, length, true, hashPosition, owners);
    }

    static OwnerReport ofPosition(Placement placement, int copies, String argument) {
        Position hashPosition = KeyArguments.parsePosition(placement, argument);
        byte[] bytes = argument.getBytes(StandardCharsets.UTF_8);
        return new OwnerReport(
                bytes,
                0,
                bytes.length,
                false,
                hashPosition,
                placement.advanced().ownersAt(hashPosition, copies));
    }

    private record Line(
            @Inline Record key,
            Node owner,
            List<Node> owners,
            @Nullable String position) {}

    Record toJson(Space space) {
        return new Line(
                isKey ? KeyJson.of(bytes, offset, length) : KeyJson.NONE,
                owners.isEmpty() ? Node.NONE : owners.get(0),
                owners,
                position == null ? null : space.hex(position));
    }
}
