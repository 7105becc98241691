package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.history.CopyClaim;
import dev.clockwise.mover.history.KeyStatus;
import dev.clockwise.mover.history.MoveHistory;
import dev.clockwise.mover.history.MoveRecord;
import dev.clockwise.mover.history.Originals;
import dev.clockwise.mover.history.OwnerLoss;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Runbook;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Decides whether moving keys that already exist on the targets might be the only copies. Such keys are safe to delete
 * only if a move left them behind and their owners have lost no data since. Thread-safe.
 */
final class OnlyCopyCheck {

    private static final String SEE_GUIDE = "see " + Runbook.NEW_SERVER_LOST_KEYS;

    private final String storeName;
    private final MoveHistory history;
    private final Revision current;
    private final Topology after;
    private final List<Node> targets;
    private final UnaryOperator<NodeOptions> options;

    OnlyCopyCheck(
            String storeName,
            MoveHistory history,
            Revision current,
            Topology after,
            List<Node> targets,
            UnaryOperator<NodeOptions> options) {
        this.storeName = storeName;
        this.history = history;
        this.current = current;
        this.after = after;
        this.targets = targets;
        this.options = options;
    }

    /**
     * Returns the reason, if any, why the keys might be the only copies. {@code database} is the highest one that has
     * such keys.
     */
    Optional<String> risk(int database) {
        if (database > 0
                && history.moves()
                        .noneMatch(move -> !move.changesDatabases()
                                && database < move.after().databases())) {
            return Optional.of("no earlier move has covered database " + database
                    + ": look for an application that uses it without a router");
        }
        if (history.ownersChangedWithoutMove(current.topology(), after)) {
            return Optional.of(
                    history.hasGapSinceLastCutover()
                            ? "the history is incomplete: count them with clockwise audit"
                            : "the last topology change did not move any data: topology rollback --force serves them again, but"
                                    + " hides all writes to the reassigned keys since that change");
        }
        if (history.lastCutoverOfKeys().isEmpty() && !wasCopiedTo()) {
            return Optional.of("no earlier move is known to have left them there: check that the routers follow "
                    + storeName + ", and the order of BEFORE and AFTER");
        }
        return findOwnerLoss().map(loss -> loss + ": " + SEE_GUIDE);
    }

    /**
     * Returns which of a target's keys a record shows to be leftovers: the originals of the last move, or the copies of
     * an unfinished one, as long as that move's cleanup has not finished at the server. Blocks.
     */
    Predicate<byte[]> recordedLeftovers(BlockingNodeClient target) {
        long fence = target.await("GETRANGE", CopyClaim.readFenceOrClaim(target.async(), history, current.version()));
        boolean hasCopies =
                history.moveAt(fence).filter(move -> !move.cutOver()).isPresent();
        List<MovingKeys> recorded = Stream.concat(
                        history.moves()
                                .takeWhile(move -> !move.cutOver())
                                .filter(move -> hasCopies || move.includes(current.version())),
                        history.lastCutoverOfKeys().stream()
                                .filter(move -> Originals.read(move, List.of(target.node()), current, options)
                                        .anyIs(KeyStatus.LEFTOVERS)))
                .map(MoveRecord::leftovers)
                .toList();
        String server = MovingKeys.server(target.node());
        return key -> recorded.stream().anyMatch(leftovers -> leftovers.leaves(key, server));
    }

    /** Returns a risk if the last move has kept its originals. Another move would make its cleanup impossible. */
    Optional<PreflightFinding> checkKeptOriginals() {
        return history.cleanableAt(current)
                .filter(move -> current.next().isEmpty() && move.hasSoleOwners())
                .map(move -> Originals.read(move, move.before().nodes(), current, options))
                .filter(originals -> originals.anyIs(KeyStatus.ONLY_COPIES))
                .flatMap(Originals::loss)
                .map(loss -> new PreflightFinding(
                        PreflightFinding.Level.RISK,
                        "kept-originals",
                        "the last move has kept originals that may be the only copies, because " + loss.describe()
                                + ", and later moves may delete them: first " + SEE_GUIDE));
    }

    /** Describes an owner that may have lost keys whose originals may still be on the targets. */
    private Optional<String> findOwnerLoss() {
        return history.lastCutoverOfKeys().filter(MoveRecord::hasSoleOwners).flatMap(move -> {
            Originals originals = Originals.read(move, targets, current, options);
            // Directly after the cutover, no later move can explain keys on a cleaned server.
            boolean unexplained = move.includes(current.version() - 1);
            // Turning replication off ends with the deletion of the markers, which looks like a flush.
            boolean isCauseKnown = !move.leftovers().isReplicated() || originals.anyIs(KeyStatus.ONLY_COPIES);
            return originals
                    .loss()
                    .filter(loss -> unexplained || originals.anyIs(KeyStatus.ONLY_COPIES, KeyStatus.UNKNOWN))
                    .map(loss -> isCauseKnown ? loss : new OwnerLoss(loss.owner(), OwnerLoss.Cause.UNKNOWN, Set.of()))
                    .map(OwnerLoss::describe);
        });
    }

    /**
     * Returns whether a move has set the fence (minimum topology version) of any target, as a mover does before it
     * copies keys.
     */
    private boolean wasCopiedTo() {
        try (NodeClientFactory clientFactory = NodeClientFactory.open(targets, current.version(), options)) {
            return targets.stream()
                    .map(clientFactory::newClient)
                    .map(target -> CopyClaim.readFenceOrClaim(target, history, current.version()))
                    .map(fence -> fence.exceptionally(unreachable -> Fence.NONE).join())
                    .anyMatch(fence -> history.moveAt(fence).isPresent());
        }
    }
}
