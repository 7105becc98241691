package dev.clockwise.mover.key;

import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.wire.internal.resp.PackedStrings;
import java.util.function.BiConsumer;

/**
 * Answers the questions of {@link MovingKeys} for a batch of keys. Most scanned keys stay where they
 * are, so each of them gets only one lookup. Only {@link #leaving} supports replicated moves. Not thread-safe.
 */
public final class KeyLocator {
    private final MovingKeys moving;
    private final ServerLookup before;
    private final ServerLookup after;

    public KeyLocator(MovingKeys moving) {
        this.moving = moving;
        this.before = new ServerLookup(moving.before(), moving::fromServer);
        this.after = new ServerLookup(moving.after(), moving::toServer);
    }

    /** Returns the keys that a server stores before the move but not after it. */
    public PackedStrings leaving(String server, PackedStrings keys) {
        return moving.isReplicated()
                ? keys.filter(index -> moving.leaves(keys.copyOf(index), server))
                : before.ownedBy(server, after.notOwnedBy(server, keys));
    }

    /** Passes the keys that move to a server to a consumer, grouped by their source. */
    public void forEachSource(String target, PackedStrings keys, BiConsumer<String, PackedStrings> consumer) {
        before.forEachServer(keys, (source, indexes) -> {
            if (!source.equals(target)) {
                consumer.accept(source, after.ownedBy(target, keys.select(indexes)));
            }
        });
    }

    /** Passes the indexes of keys to a consumer, grouped by their server after the move. */
    public void forEachTarget(PackedStrings keys, BiConsumer<String, int[]> consumer) {
        after.forEachServer(keys, consumer);
    }
}
