package dev.clockwise.cli.plan;

import dev.clockwise.CopyMovement;
import dev.clockwise.Method;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.plan.PlanReport.Amount;
import dev.clockwise.cli.plan.PlanReport.Side;
import dev.clockwise.server.json.BalanceJson;
import dev.clockwise.server.json.FingerprintsJson;
import dev.clockwise.server.json.Inline;
import dev.clockwise.server.json.OmitIfNull;
import dev.clockwise.server.json.ShardingJson;
import dev.clockwise.server.json.ShareJson;
import dev.clockwise.server.json.StaleValuesJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A plan, in the JSON output of {@code plan}, {@code clockwise move} and {@code topology}. */
record PlanJson(
        SideJson before,
        SideJson after,
        List<ChangeJson> changes,
        Moved moved,
        @OmitIfNull UnshardedKeys.@Nullable Summary unsharded,
        ShareJson ideal,
        @Nullable AmountJson modulo,
        AmountJson needless,
        List<FlowJson> flows,
        @Nullable Long arcs,
        @Nullable Copies copies,
        StaleValuesJson oldValues,
        @Nullable String warning) {

    /** The output of {@code plan --json}, which adds a Redis Cluster's slots and the load forecast. */
    record Document(
            @OmitIfNull @Nullable List<SlotRanges.TransferJson> slots,
            @Inline PlanJson plan,
            @OmitIfNull @Nullable Record load) {}

    record SideJson(
            String name,
            long epoch,
            int nodes,
            @Nullable String cluster,
            String rule,
            double maxOverMean,
            double minOverMean,
            @Inline FingerprintsJson fingerprints,
            @OmitIfNull @Nullable ShardingJson sharding,
            @Nullable BalanceJson storedCopies) {
        static SideJson of(Side side) {
            Topology topology = side.topology();
            return new SideJson(
                    side.name(),
                    topology.epoch(),
                    topology.nodes().size(),
                    NamedTopology.clusterUri(topology),
                    topology.rule().type(),
                    side.balance().maxOverMean().toDouble(),
                    side.balance().minOverMean().toDouble(),
                    FingerprintsJson.of(topology),
                    ShardingJson.of(topology),
                    side.copies() == null ? null : BalanceJson.of(side.copies().balance()));
        }
    }

    record ChangeJson(
            @Nullable String id,
            String change,
            @Nullable String from,
            @Nullable String to) {}

    record AmountJson(@Inline ShareJson share, @Nullable Long keys) {
        static AmountJson of(Amount amount) {
            return new AmountJson(ShareJson.of(amount.share()), amount.keys());
        }
    }

    record Moved(@Inline AmountJson amount, @Nullable Long ofKeys, Method method) {}

    record FlowJson(Node from, Node to, @Inline AmountJson amount) {}

    record CopyShares(ShareJson created, ShareJson kept, ShareJson dropped) {
        static CopyShares of(Share created, Share kept, Share dropped) {
            return new CopyShares(ShareJson.of(created), ShareJson.of(kept), ShareJson.of(dropped));
        }
    }

    record NodeCopies(Node id, @Inline CopyShares shares) {}

    record Copies(
            int replicas,
            int replicasBefore,
            Method method,
            @Inline CopyShares shares,
            List<NodeCopies> nodes) {
        static Copies of(CopyChange change) {
            CopyMovement copies = change.movement();
            return new Copies(
                    copies.copies(),
                    change.before(),
                    change.method(),
                    CopyShares.of(copies.created(), copies.kept(), copies.dropped()),
                    copies.nodes().stream()
                            .map(node -> new NodeCopies(
                                    node.node(), CopyShares.of(node.created(), node.kept(), node.dropped())))
                            .toList());
        }
    }

    static PlanJson of(PlanReport report) {
        return new PlanJson(
                SideJson.of(report.before()),
                SideJson.of(report.after()),
                report.changes().all().stream()
                        .map(change -> new ChangeJson(change.subject(), change.attribute(), change.from(), change.to()))
                        .toList(),
                new Moved(AmountJson.of(report.moved()), report.keys() == 0 ? null : report.keys(), report.method()),
                report.unsharded().summary(),
                ShareJson.of(report.ideal()),
                report.modulo() == null ? null : AmountJson.of(report.modulo()),
                AmountJson.of(report.needless()),
                report.flows().stream()
                        .map(flow -> new FlowJson(flow.from(), flow.to(), AmountJson.of(flow.amount())))
                        .toList(),
                report.arcs() == 0 ? null : report.movedArcs(),
                report.copies() == null ? null : Copies.of(report.copies()),
                StaleValuesJson.of(report.staleValues()),
                report.warning());
    }
}
