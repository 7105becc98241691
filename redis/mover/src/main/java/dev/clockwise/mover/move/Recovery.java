package dev.clockwise.mover.move;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.copy.Sides;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.fleet.ReplicaSet;
import dev.clockwise.router.node.Backoff;
import dev.clockwise.router.replication.Incarnation;
import dev.clockwise.router.replication.Refill;
import dev.clockwise.topology.document.KeyShares;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Outage;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Refills all nodes that are not in sync, and ends all outages, even if some keys then have no complete copy. Routers never do that by themselves,
 * because it accepts a loss. It may die at any moment: the document keeps which holder was in sync last.
 */
final class Recovery {

    private static final int MAX_ATTEMPTS = 8;

    /** Routers that publish during a recovery get this long to finish promoting the nodes. */
    private static final Backoff RETRY_BACKOFF = Backoff.ofMillis(1_000, 4_000);

    /** Routers hold the writes for so long before their primaries change. */
    private static final Duration HOLD = Duration.ofMillis(200);

    private final Job job;

    /**
     * A recovery from one document.
     *
     * @param joining the next document, in which the lost nodes are joining
     * @param refilled whether a router has refilled them all. It is faster than a mover, which is throttled
     */
    private record Plan(Revision found, Membership joining, boolean refilled, Loss loss) {}

    Recovery(Job job) {
        this.job = job;
    }

    Loss survey() {
        return plan(job.document().read()).loss();
    }

    private Plan plan(Revision found) {
        Replication section = found.then(found.topology())
                .replication()
                .orElseThrow(() ->
                        new MoveException("the topology is not replicated, so there are no replicas to recover from:"
                                + " begin replication with clockwise move --replicas 2"));
        Map<String, Incarnation> incarnations;
        try (Servers servers = new Servers(job, found, all(found))) {
            servers.silent().values().stream().findFirst().ifPresent(silence -> {
                throw new MoveException(
                        silence.getMessage() + "; a recovery needs every node: start a server there, even an empty"
                                + " one, or give the node another address with clockwise topology apply");
            });
            servers.requireApart(Set.of());
            incarnations = new Replicas(job, servers).claim(found);
        }
        Function<Member, Incarnation> now = member -> Objects.requireNonNull(incarnations.get(
                MovingKeys.server(found.topology().node(member.id()).orElseThrow())));
        List<Member> restarted = section.members().stream()
                .filter(member -> !now.apply(member).name().equals(member.incarnation()))
                .toList();
        section = section.withFailed(found.topology(), restarted, found.version() + 1);
        for (Member member : restarted) {
            section = section.withRestarted(
                    member.id(), now.apply(member).name(), now.apply(member).previous());
        }
        Membership joining = Membership.of(
                found.thenMembers(section.withNotInSync(member -> member.withState(Member.State.JOINING))));
        boolean refilled = section.outages().isEmpty()
                && section.notInSync().stream().allMatch(member -> member.state() == Member.State.PROMOTING);
        return new Plan(found, joining, refilled, loss(joining));
    }

    private static Sides all(Revision revision) {
        List<Node> active =
                revision.topology().nodes().stream().filter(Node::isActive).toList();
        return new Sides(active, active);
    }

    private static Loss loss(Membership joining) {
        Replication section = joining.section();
        Map<String, Member> members = new TreeMap<>();
        Stream.concat(
                        section.outages().stream().flatMap(outage -> outage.unresolved().stream()),
                        section.notInSync().stream())
                .forEach(member -> members.putIfAbsent(member.id(), member));
        long latest = members.values().stream().mapToLong(Member::since).max().orElse(0);
        ReplicaSet set = new ReplicaSet();
        double restarted = 0;
        double outdated = 0;
        double gone = 0;
        for (int i = 0; i < KeyShares.SAMPLE && joining.mayLackCopies(); i++) {
            if (set.load(joining, ("key:" + i).getBytes(StandardCharsets.US_ASCII))
                            .completeCopy()
                    != null) {
                continue;
            }
            Member best = set.entryOf(Objects.requireNonNull(set.bestCopy()));
            Outage outage = set.outage();
            if (best.missing() == Member.Missing.ALL) {
                gone++;
            } else if (best.since() == (outage == null ? latest : outage.since())) {
                restarted++;
            } else {
                outdated++;
            }
        }
        return new Loss(
                List.copyOf(members.values()),
                restarted / KeyShares.SAMPLE,
                outdated / KeyShares.SAMPLE,
                gone / KeyShares.SAMPLE);
    }

    void run(Loss accepted) {
        for (int tries = 1; ; tries++) {
            try {
                Plan plan = plan(job.document().read());
                if (plan.loss().affected() > accepted.affected() || plan.loss().gone() > accepted.gone()) {
                    throw new MoveException("more is lost by now than was accepted");
                }
                if (!plan.loss().isNothingToDo()) {
                    promote(plan.refilled() ? plan.found() : refill(plan.joining()));
                }
                return;
            } catch (MoveException e) {
                if (!e.isRetryable() || tries == MAX_ATTEMPTS) {
                    throw e;
                }
                job.tally().note("the recovery begins again: " + e.getMessage());
                job.waits().pause(RETRY_BACKOFF.delay(tries));
            }
        }
    }

    /** Returns the document in which the nodes are promoting. */
    private Revision refill(Membership joining) {
        job.tally().step(Step.BEGIN);
        Revision begun = job.document().publish(joining.revision());
        job.tally().step(Step.COPY);
        try (Servers servers = new Servers(job, begun, all(begun))) {
            new Replicas(job, servers).refill(joining, Refill.OnLoss.USE_BEST_COPY);
        }
        job.tally().step(Step.SWITCH);
        return job.document()
                .publish(begun.thenMembers(
                        joining.section().withNotInSync(member -> member.withState(Member.State.PROMOTING))));
    }

    private void promote(Revision hold) {
        job.waits().pause(HOLD);
        job.document()
                .publish(hold.thenMembers(
                        hold.replication().orElseThrow().withPromoted(hold.topology(), hold.version() + 1, true)));
    }
}
