package dev.clockwise.mover.move;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.copy.Sides;
import dev.clockwise.mover.preflight.Finding;
import dev.clockwise.mover.preflight.ReplicaStates;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.replication.Incarnation;
import dev.clockwise.router.replication.Refill;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * K14: one attempt to move keys that have replicas, before the move or after it. Routers copy each write to the key's new
 * holders too, so one refill and one switch are enough. At any doubt it throws {@link MoveException}, and the {@link Mover}
 * begins again.
 */
final class ReplicatedMove implements Cutover.Copy {

    /** When all routers hold the commands, those in flight get so long to reach their replicas. */
    private static final Duration DRAIN = Duration.ofMillis(50);

    private final Job job;
    private final Document document;
    private final Revision begun;
    private final Membership membership;
    private final Servers servers;
    private final Replicas replicas;
    private final FenceBarrier barrier;

    /** Whether this move begins replication. Routers of the version before it copy nothing. */
    private final boolean first;

    private ReplicatedMove(Job job, Revision begun, Membership membership, Servers servers) {
        this.job = job;
        this.document = job.document();
        this.begun = begun;
        this.membership = membership;
        this.servers = servers;
        this.replicas = new Replicas(job, servers);
        this.first = begun.storedReplicas() == 1;
        // A router that does not follow may be too old to read the document, and would then pass a server without a
        // fence.
        this.barrier = new FenceBarrier(first ? job.withoutForce() : job, servers);
    }

    /** Returns after the switch. */
    static void attempt(Job job, Revision found, MovingKeys moving) {
        Sides sides = Sides.of(moving).inSyncBy(found);
        job.tally().step(Step.BEGIN);
        Revision copying = found.thenCopying(moving.after().topology());
        Map<String, Incarnation> incarnations;
        try (Servers servers = new Servers(job, found, sides)) {
            servers.requireApart(Set.of());
            incarnations = new Replicas(job, servers).claim(found);
        }
        boolean mixedFormats = incarnations.values().stream()
                        .map(Incarnation::dumpFormat)
                        .distinct()
                        .count()
                > 1;
        copying = copying.withReplication(
                Optional.of(section(copying, incarnations, job.options().forced())));
        Membership membership = Membership.of(copying);
        Revision begun = Cutover.begin(job, copying);
        try (Servers servers = new Servers(job, begun, sides)) {
            new ReplicatedMove(job, begun, membership, servers).run(mixedFormats);
        }
    }

    /** The section for a move. A server that stays keeps its state. */
    private static Replication section(Revision copying, Map<String, Incarnation> found, boolean forced) {
        Topology before = copying.topology();
        Topology after = copying.next().orElseThrow();
        Function<Node, Member> fresh = node -> Member.inSync(
                node.id(),
                Objects.requireNonNull(found.get(MovingKeys.server(node))).name(),
                copying.version());
        Replication present = copying.replication()
                .filter(section -> section.replicas() > 1)
                .orElseGet(() ->
                        Replication.of(before, 1, active(before).map(fresh).toList()));
        for (Finding finding : ReplicaStates.check(before, present, after)) {
            if (finding.level() == Finding.Level.REFUSED || (finding.level() == Finding.Level.RISK && !forced)) {
                throw new MoveException(finding.text());
            }
        }
        Map<String, Member> byServer = new HashMap<>();
        for (Node node : active(before).toList()) {
            Member member = present.member(node.id()).orElseThrow();
            byServer.put(MovingKeys.server(node), member);
            if (member.isInSync()
                    && !member.incarnation().equals(fresh.apply(node).incarnation())) {
                throw new MoveException(
                        AsyncNodeClient.name(node) + " has restarted or was flushed, and no router has failed it"
                                + " over: start a router, or run clockwise recover");
            }
        }
        return present.movingTo(active(after)
                .map(node -> {
                    Member known = byServer.get(MovingKeys.server(node));
                    return known == null
                            ? fresh.apply(node)
                            : new Member(node.id(), known.incarnation(), known.state(), known.since(), known.missing());
                })
                .toList());
    }

