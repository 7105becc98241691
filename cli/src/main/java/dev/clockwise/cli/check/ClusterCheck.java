package dev.clockwise.cli.check;

import static java.util.Objects.requireNonNull;

import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.mover.cluster.Cluster;
import dev.clockwise.mover.cluster.ClusterSnapshot;
import dev.clockwise.mover.cluster.SlotTransfer;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** The checks of a Redis Cluster. It has no document, and a failed node's load goes to its replica, so most other checks do not apply. */
final class ClusterCheck {
    private ClusterCheck() {}

    /** Asks all nodes. */
    static List<Finding> findings(TopologyName name, CheckInput input) {
        List<Finding> findings =
                Cluster.visit(name.withSecrets(), UnaryOperator.identity(), cluster -> ofNodes(cluster, input));
        // Weights are not stored. So the shares are held against --size or --load if one is given, and else against
        // equal ones.
        if (input.sizes().isEmpty() && input.load() == null) {
            new EvennessCheck()
                    .findings(input)
                    .forEach(uneven -> findings.add(withRemedy(
                            uneven,
                            "even them out with clockwise move " + input.options() + " --weight "
                                    + input.fullest().node().id() + "=1; accept it if you gave other weights")));
        }
        new SizeCheck()
                .findings(input).stream()
                        .filter(size -> requireNonNull(size.figure())
                                > input.maxBalance().doubleValue())
                        .forEach(findings::add);
        findings.addAll(new KeyCheck().findings(input));
        findings.addAll(new LoadCheck().findings(input));
        return findings;
    }

    private static List<Finding> ofNodes(Cluster cluster, CheckInput input) {
        List<Finding> findings = new ArrayList<>();
        ClusterSnapshot now = cluster.readSettled(List.of());
        add(
                findings,
                FindingName.OPEN_SLOTS,
                now.open(),
                "slots are open: " + SlotTransfer.text(now.open()),
                "none outside a move",
                "if no move runs, run the last one again, or clockwise move " + input.options() + " --cancel");
        add(
                findings,
                FindingName.NODES_DISAGREE,
                now.disagreeing(),
                "other owners of slots are named by " + Wording.list(now.disagreeing(), 5),
                "one table at all nodes",
                "check that the nodes reach each other's cluster bus ports, and see docs/cluster-moves.md");
        add(
                findings,
                FindingName.UNCOVERED_SLOTS,
                now.uncovered(),
                "no node that answers owns the slots " + SlotTransfer.text(now.uncovered()),
                "an owner for each slot",
                "start the owner or wait for its failover; if its keys are lost, see docs/cluster-moves.md");
        List<String> single = now.owners().stream()
                .filter(owner -> now.replicasOf(owner).isEmpty())
                .toList();
        add(
                findings,
                FindingName.NO_REPLICA,
                single,
                "no replica can take over from " + Wording.list(single, 5),
                "a replica for each primary with slots",
                "add one with redis-cli --cluster add-node NEW PRIMARY --cluster-slave");
        List<String> strict =
                now.owners().stream().filter(cluster::requiresFullCoverage).toList();
        add(
                findings,
                FindingName.FULL_COVERAGE,
                strict,
                "cluster-require-full-coverage is yes at " + Wording.list(strict, 5)
                        + ": one lost primary stops all slots",
                "no",
                "set cluster-require-full-coverage no at all nodes; accept it if a part of the keys is of no use");
        return findings;
    }

    private static Finding withRemedy(Finding finding, String remedy) {
        return new Finding(finding.name(), finding.found(), finding.figure(), finding.limit(), remedy);
    }

    private static void add(
            List<Finding> findings, FindingName name, List<?> cases, String found, String limit, String remedy) {
        if (!cases.isEmpty()) {
            findings.add(new Finding(name, found, cases.size(), limit, remedy));
        }
    }
}
