package dev.clockwise.cli.check;

import dev.clockwise.Method;
import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.check.AccessLogReport.HeavyKey;
import dev.clockwise.server.json.BalanceJson;
import dev.clockwise.server.json.Inline;
import dev.clockwise.server.json.KeyJson;
import dev.clockwise.server.json.MeasuredShareJson;
import java.math.BigDecimal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The output of {@code check --json}. */
record CheckJson(
        TopologyJson topology,
        BalanceJson balance,
        List<Finding> findings,
        long count,
        @Nullable Keys keys,
        @Nullable Load load,
        List<String> hints,
        List<Zone> zoneLoss) {

    record TopologyJson(String name, String rule, long epoch, int nodes, int replicas, String placementFingerprint) {}

    record Finding(
            FindingName name,
            boolean accepted,
            String found,
            @Nullable Double figure,
            String limit,
            String remedy) {}

    record Zone(String zone, int nodes, double unavailableShare, double unwritableShare, Method method) {}

    record Keys(
            long accesses,
            long distinct,
            long distinctParts,
            BalanceJson counted,
            double chance,
            double ringAndChance,
            String cause,
            String verdict,
            List<Heavy> heaviestKeys,
            long keyError,
            List<Heavy> heaviestPrefixes,
            long prefixError) {
        static Keys of(AccessLogReport log) {
            return new Keys(
                    log.accesses(),
                    log.distinctKeys(),
                    log.distinctParts(),
                    BalanceJson.of(log.accessBalance()),
                    log.randomSkewBound(),
                    log.combinedSkewBound(),
                    log.cause().toString(),
                    log.verdict(),
                    Heavy.of(log, log.keys()),
                    log.keyError(),
                    Heavy.of(log, log.prefixes()),
                    log.prefixError());
        }
    }

    record Heavy(@Inline KeyJson key, boolean cut, long least, long most, double part, Node node, long there) {
        static List<Heavy> of(AccessLogReport log, List<HeavyKey> keys) {
            return keys.stream()
                    .map(heavy -> new Heavy(
                            KeyJson.of(heavy.key().leadingBytes()),
                            heavy.key().isTruncated(),
                            heavy.minCount(),
                            heavy.maxCount(),
                            log.fractionOfAccesses(heavy.minCount()).toDouble(),
                            heavy.node(),
                            heavy.countOnNode()))
                    .toList();
        }
    }

    record NodeLoad(Node id, double load, double target, BigDecimal weight, BigDecimal proposed) {}

    record Load(
            double maxOverMean,
            List<NodeLoad> nodes,
            @Nullable MeasuredShareJson moved,
            @Nullable String command) {
        static Load of(LoadReport load) {
            LoadReport.Proposal proposal = load.proposal();
            return new Load(
                    load.mostLoaded().ratio(),
                    load.nodes().stream()
                            .map(row -> new NodeLoad(
                                    row.node(),
                                    row.load().toDouble(),
                                    row.target().toDouble(),
                                    row.node().weight(),
                                    row.weight()))
                            .toList(),
                    proposal == null ? null : MeasuredShareJson.of(proposal.moved(), proposal.method()),
                    proposal == null ? null : proposal.command());
        }
    }

    static CheckJson of(CheckReport report) {
        CheckInput input = report.input();
        Topology topology = input.topology();
        return new CheckJson(
                new TopologyJson(
                        report.name(),
                        topology.rule().type(),
                        topology.epoch(),
                        topology.nodes().size(),
                        topology.replicas(),
                        topology.placementFingerprint().toString()),
                BalanceJson.of(input.balance()),
                report.findings().stream()
                        .map(finding -> new Finding(
                                finding.name(),
                                report.isAccepted(finding),
                                finding.description(),
                                finding.value(),
                                finding.limit(),
                                finding.remedy()))
                        .toList(),
                report.unacceptedCount(),
                input.accessLog() == null ? null : Keys.of(input.accessLog()),
                input.load() == null ? null : Load.of(input.load()),
                report.hints(),
                report.zoneLosses().stream()
                        .map(loss -> new Zone(
                                loss.zone(), loss.nodes(), loss.unavailable(), loss.unwritable(), Method.COUNTED))
                        .toList());
    }
}
