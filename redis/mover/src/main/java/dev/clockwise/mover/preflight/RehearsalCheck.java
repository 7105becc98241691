package dev.clockwise.mover.preflight;

import static dev.clockwise.mover.preflight.PreflightFinding.Level.RISK;
import static dev.clockwise.mover.preflight.PreflightFinding.Level.WARNING;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.probe.StoredRehearsal;
import dev.clockwise.router.internal.rehearsal.CheckedPeriod;
import dev.clockwise.router.internal.rehearsal.RehearsalForecast;
import dev.clockwise.router.internal.rehearsal.RehearsalRecord;
import dev.clockwise.router.internal.rehearsal.RehearsalSettings;
import dev.clockwise.router.internal.rehearsal.RehearsalState;
import dev.clockwise.router.internal.rehearsal.RehearsalWriter;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.RecentPlacements;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.ShardingFormat;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What the routers' rehearsal says about a move to several nodes.
 *
 * @param prefixesToUnshard the shard prefixes that the target must not have, so that the recorded commands keep working
 */
public record RehearsalCheck(List<PreflightFinding> findings, List<ShardPrefix> prefixesToUnshard) {
    public static final RehearsalCheck NONE = new RehearsalCheck(List.of(), List.of());

    private static final int MAX_LISTED = 3;
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
    private static final String NOT_REHEARSED = "not-rehearsed";
    private static final String DOC_HINT = "see docs/reference/choosing-keys.md#rehearsal";

    /** Reads the records, if the fleet has one node. Otherwise, only the topologies are compared. */
    public static RehearsalCheck of(Revision current, Topology target, UnaryOperator<NodeOptions> options) {
        if (ClusterReference.isCluster(target) || ColocationCheck.activeNodes(target) < 2) {
            return NONE;
        }
        Placement after = RecentPlacements.of(target);
        Node node = StoredRehearsal.nodeOf(current).orElse(null);
        if (node == null) {
            Optional<String> unchecked = ColocationCheck.activeNodes(current.topology()) == 1
                    ? Optional.of("routers do not rehearse with built-in replication")
                    : describeUnchecked(RehearsalSettings.of(RecentPlacements.of(current.topology())), after)
                            .filter(unused -> current.topology().sharding().isPresent());
            return new RehearsalCheck(
                    unchecked.map(RehearsalCheck::notRehearsed).stream().toList(), List.of());
        }
        try (StoredRehearsal stored = new StoredRehearsal(node, options)) {
            RehearsalState state = stored.read();
            Optional<String> loss = describeLoss(state, current.topology(), stored);
            long retries = RehearsalWriter.RESTORE_TIME.dividedBy(RETRY_INTERVAL);
            while (loss.isPresent() && retries-- > 0 && hasRouters(stored)) {
                stored.pause(RETRY_INTERVAL);
                state = stored.read();
                loss = describeLoss(state, current.topology(), stored);
            }
            RehearsalForecast forecast = RehearsalForecast.of(state, after);
            List<PreflightFinding> findings = new ArrayList<>(checkFailures(forecast, target));
            loss.ifPresent(text -> findings.add(new PreflightFinding(RISK, "rehearsal", text)));
            findings.addAll(checkPeriod(state, after, stored));
            return new RehearsalCheck(findings, forecast.prefixesToUnshard());
        } catch (MoveException e) {
            return new RehearsalCheck(
                    List.of(new PreflightFinding(
                            RISK,
                            "rehearsal",
                            "the rehearsal's records could not be read (" + e.getMessage() + "): repeat the move")),
                    List.of());
        }
    }

    /**
     * Deletes the records after a move from one node to several. Returns the commands that fail now, because they were
     * recorded during the move or accepted by force.
     *
     * @throws MoveException if the server fails
     */
    public static RehearsalCheck finish(Topology before, Topology after, UnaryOperator<NodeOptions> options) {
        Node node = StoredRehearsal.formerNodeOf(before, after).orElse(null);
        if (node == null) {
            return NONE;
        }
        try (StoredRehearsal stored = new StoredRehearsal(node, options)) {
            RehearsalState state = stored.read();
            stored.delete();
            if (ClusterReference.isCluster(after)) {
                return NONE;
            }
            RehearsalForecast forecast = RehearsalForecast.of(state, RecentPlacements.of(after));
            return new RehearsalCheck(checkFailures(forecast, after), forecast.prefixesToUnshard());
        }
    }

