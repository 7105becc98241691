package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.VersionConflictException;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The topology document, as one mover has changed it. Every publish is a compare-and-set. Its methods throw {@link MoveException}. */
final class Document {
    private static final Duration STORE_PATIENCE = Duration.ofSeconds(15);

    private final TopologySource source;
    private final String command;
    private final Waits waits;
    private final Tally tally;

    /** What was published last, and all later proposals whose answers were unclear. These may still arrive. */
    private final List<Revision> sent = new ArrayList<>();

    private @Nullable Revision own;
    private @Nullable Revision switched;
    private @Nullable Revision hold;

    Document(TopologySource source, String command, Waits waits, Tally tally) {
        this.source = source;
        this.command = command;
        this.waits = waits;
        this.tally = tally;
    }

    /** Asks the store itself. It waits some time for a store that is unreachable. */
    Revision read() {
        long start = waits.nanoTime();
        for (int tries = 1; ; tries++) {
            try {
                return waits.toTheEnd(source.read());
            } catch (DocumentException e) {
                if (waits.isStopped() || waits.since(start).compareTo(STORE_PATIENCE) > 0) {
                    throw new MoveException(String.valueOf(e.getMessage()), e);
                }
                waits.backOff(tries);
            }
        }
    }

    /** What this mover has published last. */
    Revision own() {
        return Objects.requireNonNull(own);
    }

    /** Publishes the revision in place of the version before it. */
    Revision publish(Revision next) {
        long start = waits.nanoTime();
        try {
            waits.toTheEnd(source.propose(next.version() - 1, next, command));
        } catch (VersionConflictException e) {
            throw MoveException.retryable(changed(e.actual()));
        } catch (DocumentException e) {
            sent.add(next);
            // Another mover may publish an equal copying document. Only this one can publish the others.
            boolean unmistakable = next.deadline().isPresent() || next.state() == Revision.State.PLAIN;
            if (!unmistakable || !read().equals(next)) {
                throw MoveException.retryable(String.valueOf(e.getMessage()));
            }
        }
        own = next;
        sent.clear();
        sent.add(next);
        tally.published(next, start);
        return next;
    }

    /** M8. */
    void publishSwitch() {
        hold = own();
        switched = own().thenSwitched();
        publish(switched);
    }

    /** The hold before the switch. */
    Revision hold() {
        return Objects.requireNonNull(hold);
    }

    /** Whether the switch has happened, whatever the store has answered. */
    boolean hasSwitched(Revision found) {
        return switched != null
                && (switched.equals(found)
                        || entry(switched.version()).map(HistoryEntry::revision).equals(Optional.of(switched)));
    }

    boolean isSwitchConfirmed() {
        return switched != null && switched.equals(own);
    }

    /** Whether a switch was sent, and may have happened or still happen. */
    boolean isSwitchUnclear() {
        return switched != null && own().version() < switched.version();
    }

    boolean isUntouched() {
        return sent.isEmpty();
    }

    /**
     * Whether a person or another mover has published since this mover did. Then it gives way, so two movers never fight. A
     * router that ends a hold at its deadline does not count.
     */
    boolean isTakenAway(Revision found) {
        if (own == null || sent.contains(found)) {
            return false;
        }
        boolean endsOwnHold = sent.stream()
                .anyMatch(each -> each.deadline().isPresent()
                        && each.then(each.topology()).equals(found));
        return !endsOwnHold
                || entry(found.version())
                        .filter(entry -> entry.command().contains("deadline"))
                        .isEmpty();
    }

    /** Whether the source has heard of nothing newer. Thread-safe. */
    boolean isStill(Revision revision) {
        return source.current().version() <= revision.version();
    }

    void requireStill(Revision revision) {
        if (!isStill(revision)) {
            throw MoveException.retryable(changed(source.current()));
        }
    }

    /** Says who has published a revision. */
    String changed(Revision found) {
        return "somebody else has published version " + found.version()
                + entry(found.version())
                        .map(entry -> " (" + entry.who() + ": " + entry.command() + ")")
                        .orElse("");
    }

    Optional<HistoryEntry> entry(long version) {
        try {
            return source.history(version, version).stream().findFirst();
        } catch (DocumentException e) {
            throw MoveException.retryable(String.valueOf(e.getMessage()));
        }
    }
}
