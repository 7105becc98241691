package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.mover.copy.BigKey;
import dev.clockwise.mover.copy.Copied;
import dev.clockwise.mover.copy.Sides;
import dev.clockwise.mover.copy.Throttle;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a move will cost, and what stands against it.
 *
 * @param keys so many keys move; a key counts once for each server that gains it
 * @param bytes they take about so much memory
 * @param sawAll whether every key was seen; else {@code keys} is an estimate, and there may be more big keys
 * @param bigKeys the big keys whose writes may have to wait, the slowest first
 * @param gains what each server gains, if it gains anything
 * @param findings the heaviest first
 */
public record Preflight(
        long keys, long bytes, boolean sawAll, List<BigKey> bigKeys, List<Gain> gains, List<Finding> findings) {

    /** A node gains so many keys, which take about so many bytes of memory. */
    public record Gain(Node node, long keys, long bytes) {}

    /** A server that one of so many last versions names may hold leftovers of a move. */
    private static final int RECENT = 4;

    /**
     * Asks the servers that are sources or targets, side by side. A node that is not in sync is not asked.
     *
     * @param present what the source serves
     * @param allKeys whether to look at every key in place of a sample
     * @param options changes how nodes are reached
     * @throws IllegalArgumentException if a node has no Redis address
     */
    public static Preflight of(
            TopologySource source,
            Revision present,
            Topology after,
            boolean allKeys,
            UnaryOperator<NodeOptions> options) {
        int replicas = Math.max(present.topology().replicas(), after.replicas());
        if (present.storedReplicas() > 1 || replicas == 1) {
            return ofReplication(source, present, after, allKeys, options);
        }
        return new Preflight(
                0,
                0,
                false,
                List.of(),
                List.of(),
                List.of(new Finding(
                        Finding.Level.REFUSED,
                        "copies",
                        "replicas: " + replicas
                                + " is set without replication, and this move would keep each key on one node: run clockwise move --replicas "
                                + replicas + " to replicate, or --replicas 1 if no client keeps copies")));
    }

    /** Like {@link #of}, for a move that may begin replication. */
    public static Preflight ofReplication(
            TopologySource source,
            Revision present,
            Topology after,
            boolean allKeys,
            UnaryOperator<NodeOptions> options) {
        MovingKeys moving =
                MovingKeys.of(present.topology(), after).withCopies(present.storedReplicas(), after.replicas());
        Sides sides = Sides.of(moving).inSyncBy(present);
        Map<String, Survey> surveys = new ConcurrentHashMap<>();
        List<Finding> findings = new CopyOnWriteArrayList<>(ofDocuments(present, moving));
        try (Nodes nodes = Nodes.open(sides.all(), present.version(), options)) {
            BlockingNodeClient.each(sides.all(), node -> {
                String server = MovingKeys.server(node);
                try (BlockingNodeClient client = new BlockingNodeClient(nodes, node, Long.MAX_VALUE)) {
                    surveys.put(server, Survey.of(client, present, moving, sides, allKeys));
                } catch (MoveException e) {
                    findings.add(noAnswer(node, String.valueOf(e.getMessage())));
                }
            });
            if (surveys.size() == sides.all().size()) {
                findings.addAll(SharedServers.check(nodes, moving, new TreeMap<>(surveys).values()));
            }
        }
        // With a wrong address, other findings may only be its effects.
        if (surveys.size() < sides.all().size()
                || findings.stream().anyMatch(finding -> finding.name().equals("same-server"))) {
            return new Preflight(0, 0, false, List.of(), List.of(), List.of()).with(findings);
        }
        Function<Node, Survey> survey = node -> Objects.requireNonNull(surveys.get(MovingKeys.server(node)));
        List<Survey> sources = sides.sources().stream().map(survey).toList();
        List<Survey> targets = sides.targets().stream().map(survey).toList();
        findings.addAll(new Checks(
                        present,
                        moving,
                        sources,
                        targets,
                        node -> wasOurs(node, source, present),
                        () -> whyOnlyCopies(source, present, sides.targets(), options))
                .run());
        return cost(sources, sides.targets(), moving).with(findings);
    }

    private static Preflight cost(List<Survey> giving, List<Node> targets, MovingKeys moving) {
        List<KeySample> samples = giving.stream().map(Survey::keys).toList();
        List<Gain> gains = targets.stream()
                .map(node -> new Gain(
                        node,
                        samples.stream()
                                .mapToLong(sample -> sample.keysTo(node))
                                .sum(),
                        samples.stream()
                                .mapToLong(sample -> sample.bytesTo(node))
                                .sum()))
                .filter(gain -> gain.keys() > 0)
                .toList();
        return new Preflight(
                gains.stream().mapToLong(Gain::keys).sum(),
                gains.stream().mapToLong(Gain::bytes).sum(),
                samples.stream().allMatch(KeySample::isWhole),
                samples.stream()
                        .filter(sample -> !moving.isReplicated()) // a refill holds no key
                        .flatMap(sample -> sample.big().stream())
                        .sorted(Comparator.comparing(BigKey::copyTime).reversed())
                        .toList(),
                gains,
                List.of());
    }

    /** A member of a cluster does not even let the handshake read the fence. */
    private static Finding noAnswer(Node node, String problem) {
        if (problem.contains("NOPERM")) {
            return new Finding(Finding.Level.REFUSED, "rights", problem + ": allow that for the user in its address");
        }
        if (problem.contains("unknown command")) {
            return new Finding(
                    Finding.Level.REFUSED,
                    "rights",
                    problem.strip() + ": its service has removed that command; use the service's own migration");
        }
        return problem.matches(".*(CLUSTERDOWN |MOVED |node of a Redis Cluster).*")
                ? Checks.cluster(node)
                : new Finding(Finding.Level.REFUSED, "no-answer", problem);
    }

    private static List<Finding> ofDocuments(Revision present, MovingKeys moving) {
        List<Finding> findings = new ArrayList<>();
        if (moving.isReplicated()) {
            findings.addAll(ReplicaChecks.ofDocuments(present, moving.after().topology()));
        }
        if (present.state() != Revision.State.PLAIN) {
            findings.add(new Finding(
                    Finding.Level.WARNING,
                    "under-way",
                    "a move is under way (version " + present.version() + " is "
                            + present.state().word()
                            + "): this one takes its place, and its mover stops if it still runs"));
        }
        return findings;
    }

    private static boolean wasOurs(Node node, TopologySource source, Revision present) {
        String server = Nodes.place(node);
        Predicate<Revision> names = revision -> Stream.concat(Stream.of(revision.topology()), revision.next().stream())
                .flatMap(topology -> topology.nodes().stream())
                .anyMatch(each -> Nodes.place(each).equalsIgnoreCase(server));
        if (names.test(present)) {
            return true;
        }
        List<HistoryEntry> history = source.history();
        // Failovers and returns publish versions too, and must not make the last move look old.
        long lastChange = history.stream()
                .map(HistoryEntry::revision)
                .filter(revision ->
                        revision.next().isPresent() || !revision.topology().equals(present.topology()))
                .mapToLong(Revision::version)
                .max()
                .orElse(present.version());
        return history.stream()
                .map(HistoryEntry::revision)
                .filter(revision -> revision.version()
                        >= (present.replication().isPresent() ? lastChange + 1 : present.version()) - RECENT)
                .anyMatch(names);
    }

    /** Keys in the way are harmless only if a move has left them, and their owners have lost nothing since. */
    private static Optional<String> whyOnlyCopies(
            TopologySource source, Revision present, List<Node> targets, UnaryOperator<NodeOptions> options) {
        String rollback = ": to serve them again, use topology rollback";
        if (changedWithoutMove(source)) {
            return Optional.of("the last change was no move" + rollback);
        }
        Optional<Revision> hold = lastHold(source);
        if (hold.isEmpty() && !wasCopiedTo(targets, source, present, options)) {
            return Optional.of("no move has left them: check that the routers follow " + source.name()
                    + ", and the order of BEFORE and AFTER");
        }
        Set<String> taking = targets.stream().map(MovingKeys::server).collect(Collectors.toSet());
        return hold.filter(last -> last.nextStoredReplicas() == 1)
                .flatMap(last -> lossSince(last, present, taking, options))
                .map(loss -> loss + rollback);
    }

    /** A mover raises the fence of a server before it copies keys there. */
    private static boolean wasCopiedTo(
            List<Node> targets, TopologySource source, Revision present, UnaryOperator<NodeOptions> options) {
        try (Nodes nodes = Nodes.open(targets, present.version(), options)) {
            return targets.stream()
                    .map(node -> nodes.line(node)
                            .fence()
                            .exceptionally(silent -> -1L)
                            .join())
                    .anyMatch(fence -> Nodes.isFenceOfAMove(source, fence));
        }
    }

    /** The hold before the last switch. Cancelled moves may lie behind it. */
    private static Optional<Revision> lastHold(TopologySource source) {
        List<Revision> all =
                source.history().stream().map(HistoryEntry::revision).toList();
        return IntStream.range(1, all.size())
                .filter(i -> all.get(i).completes(all.get(i - 1)))
                .mapToObj(i -> all.get(i - 1))
                .reduce((earlier, later) -> later);
    }

    /**
     * Reports a server that took keys in the last move, and has not kept the fence of its hold. That counts only while one of
     * the servers {@code taking} may still have originals: their removal raises its fence.
     */
    private static Optional<String> lossSince(
            Revision last, Revision present, Set<String> taking, UnaryOperator<NodeOptions> options) {
        long hold = last.version();
        Sides sides = Sides.of(MovingKeys.of(last.topology(), last.next().orElseThrow())
                        .withCopies(last.storedReplicas(), 1))
                .inSyncBy(last);
        try (Nodes nodes = Nodes.open(sides.all(), present.version(), options)) {
            boolean originalsLeft = present.version() == hold + 1
                    || sides.sources().stream()
                            .filter(node -> taking.contains(MovingKeys.server(node)))
                            .anyMatch(node -> nodes.line(node)
                                            .fence()
                                            .exceptionally(silent -> hold)
                                            .join()
                                    <= hold);
            if (!originalsLeft) {
                return Optional.empty();
            }
            return sides.targets().stream()
                    .filter(node -> !nodes.line(node)
                            .hasFenceOfThisRun(hold)
                            .exceptionally(silent -> false)
                            .join())
                    .findFirst()
                    .map(node -> "node " + node.quotedId() + " may have been restarted or flushed since the last move");
        }
    }

    /** Whether the topology has changed since the last move, or since the history begins. */
    private static boolean changedWithoutMove(TopologySource source) {
        List<HistoryEntry> history = new ArrayList<>(source.history());
        Collections.reverse(history);
        return history.stream()
                .map(HistoryEntry::revision)
                .takeWhile(revision -> revision.state() == Revision.State.PLAIN)
                .anyMatch(
                        revision -> !revision.topology().equals(source.current().topology()));
    }

    /** The same with more findings. */
    public Preflight with(List<Finding> more) {
        return new Preflight(
                keys,
                bytes,
                sawAll,
                bigKeys,
                gains,
                Stream.concat(findings.stream(), more.stream())
                        .sorted(Comparator.comparing(Finding::level)
                                .thenComparing(Finding::name)
                                .thenComparing(Finding::text))
                        .toList());
    }

    /** The same for a move that saves nothing to disk. Then it is no risk that a target cannot. */
    public Preflight withoutSaving() {
        return new Preflight(
                keys,
                bytes,
                sawAll,
                bigKeys,
                gains,
                findings.stream()
                        .filter(finding -> !(finding.level() == Finding.Level.RISK
                                && finding.name().equals("persistence")))
                        .toList());
    }

    /** Whether a finding has this level. */
    public boolean has(Finding.Level level) {
        return findings.stream().anyMatch(finding -> finding.level() == level);
    }

    /** About so long the copy takes on a fast network with idle servers. */
    public Duration copyTime(Throttle throttle) {
        Duration free = bigKeys.stream().map(BigKey::copyTime).reduce(Copied.estimate(keys, bytes), Duration::plus);
        return Collections.max(
                List.of(free, atRate(keys, throttle.keysPerSecond()), atRate(bytes, throttle.bytesPerSecond())));
    }

    /** So long the deletes take at least. Only a rate of keys limits them. */
    public Duration removalTime(Throttle throttle) {
        return atRate(keys, throttle.keysPerSecond());
    }

    private static Duration atRate(long amount, long perSecond) {
        return Duration.ofMillis(perSecond == 0 ? 0 : 1000 * amount / perSecond);
    }
}
