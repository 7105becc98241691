package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.history.MoveHistory;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.VersionConflictException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads and publishes the topology document for one mover. Every publish is a compare-and-set. Failures are thrown as
 * {@link MoveException}.
 */
final class MovePublisher {
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(15);

    private final TopologySource source;
    private final String command;
    private final MoveWaiter waiter;
    private final MoveStats stats;
    private final PauseLimit pauseLimit;

    /** The last published revision, and any later proposals with an unknown outcome, which may still be applied. */
    private final List<Revision> sent = new ArrayList<>();

    private @Nullable Revision lastPublished;
    private @Nullable Revision cutover;
    private @Nullable Revision holdRevision;

    MovePublisher(TopologySource source, MoveOptions options, MoveWaiter waiter, MoveStats stats) {
        this.source = source;
        this.command = options.command();
        this.pauseLimit = new PauseLimit(options, waiter);
        this.waiter = waiter;
        this.stats = stats;
    }

    /** Reads the store directly, retrying for a while if it is unreachable. */
    Revision read() {
        long start = waiter.nanoTime();
        for (int tries = 1; ; tries++) {
            try {
                return waiter.awaitIgnoringStop(source.read());
            } catch (DocumentException e) {
                if (waiter.isStopped() || waiter.elapsedSince(start).compareTo(STORE_TIMEOUT) > 0) {
                    throw new MoveException(String.valueOf(e.getMessage()), e);
                }
                waiter.backOff(tries);
            }
        }
    }

    Revision lastPublished() {
        return Objects.requireNonNull(lastPublished);
    }

    /** Publishes a revision if the store is at the preceding version. */
    Revision publish(Revision next) {
        long start = waiter.nanoTime();
        boolean isInterrupt = waiter.isStopped() && next.next().isEmpty() && !next.equals(cutover);
        String recorded = isInterrupt ? command + HistoryEntry.INTERRUPTED_SUFFIX : command;
        try {
            waiter.awaitIgnoringStop(source.propose(next.version() - 1, next, recorded));
        } catch (VersionConflictException e) {
            throw MoveException.retryable(describeChange(e.actual()));
        } catch (DocumentException e) {
            sent.add(next);
            // The write may have been applied anyway. Reading it back proves that only for a hold (pause of commands)
            // or a final revision, because another mover could publish an identical copying revision.
            boolean uniqueToThisMover = next.deadline().isPresent() || next.state() == Revision.State.PLAIN;
            if (!uniqueToThisMover || !read().equals(next)) {
                throw MoveException.retryable(String.valueOf(e.getMessage()));
            }
        }
        lastPublished = next;
        sent.clear();
        sent.add(next);
        stats.onPublished(next, start);
        if (next.deadline().isPresent()) {
            pauseLimit.onPaused(start, this::publishRelease);
        } else {
            pauseLimit.reset();
        }
        return next;
    }

    /** Ends any pause or hold. The move remains in progress. */
    Revision publishRelease() {
        return publish(lastPublished().thenCopying(lastPublished().next().orElseThrow()));
    }

    PauseLimit pauseLimit() {
        return pauseLimit;
    }

    /** Publishes the new topology (rule M8 in specs/design/resharding.md). */
    void publishCutover() {
        pauseLimit.reset(); // a cutover with an unknown outcome must not be followed by a release
        holdRevision = lastPublished();
        cutover = lastPublished().thenSwitched();
        publish(cutover);
    }

    /** Returns the hold revision that preceded the cutover. */
    Revision holdRevision() {
        return Objects.requireNonNull(holdRevision);
    }

    /** Returns whether the cutover was applied, even if the store's reply was lost. */
    boolean hasCutOver(Revision current) {
        return cutover != null
                && (cutover.equals(current)
                        || historyEntry(cutover.version())
                                .map(HistoryEntry::revision)
                                .equals(Optional.of(cutover)));
    }

    boolean isCutoverConfirmed() {
        return cutover != null && cutover.equals(lastPublished);
    }

    /** Returns whether the cutover was proposed with an unknown outcome. */
    boolean isCutoverInDoubt() {
        return cutover != null && lastPublished().version() < cutover.version();
    }

    boolean hasPublishedNothing() {
        return sent.isEmpty();
    }

    /**
     * Returns whether an operator or another mover has published after this mover, which must then stop. A router that
     * aborts an expired hold does not count.
     */
    boolean isSuperseded(Revision current) {
        if (lastPublished == null || sent.contains(current)) {
            return false;
        }
        boolean endsOwnHold = sent.stream()
                .anyMatch(proposal -> proposal.deadline().isPresent()
                        && proposal.then(proposal.topology()).equals(current));
        return !endsOwnHold
                || historyEntry(current.version())
                        .filter(entry -> entry.command().equals(HistoryEntry.HOLD_EXPIRED_COMMAND))
                        .isEmpty();
    }

    /** Returns whether no newer revision has been received from the topology store. Thread-safe. */
    boolean isCurrent(Revision revision) {
        return source.current().version() <= revision.version();
    }

    void requireCurrent(Revision revision) {
        if (!isCurrent(revision)) {
            throw MoveException.retryable(describeChange(source.current()));
        }
    }

    /** Describes who published a revision. */
    String describeChange(Revision current) {
        return "another process has published version " + current.version()
                + historyEntry(current.version())
                        .map(entry -> " (" + entry.who() + ": " + entry.command() + ")")
                        .orElse("");
    }

    Optional<HistoryEntry> historyEntry(long version) {
        return history(version, version).stream().findFirst();
    }

    MoveHistory moveHistory() {
        return new MoveHistory(history(0, Long.MAX_VALUE));
    }

    private List<HistoryEntry> history(long first, long last) {
        try {
            return source.history(first, last);
        } catch (DocumentException e) {
            throw MoveException.retryable(String.valueOf(e.getMessage()));
        }
    }
}
