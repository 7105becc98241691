package dev.clockwise.server.admin;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.internal.placement.Listing;
import dev.clockwise.planner.Planner;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.server.admin.http.AdminEndpoint;
import dev.clockwise.server.admin.http.AdminResponse;
import dev.clockwise.server.admin.http.BadQueryException;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.admin.status.ChangeAdvisor;
import dev.clockwise.server.admin.status.FleetCollector;
import dev.clockwise.server.admin.status.FleetKind;
import dev.clockwise.server.admin.status.FleetSnapshot;
import dev.clockwise.server.admin.status.KeyFlows;
import dev.clockwise.server.admin.status.ServedCluster;
import dev.clockwise.server.json.Inline;
import dev.clockwise.topology.internal.document.ShardingFormat;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.Map;
import java.util.Objects;

/**
 * The {@code /page/whatif} endpoint. Previews the key movement of one node change and returns the command that would
 * perform it. Read-only.
 */
final class WhatIfEndpoint implements AdminEndpoint {

    private static final long MAX_PLACEMENT_BYTES = 16 << 20;
    private static final int MAX_NODES = 2000;

    private record Preview(
            String node,
            double share,
            boolean abandons,
            String note,
            String command,
            @Inline KeyFlows flows) {}

    private record Refusal(String problem) {}

    private final AdminContext context;
    private final Map<String, FleetCollector> collectors;
    private final boolean embedded;

    /**
     * Creates the endpoint.
     *
     * @param embedded whether Clockwise starts the Redis servers itself, in which case the suggested command needs no
     *     address for a new node
     */
    WhatIfEndpoint(AdminContext context, Map<String, FleetCollector> collectors, boolean embedded) {
        this.context = context;
        this.collectors = collectors;
        this.embedded = embedded;
    }

    @Override
    public AdminResponse handle(QueryParameters query) {
        query.rejectUnknownParameters("cluster", "change", "node", "weight");
        ServedCluster cluster = context.selectOrAll(query).get(0);
        String change = Objects.requireNonNullElse(query.text("change"), "");
        if (!change.matches("add|remove|weight")) {
            throw new BadQueryException("change must be add, remove or weight (was " + Formatting.quoted(change) + ")");
        }
        String node = Objects.requireNonNullElse(query.text("node"), "");
        try {
            return plan(
                    cluster,
                    change,
                    change.equals("add") ? node.strip() : node,
                    Objects.requireNonNullElse(query.text("weight"), "1"));
        } catch (IllegalArgumentException e) {
            // Invalid form input is a normal result for the UI, not an HTTP error.
            return AdminResponse.json(200, new Refusal(String.valueOf(e.getMessage())));
        }
    }

    private AdminResponse plan(ServedCluster cluster, String change, String id, String weight) {
        FleetSnapshot fleet =
                Objects.requireNonNull(collectors.get(cluster.name())).snapshot();
        ChangeAdvisor advisor = new ChangeAdvisor(fleet);
        RoutingTable table = fleet.table();
        Topology before = table.topology();
        Topology target = advisor.withUnshardedNode(applyChange(table, change, id, weight));
        if (target.nodes().stream().noneMatch(Node::isActive)) {
            throw new IllegalArgumentException("no node would own any keys: add another node first");
        }
        ShardingFormat.validate(target);
        if (target.nodes().size() > MAX_NODES || target.rule().footprint(target).bytes() > MAX_PLACEMENT_BYTES) {
            throw new IllegalArgumentException("the preview is limited to " + MAX_NODES + " nodes and "
                    + Formatting.bytes(MAX_PLACEMENT_BYTES) + " of placement memory: use clockwise plan");
        }
        Placement after = Placement.of(Planner.of(target.rule())
                .map(planner -> planner.plan(before, target))
                .orElse(target));
        KeyFlows flows = KeyFlows.between(table.placement(), after);
        double share = Balance.of(after).nodes().stream()
                .filter(nodeShare -> nodeShare.node().id().equals(id))
                .mapToDouble(nodeShare -> nodeShare.share().toDouble())
                .sum();
        String option =
                change.equals("remove") || (change.equals("add") && weight.equals("1")) ? id : id + "=" + weight;
        String address = change.equals("add") && !embedded ? FleetKind.of(table).addressOption(before, id) : "";
        boolean zoned = before.replicas() > 1 && before.nodes().stream().anyMatch(node -> node.zone() != null);
        String zone = change.equals("add") && zoned ? " --zone " + Formatting.shellQuote(id + "=ZONE") : "";
        ChangeAdvisor.Proposal proposal = change.equals("remove") && advisor.isDownWithoutReplicas(id)
                ? advisor.removeDownNode(id, after)
                : advisor.move(ChangeAdvisor.option(change, option) + address + zone, after.topology());
        return AdminResponse.json(
                200, new Preview(id, share, proposal.abandonsKeys(), proposal.note(), proposal.command(), flows));
    }

    private static Topology applyChange(RoutingTable table, String change, String id, String weight) {
        Topology topology = table.topology();
        if (change.equals("add")) {
            FleetKind kind = FleetKind.of(table);
            if (topology.node(id)
                    .filter(existing -> !kind.canAddExisting(existing))
                    .isPresent()) {
                throw new IllegalArgumentException(
                        "node " + Formatting.quoted(id) + " is already in the fleet: choose another id");
            }
            kind.requireValidId(id);
            Node newNode = Node.of(id).withWeight(weight);
            return topology.node(id).isPresent()
                    ? topology.with(newNode)
                    : topology.plus(Listing.joining(newNode, topology));
        }
        Node existing = topology.node(id)
                .orElseThrow(
                        () -> new IllegalArgumentException("node " + Formatting.quoted(id) + " is not in the fleet"));
        return change.equals("remove") ? topology.minus(id) : topology.with(existing.withWeight(weight));
    }
}