    private static Stream<Node> active(Topology topology) {
        return topology.nodes().stream().filter(Node::isActive);
    }

    private void run(boolean mixedFormats) {
        job.waits().meanwhile(this::lookAround);
        requireRouters();
        if (mixedFormats) {
            replicas.requireCurrentRouters();
        }
        job.tally().step(Step.CLEAN);
        barrier.againstMovers(begun.version()); // M2
        if (first && !barrier.againstRouters(begun.version(), begun.version())) {
            throw MoveException.retryable("a router has not heard of the move");
        }
        job.tally().step(Step.COPY);
        replicas.refill(membership, Refill.OnLoss.USE_BEST_COPY);
        job.waits().meanwhile(this::lookAround);
        if (begun.nextStoredReplicas() == 1) {
            new Durability(job).ensure(servers.sources(), servers.targets());
        }
        barrier.prepareHold(begun.version());
        if (!new Cutover(job, servers, barrier, begun.version()).run(this)) {
            throw new MoveException("routers heard late of each of " + Cutover.MAX_HOLDS + " holds: raise --patience");
        }
    }

    private void requireRouters() {
        try {
            barrier.requireRouters(begun.version());
        } catch (MoveException e) {
            if (!first || job.waits().isStopped() || !document.isStill(begun)) {
                throw e;
            }
            throw new MoveException(
                    e.getMessage() + " (replication cannot be forced: each router must be of a release that has it,"
                            + " and must not have the policy reroute)",
                    e);
        }
    }

    @Override
    public Duration catchUp() {
        return DRAIN;
    }

    /** K13. The new holders get all writes under the hold too, so nothing is left to copy. */
    @Override
    public boolean complete(Revision holding, Duration timeout) {
        job.waits().pause(DRAIN);
        if (holding.nextStoredReplicas() == 1) {
            // No router will enter the next version. A late copy must not overwrite a write under it.
            replicas.enter(membership.withVersion(holding.version() + 1));
        }
        return true;
    }

    @Override
    public void release(Revision holding) {
        document.publish(holding.thenCopying(holding.next().orElseThrow()));
    }

    private void lookAround() {
        document.requireStill(document.own());
        servers.keepAlive();
    }

    /** Deletes the state of replication at the servers that no longer take part in it. A silent server keeps it. */
    static void forget(Job job, MovingKeys moving) {
        Revision plain = job.document().read();
        if (plain.next().isPresent()) {
            return;
        }
        Set<String> members = plain.replication().isEmpty()
                ? Set.of()
                : active(plain.topology()).map(MovingKeys::server).collect(Collectors.toSet());
        List<Node> others = Sides.of(moving).all().stream()
                .filter(node -> !members.contains(MovingKeys.server(node)))
                .toList();
        try (Servers servers = new Servers(job, plain, new Sides(others, List.of()))) {
            job.waits()
                    .toTheEnd(CompletableFuture.allOf(servers.all().stream()
                            .map(line -> forget(line, plain).handle((done, problem) -> true))
                            .toArray(CompletableFuture<?>[]::new)));
        }
    }

    /** Another address may name a member's server. */
    private static CompletableFuture<?> forget(AsyncNodeClient line, Revision plain) {
        return line.ask("HGET", ReservedKeys.REPLICATION, "incarnation").thenCompose(name -> {
            boolean inUse = plain.replication().stream()
                    .flatMap(section -> section.members().stream())
                    .anyMatch(member -> member.incarnation().equals(name.toString()));
            return inUse
                    ? CompletableFuture.completedFuture(name)
                    : line.ask(Stream.concat(
                                    Stream.of("UNLINK"),
                                    ReservedKeys.ALL.stream().filter(key -> key.startsWith(ReservedKeys.REPLICATION)))
                            .toList());
        });
    }
}
