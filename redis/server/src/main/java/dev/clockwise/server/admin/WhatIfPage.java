package dev.clockwise.server.admin;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.placement.Listing;
import dev.clockwise.planner.Planner;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.topology.text.Wording;
import java.util.Objects;

/** What one change of the nodes would move, and the command that makes it. It changes nothing. */
final class WhatIfPage implements Page {

    private static final long MOST_BYTES = 16 << 20;
    private static final int MOST_NODES = 2000;

    private final Served served;
    private final boolean embedded;

    /** With {@code embedded} nodes, a node that joins needs no address. */
    WhatIfPage(Served served, boolean embedded) {
        this.served = served;
        this.embedded = embedded;
    }

    @Override
    public Answer answer(Query query) {
        query.allow("cluster", "change", "node", "weight");
        ServedCluster cluster = served.askedOrAll(query).get(0);
        String change = Objects.requireNonNullElse(query.text("change"), "");
        if (!change.matches("add|remove|weight")) {
            throw new BadQueryException("change must be add, remove or weight (was " + Wording.quoted(change) + ")");
        }
        String node = Objects.requireNonNullElse(query.text("node"), "");
        try {
            return planned(
                    cluster,
                    change,
                    change.equals("add") ? node.strip() : node,
                    Objects.requireNonNullElse(query.text("weight"), "1"));
        } catch (IllegalArgumentException refused) {
            // What a person has typed is no fault of the request.
            return Answer.json(200, json -> json.text("problem", refused.getMessage()));
        }
    }

    private Answer planned(ServedCluster cluster, String change, String id, String weight) {
        RoutingTable table = cluster.fleet().table();
        Topology before = table.topology();
        Topology wanted = changed(table, change, id, weight);
        if (wanted.nodes().stream().noneMatch(Node::isActive)) {
            throw new IllegalArgumentException("no node would own a key: add one first");
        }
        if (wanted.nodes().size() > MOST_NODES
                || wanted.rule().footprint(wanted).bytes() > MOST_BYTES) {
            throw new IllegalArgumentException("the page plans at most " + MOST_NODES + " nodes and "
                    + Wording.bytes(MOST_BYTES) + " of placement: use clockwise plan");
        }
        Placement after = Placement.of(Planner.of(wanted.rule())
                .map(planner -> planner.plan(before, wanted))
                .orElse(wanted));
        Flows flows = Flows.between(table.placement(), after);
        double share = Balance.of(after).nodes().stream()
                .filter(each -> each.node().id().equals(id))
                .mapToDouble(each -> each.share().toDouble())
                .sum();
        String option =
                change.equals("remove") || (change.equals("add") && weight.equals("1")) ? id : id + "=" + weight;
        String address = change.equals("add") && !embedded && !table.isCluster()
                ? " --address " + Wording.shell(id + "=redis://HOST:PORT")
                : "";
        return Answer.json(
                200,
                json -> flows.write(json.nothing("problem")
                        .number("version", table.version())
                        .text("node", id)
                        .number("share", share)
                        .text(
                                "command",
                                Headline.command(cluster, "move") + " --" + change + (id.startsWith("-") ? "=" : " ")
                                        + Wording.shell(option) + address)));
    }

    private static Topology changed(RoutingTable table, String change, String id, String weight) {
        Topology topology = table.topology();
        if (change.equals("add")) {
            if (topology.node(id)
                    .filter(known -> known.isActive() || !table.isCluster())
                    .isPresent()) {
                throw new IllegalArgumentException(
                        "node " + Wording.quoted(id) + " is in the fleet already: choose another id");
            }
            if (!id.matches(table.isCluster() ? "[^,=\\s]+:[0-9]+" : "[^,=;|'\"\\[\\]\\s\\p{Z}]+")) {
                throw new IllegalArgumentException(
                        table.isCluster()
                                ? "write the new node as HOST:PORT"
                                : "give the new node an id without blanks, quotes, brackets and , = ; |");
            }
            Node joiner = Node.of(id).withWeight(weight);
            return topology.node(id).isPresent()
                    ? topology.with(joiner)
                    : topology.plus(Listing.joining(joiner, topology));
        }
        Node known = topology.node(id)
                .orElseThrow(() -> new IllegalArgumentException(
                        "node " + Wording.quoted(id) + " is not in the fleet: choose one that is"));
        return change.equals("remove") ? topology.minus(id) : topology.with(known.withWeight(weight));
    }
}
