package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code check}. Text and JSON only print it.
 *
 * @param name the name of the topology
 * @param topology the topology
 * @param balance its shares
 * @param findings what was found
 * @param hints what is worth knowing, and does not count
 * @param zones what the loss of each zone would cost
 * @param accepted the findings that the operator accepts
 * @param keys the accesses; null without {@code --keys}
 * @param load the measured load; null without {@code --load}
 */
record CheckReport(
        String name,
        Topology topology,
        Balance balance,
        List<Finding> findings,
        List<String> hints,
        List<ZoneLoss> zones,
        Set<FindingName> accepted,
        @Nullable KeyReport keys,
        @Nullable LoadReport load) {

    /** Runs all checks. */
    static CheckReport of(NamedTopology named, CheckInput input, Set<FindingName> accepted) {
        List<Finding> findings = new ArrayList<>(ReplicationCheck.findings(named.revision(), input.options()));
        Check.all().forEach(check -> findings.addAll(check.findings(input)));
        return new CheckReport(
                named.name(),
                input.topology(),
                input.balance(),
                findings,
                ReplicationCheck.hints(named.revision(), input.options()),
                ZoneLoss.of(input.placement()),
                accepted,
                input.keys(),
                input.load());
    }

    /** Runs the checks of a Redis Cluster. */
    static CheckReport ofCluster(TopologyName name, CheckInput input, Set<FindingName> accepted) {
        List<Finding> findings = ClusterCheck.findings(name, input);
        return new CheckReport(
                name.toString(),
                input.topology(),
                input.balance(),
                findings,
                List.of(),
                List.of(),
                accepted,
                input.keys(),
                input.load());
    }

    boolean isAccepted(Finding finding) {
        return accepted.contains(finding.name());
    }

    /** How many findings are not accepted. */
    long count() {
        return findings.stream().filter(finding -> !isAccepted(finding)).count();
    }
}