    /** Describes why the stored records may lack failures that routers have seen. */
    private static Optional<String> describeLoss(RehearsalState state, Topology current, StoredRehearsal stored) {
        if (currentPeriod(state, stored) == null && hasRouters(stored)) {
            return Optional.of(
                    "the connected routers have not stored their records of commands that would fail on several"
                            + " nodes: remove the cause that clockwise status shows; " + DOC_HINT);
        }
        return stored.lacksFailures(state, current)
                ? Optional.of("routers have served commands that would fail on several nodes, but some of those records"
                        + " were lost: run clockwise topology clear-rehearsal, and rehearse again; " + DOC_HINT)
                : Optional.empty();
    }

    /** Returns the checked period, unless it began before the server's last start. */
    private static @Nullable CheckedPeriod currentPeriod(RehearsalState state, StoredRehearsal stored) {
        CheckedPeriod period = state.period();
        return period != null && period.runId().equals(stored.runId()) ? period : null;
    }

    private static boolean hasRouters(StoredRehearsal stored) {
        try {
            return !stored.routers().isEmpty();
        } catch (MoveException clientListDenied) {
            return true; // there is no evidence that none is connected
        }
    }

    private static List<PreflightFinding> checkFailures(RehearsalForecast forecast, Topology target) {
        List<RehearsalRecord> resolvable = new ArrayList<>(forecast.failures());
        resolvable.removeAll(forecast.unresolved());
        List<PreflightFinding> findings = new ArrayList<>();
        if (!resolvable.isEmpty()) {
            boolean followingTagsCostsAllPrefixes = target.sharding()
                    .filter(Sharding::followsTags)
                    .filter(sharding -> forecast.prefixesToUnshard().containsAll(sharding.allPrefixes()))
                    .isPresent();
            String alternative = followingTagsCostsAllPrefixes
                    ? ", which leaves no key sharded; if the cause is a pattern in SORT or a script, run move --no-follow-tags instead, and rehearse again"
                    : "";
            findings.add(risk(resolvable, "keep their keys unsharded" + alternative));
        }
        if (!forecast.unresolved().isEmpty()) {
            findings.add(risk(forecast.unresolved(), "--unshard does not help; " + DOC_HINT));
        }
        return findings;
    }

    private static PreflightFinding risk(List<RehearsalRecord> records, String remedy) {
        List<String> examples = records.stream()
                .map(record -> record.describe() + " (" + Formatting.plural(record.count(), "time") + ", last at "
                        + format(record.last()) + ")")
                .toList();
        return new PreflightFinding(
                RISK,
                "rehearsal",
                "routers have served " + Formatting.list(examples, MAX_LISTED)
                        + ", which would fail or lose atomicity on several nodes: " + remedy);
    }

    private static List<PreflightFinding> checkPeriod(RehearsalState state, Placement after, StoredRehearsal stored) {
        CheckedPeriod period = currentPeriod(state, stored);
        if (period == null) {
            return List.of(notRehearsed("no router has stored complete records since the server started"));
        }
        List<PreflightFinding> findings = new ArrayList<>();
        findings.add(new PreflightFinding(
                WARNING,
                "rehearsal-period",
                "routers have checked the traffic since " + format(period.since())
                        + period.warning().map(warning -> " (" + warning + ")").orElse("")
                        + ": make sure that every rare job has run since then"));
        describeUnchecked(period.settings(), after)
                .map(RehearsalCheck::notRehearsed)
                .ifPresent(findings::add);
        try {
            if (stored.routers().isEmpty()) {
                findings.add(notRehearsed("no router is connected, and only routers check traffic"));
            }
        } catch (MoveException e) {
            findings.add(notRehearsed("the routers could not be listed (" + e.getMessage() + ")"));
        }
        return findings;
    }

    /** Describes how a placement may separate keys that stayed together under the checked settings. */
    private static Optional<String> describeUnchecked(RehearsalSettings checked, Placement after) {
        RehearsalSettings settings = RehearsalSettings.of(after);
        if (checked.covers(settings)) {
            return Optional.empty();
        }
        List<String> added = settings.prefixes().stream()
                .filter(prefix -> !checked.prefixes().contains(prefix))
                .map(ShardingFormat::quoted)
                .toList();
        return Optional.of(
                checked.digest().equals(settings.digest())
                        ? "sharding " + Formatting.list(added, MAX_LISTED) + " was not rehearsed"
                        : "the new sharding or tag settings were not rehearsed");
    }

    private static PreflightFinding notRehearsed(String reason) {
        return new PreflightFinding(
                WARNING, NOT_REHEARSED, reason + ", so rare commands may fail after the move: " + DOC_HINT);
    }

    private static String format(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
