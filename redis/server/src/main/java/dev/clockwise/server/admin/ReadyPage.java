package dev.clockwise.server.admin;

import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.server.health.Health;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports whether clients should be sent to this router, and the health of each cluster. A router that can read any key stays
 * ready, because the other routers usually see the same outage. It is unready if it drains or has missed a topology.
 */
final class ReadyPage implements Page {

    private final Served served;

    ReadyPage(Served served) {
        this.served = served;
    }

    /**
     * How a cluster stands.
     *
     * @param states its nodes that own keys
     */
    private record Standing(ServedCluster cluster, RoutingTable table, Health health, List<NodeFacts> states) {

        List<NodeFacts> missing() {
            return states.stream().filter(state -> !state.isUp()).toList();
        }

        /** Returns whether other routers can serve this cluster although this one cannot. */
        boolean hasLocalFault() {
            return cluster.listener().isDraining() || isBehind();
        }

        private boolean isBehind() {
            Membership membership = table.membership();
            return membership != null && membership.isBehind();
        }

        /** Returns why this router serves no key of the cluster; empty if it serves some. */
        String reason() {
            if (cluster.listener().isDraining()) {
                return "it is draining: clients that are there get their replies, and no others are accepted";
            }
            if (states.isEmpty()) {
                return "no node has a weight above 0, so no key has an owner";
            }
            if (missing().size() == states.size()) {
                NodeFacts first = states.get(0);
                return "none of " + states.size() + " active nodes can be reached: "
                        + first.node().quotedId() + " is " + first.word()
                        + (first.cause().isEmpty() ? "" : " (" + first.cause() + ")");
            }
            if (isBehind()) {
                return "the nodes have seen a newer topology, and this router cannot read it: check its access to the store";
            }
            return health.readable() > 0
                    ? ""
                    : "no key can be read: " + health.problems().get(0).detail();
        }
    }

    @Override
    public Answer answer(Query query) throws InterruptedException {
        query.allow("cluster");
        List<Standing> standings = standings(served.askedOrAll(query));
        List<String> reasons = new ArrayList<>();
        for (Standing each : standings) {
            String why = each.reason();
            if (!why.isEmpty()) {
                reasons.add((served.hasSeveral() ? "cluster " + each.cluster().name() + ": " : "") + why);
            }
        }
        boolean ready = reasons.size() < standings.size() && standings.stream().noneMatch(Standing::hasLocalFault);
        long nodes = standings.stream().mapToLong(each -> each.states().size()).sum();
        long missing =
                standings.stream().mapToLong(each -> each.missing().size()).sum();
        return Answer.json(
                ready ? 200 : 503,
                document -> document.text("status", ready ? "ready" : "not ready")
                        .text("reason", ready ? null : String.join("; ", reasons))
                        .number("nodes", nodes)
                        .number("up", nodes - missing)
                        .objects(
                                "health",
                                standings,
                                each -> each.health()
                                        .write(document.text(
                                                "cluster", each.cluster().name())))
                        .objects("missing", missing(standings), row -> {
                            document.text("cluster", row.cluster().name())
                                    .text("node", row.state().node().id());
                            row.state().write(document);
                        }));
    }

    private static List<Standing> standings(List<ServedCluster> clusters) throws InterruptedException {
        List<Fleet> fleets = clusters.stream().map(ServedCluster::fleet).toList();
        List<List<LoopAnswer>> answers = LoopAnswer.of(fleets);
        List<Standing> standings = new ArrayList<>();
        for (int i = 0; i < fleets.size(); i++) {
            RoutingTable table = fleets.get(i).table();
            standings.add(new Standing(
                    clusters.get(i),
                    table,
                    clusters.get(i).monitor().health(),
                    NodeFacts.of(clusters.get(i), table, answers.get(i)).stream()
                            .filter(state -> state.node().isActive())
                            .toList()));
        }
        return standings;
    }

    /** A node that cannot be reached. */
    private record Missing(ServedCluster cluster, NodeFacts state) {}

    private static List<Missing> missing(List<Standing> standings) {
        return standings.stream()
                .flatMap(each -> each.missing().stream().map(state -> new Missing(each.cluster(), state)))
                .toList();
    }
}
