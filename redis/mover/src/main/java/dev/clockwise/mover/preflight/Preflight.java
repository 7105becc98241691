package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.ClusterMembers;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.inspect.client.Survey;
import dev.clockwise.mover.history.MoveHistory;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.mover.server.TargetCluster;
import dev.clockwise.mover.throttle.CopyTime;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The estimated size of a move and the problems found before it.
 *
 * @param keys the number of keys to copy, counting a key once for each server that gains it
 * @param bytes their approximate memory usage
 * @param exact whether every key was scanned; otherwise {@code keys} is an estimate and there may be more big keys
 * @param bigKeys the big keys whose writes may be paused, slowest first
 * @param gains the data that each target receives
 * @param unsharded the keys that are unsharded after the move; null if there are none or their node takes no part
 * @param stopped the sources and targets at whose addresses nothing listens
 * @param findings the findings, most severe first
 */
public record Preflight(
        long keys,
        long bytes,
        boolean exact,
        List<BigKey> bigKeys,
        List<Gain> gains,
        @Nullable Gain unsharded,
        Set<Node> stopped,
        List<PreflightFinding> findings) {

    /** The number of keys that a node receives, and their approximate memory usage. */
    public record Gain(Node node, long keys, long bytes) {}

    /**
     * Checks all in-sync sources and targets concurrently. The move is refused if one of them does not answer.
     *
     * @param current the current revision
     * @param allKeys whether to scan every key instead of a sample
     * @param options customizes the connection options
     * @throws IllegalArgumentException if a node has no Redis address
     */
    public static Preflight of(
            TopologySource source,
            Revision current,
            Topology after,
            boolean allKeys,
            UnaryOperator<NodeOptions> options) {
        int replicas = Math.max(current.topology().replicas(), after.replicas());
        if (current.storedReplicas() > 1 || replicas == 1 || ClusterReference.isCluster(after)) {
            return ofReplication(source, current, after, allKeys, options);
        }
        return withoutEstimate(List.of(new PreflightFinding(
                PreflightFinding.Level.REFUSED,
                "copies",
                "replicas: " + replicas
                        + " is set without replication, and this move would keep each key on one node: run clockwise move --replicas "
                        + replicas + " to replicate, or --replicas 1 if no client keeps copies")));
    }

    /** Like {@link #of}, but also accepts a move that enables replication. */
    public static Preflight ofReplication(
            TopologySource source,
            Revision current,
            Topology after,
            boolean allKeys,
            UnaryOperator<NodeOptions> options) {
        Optional<PreflightFinding> unsupported = ClusterChecks.checkDirection(current, after);
        if (unsupported.isPresent()) {
            return withoutEstimate(List.of(unsupported.get()));
        }
        Preflight databases = withoutEstimate(DatabaseChecks.check(current, after, options));
        return databases.hasFinding(PreflightFinding.Level.REFUSED)
                ? databases
                : surveyBackend(source, current, after, allKeys, options).withFindings(databases.findings());
    }

    private static Preflight surveyBackend(
            TopologySource source,
            Revision current,
            Topology after,
            boolean allKeys,
            UnaryOperator<NodeOptions> options) {
        Optional<String> clusterUri = ClusterReference.uriOf(after);
        if (clusterUri.isEmpty()) {
            Preflight surveyed = survey(source, current, after, null, allKeys, options);
            // After a refusal, further findings may only be symptoms.
            return surveyed.hasFinding(PreflightFinding.Level.REFUSED)
                    ? surveyed
                    : surveyed.withFindings(DatabaseChecks.checkRoutersAndServers(current.topology(), after, options));
        }
        try {
            TargetCluster cluster = TargetCluster.read(clusterUri.get(), options);
            return survey(source, current, cluster.topology(), cluster, allKeys, options);
        } catch (MoveException e) {
            return withoutEstimate(List.of(
                    new PreflightFinding(PreflightFinding.Level.REFUSED, "cluster", String.valueOf(e.getMessage()))));
        }
    }

    private static Preflight withoutEstimate(List<PreflightFinding> findings) {
        return withoutEstimate(findings, Set.of());
    }

    private static Preflight withoutEstimate(List<PreflightFinding> findings, Set<Node> stopped) {
        return new Preflight(0, 0, false, List.of(), List.of(), null, stopped, List.of()).withFindings(findings);
    }

    private static Preflight survey(
            TopologySource source,
            Revision current,
            Topology after,
            @Nullable TargetCluster cluster,
            boolean allKeys,
            UnaryOperator<NodeOptions> options) {
        MovingKeys moving =
                MovingKeys.of(current.topology(), after).withCopies(current.storedReplicas(), after.replicas());
        Participants participants = Participants.of(moving).excludingOutOfSync(current);
        Map<String, ServerFacts> surveys = new TreeMap<>();
        List<PreflightFinding> findings = new ArrayList<>(checkTopologies(current, moving));
        MoveHistory history = new MoveHistory(source.history());
        OnlyCopyCheck onlyCopies =
                new OnlyCopyCheck(source.name(), history, current, after, participants.targets(), options);
        Predicate<Node> wasInFleet;
        Survey<StrayKeys> conflicts;
        boolean claimed;
        try (NodeClientFactory clientFactory = NodeClientFactory.open(
                participants.all(),
                current.version(),
                options,
                cluster == null ? ClusterMembers.NONE : cluster.members())) {
            Survey<ServerFacts> survey = Survey.read(
                    clientFactory,
                    participants.all(),
                    client -> ServerFacts.of(clientFactory, client, current, moving, participants, allKeys));
            if (!survey.failures().isEmpty()) {
                findings.addAll(SurveyFailure.diagnose(survey.failures(), participants, cluster, options));
                return withoutEstimate(
                        findings,
                        survey.failures().entrySet().stream()
                                .filter(failure -> failure.getValue().isNotListening())
                                .map(Map.Entry::getKey)
                                .collect(Collectors.toSet()));
            }
            survey.answers().forEach((node, facts) -> surveys.put(MovingKeys.server(node), facts));
            findings.addAll(ServerAliasCheck.check(clientFactory, moving, surveys.values()));
            findings.addAll(FunctionCheck.check(clientFactory, current.topology(), surveys.values()));
            findings.addAll(UnguardedCheck.check(clientFactory, current, after, surveys.values()));
            // With a wrong address, further findings may only be symptoms.
            if (findings.stream().anyMatch(finding -> finding.name().equals("same-server"))) {
                return withoutEstimate(findings);
            }
            IdentityCheck identities =
                    IdentityCheck.run(clientFactory, source, current.thenCopying(after), participants);
            if (!identities.findings().isEmpty()) {
                return withoutEstimate(findings).withFindings(identities.findings());
            }
            wasInFleet = node ->
                    !identities.unknownServers().contains(MovingKeys.server(node)) && history.wasInFleet(node, current);
            // The checks of a server refuse one that forbids a command, and a cluster must be empty.
            boolean mayScan = surveys.values().stream().allMatch(ServerFacts::isUsableStandalone);
            StrayKeys.Scanner scanner = new StrayKeys.Scanner(clientFactory, current, moving, onlyCopies);
            conflicts = Survey.read(
                    clientFactory,
                    mayScan && cluster == null ? participants.targets() : List.of(),
                    client -> scanner.scanTarget(client, !wasInFleet.test(client.node())));
            List<Node> leaving = scanner.findLeaving(participants.sources()).stream()
                    .filter(node -> Objects.requireNonNull(surveys.get(MovingKeys.server(node)))
                            .isUsableStandalone())
                    .toList();
            Survey<StrayKeys> leftBehind = Survey.read(clientFactory, leaving, scanner::scanSource);
            Map<Node, MoveException> failures = new LinkedHashMap<>(conflicts.failures());
            failures.putAll(leftBehind.failures());
            if (!failures.isEmpty()) {
                findings.addAll(SurveyFailure.diagnose(failures, participants, cluster, options));
                return withoutEstimate(findings);
            }
            leftBehind
                    .answers()
                    .forEach((node, keys) -> keys.checkLeftBehind(node).ifPresent(findings::add));
            claimed = cluster != null
                    && ClusterChecks.readClaim(clientFactory, cluster, history, current.version())
                            .filter(claim -> claim.allowsDeletion(current.topology(), history))
                            .isPresent();
        }
        Function<Node, ServerFacts> survey = node -> Objects.requireNonNull(surveys.get(MovingKeys.server(node)));
        List<ServerFacts> sources = participants.sources().stream().map(survey).toList();
        List<ServerFacts> targets = participants.targets().stream().map(survey).toList();
        findings.addAll(
                new ServerChecks(current, moving, sources, targets, wasInFleet, conflicts.answers(), onlyCopies::risk)
                        .run());
        onlyCopies.checkKeptOriginals().ifPresent(findings::add);
        if (cluster != null) {
            findings.addAll(ClusterChecks.check(cluster, claimed, moving.before(), sources, targets));
        }
        return estimate(sources, participants.targets(), moving).withFindings(findings);
    }

    private static Preflight estimate(List<ServerFacts> sources, List<Node> targets, MovingKeys moving) {
        List<KeySample> samples = sources.stream().map(ServerFacts::keys).toList();
        long unshardedKeys =
                samples.stream().mapToLong(KeySample::unshardedKeys).sum();
        List<Gain> gains = targets.stream()
                .map(new IncomingKeys(sources)::to)
                .filter(gain -> gain.keys() > 0)
                .toList();
        return new Preflight(
                gains.stream().mapToLong(Gain::keys).sum(),
                gains.stream().mapToLong(Gain::bytes).sum(),
                samples.stream().allMatch(KeySample::isComplete),
                samples.stream()
                        .filter(sample -> !moving.isReplicated()) // a resync pauses no writes
                        .flatMap(sample -> sample.bigKeys().stream())
                        .sorted(Comparator.comparing(BigKey::copyTime).reversed())
                        .toList(),
                gains,
                unshardedKeys == 0
                        ? null
                        : new Gain(
                                moving.to(Sharding.unshardedKey()),
                                unshardedKeys,
                                samples.stream()
                                        .mapToLong(KeySample::unshardedBytes)
                                        .sum()),
                Set.of(),
                List.of());
    }

    private static List<PreflightFinding> checkTopologies(Revision current, MovingKeys moving) {
        List<PreflightFinding> findings = new ArrayList<>();
        if (moving.isReplicated()) {
            findings.addAll(
                    ReplicaChecks.checkTopologies(current, moving.after().topology()));
        }
        if (current.state() != Revision.State.PLAIN) {
            findings.add(new PreflightFinding(
                    PreflightFinding.Level.WARNING,
                    "under-way",
                    "another move is in progress (version " + current.version() + " is "
                            + current.state().word()
                            + "): this move replaces it, and stops its mover if that is still running"));
        }
        return findings;
    }

    /** Returns a copy with additional findings. */
    public Preflight withFindings(List<PreflightFinding> more) {
        return new Preflight(
                keys,
                bytes,
                exact,
                bigKeys,
                gains,
                unsharded,
                stopped,
                PreflightFinding.merge(
                        Stream.concat(findings.stream(), more.stream()).toList()));
    }

    /** Returns a copy without persistence risks, for a move that does not wait for persistence. */
    public Preflight withoutPersistenceRisks() {
        return new Preflight(
                keys,
                bytes,
                exact,
                bigKeys,
                gains,
                unsharded,
                stopped,
                findings.stream()
                        .filter(finding -> !(finding.level() == PreflightFinding.Level.RISK
                                && finding.name().equals("persistence")))
                        .toList());
    }

    /** Returns whether any finding has this level. */
    public boolean hasFinding(PreflightFinding.Level level) {
        return findings.stream().anyMatch(finding -> finding.level() == level);
    }

    /** Returns the estimated copy time on a fast network with idle servers. */
    public Duration copyTime(Throttle throttle) {
        Duration unthrottled =
                bigKeys.stream().map(BigKey::copyTime).reduce(CopyTime.estimate(keys, bytes), Duration::plus);
        return Collections.max(
                List.of(unthrottled, atRate(keys, throttle.keysPerSecond()), atRate(bytes, throttle.bytesPerSecond())));
    }

    /** Returns the minimum time for deleting the originals, which only the key rate limits. */
    public Duration removalTime(Throttle throttle) {
        return atRate(keys, throttle.keysPerSecond());
    }

    private static Duration atRate(long amount, long perSecond) {
        return Duration.ofMillis(perSecond == 0 ? 0 : 1000 * amount / perSecond);
    }
}
