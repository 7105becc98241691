package dev.clockwise.topology;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.Store;
import java.util.function.Consumer;

/** Checks a proposed revision, and writes it to a store by compare-and-set. Thread-safe. */
final class Publisher {
    private final String name;
    private final History history;
    private final Follower follower;
    private final Consumer<Revision> check;

    Publisher(String name, History history, Follower follower, Consumer<Revision> check) {
        this.name = name;
        this.history = history;
        this.follower = follower;
        this.check = check;
    }

    /** See {@link StoreSource#create}. */
    static Revision create(Store store, Revision first, String command, boolean overCorrupt) {
        requireActiveNode(first.topology());
        first.requireReplicationFits();
        History history = new History(store);
        while (true) {
            Store.Content content = store.read().orElse(null);
            Revision found = null;
            try {
                found = content == null || content.bytes().length == 0 ? null : store.parse(content, 0);
            } catch (DocumentException e) {
                if (!overCorrupt) {
                    throw e;
                }
            }
            if (found != null) {
                throw new VersionConflictException(
                        store.name(), 0, found, history.between(found.version(), found.version(), found));
            }
            Revision next = first.withVersion(
                    store.versions().stream().map(old -> old + 1).reduce(first.version(), Math::max));
            if (history.publish(content, null, next, new KnownDocuments().write(next, content), command)) {
                return next;
            }
        }
    }

    /** See {@link TopologySource#propose}. It waits for the store. */
    Revision propose(long expectedVersion, Revision next, String command, NoActiveNode noActiveNode) {
        if (next.version() <= expectedVersion) {
            throw new IllegalArgumentException(
                    "a proposed topology must have a version above the expected " + expectedVersion + " (was "
                            + next.version() + "): make it from the current one; nothing was changed");
        }
        if (noActiveNode == NoActiveNode.REFUSED) {
            requireActiveNode(next.topology());
            next.next().ifPresent(Publisher::requireActiveNode);
        }
        next.requireReplicationFits();
        check.accept(next);
        return publish(expectedVersion, next, command);
    }

    private Revision publish(long expectedVersion, Revision next, String command) {
        synchronized (follower.turn) {
            while (true) {
                // The store compares anyway. If that fails, the move is no longer this source's own.
                Follower.Found last = follower.last();
                Follower.Found found = last != null
                                && last.revision().version() == expectedVersion
                                && history.isOwnMove(last.revision())
                        ? last
                        : follower.take();
                Revision before = found.revision();
                if (before.version() != expectedVersion) {
                    throw new VersionConflictException(
                            name,
                            expectedVersion,
                            before,
                            history.between(expectedVersion + 1, before.version(), before));
                }
                requireEpoch(before.topology(), next.topology());
                next.requireReplicationKept(before);
                byte[] document = follower.serialize(next, found.content());
                if (history.publish(found.content(), before, next, document, command)) {
                    follower.adopt(next, document);
                    return next;
                }
            }
        }
    }

    private static void requireEpoch(Topology before, Topology next) {
        long least =
                before.placementFingerprint().equals(next.placementFingerprint()) ? before.epoch() : before.nextEpoch();
        if (next.epoch() < least) {
            throw new IllegalArgumentException("the proposed topology must have epoch " + least + " or more (was "
                    + next.epoch() + "): make it from the current one; nothing was changed");
        }
    }

    private static void requireActiveNode(Topology next) {
        if (next.nodes().stream().noneMatch(Node::isActive)) {
            throw new IllegalArgumentException("a proposed topology must have an active node (has none of "
                    + next.nodes().size()
                    + "), or no key has an owner: give one a weight above 0, or allow it expressly;"
                    + " nothing was changed");
        }
    }
}
