package dev.clockwise.cli.check;

import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The result of {@code check}. Text and JSON only print it.
 *
 * @param name the name of the topology
 * @param input what was checked
 * @param findings what was found
 * @param hints what is worth knowing, and does not count
 * @param zones what the loss of each zone would cost
 * @param accepted the findings that the operator accepts
 */
record CheckReport(
        String name,
        CheckInput input,
        List<Finding> findings,
        List<String> hints,
        List<ZoneLoss> zones,
        Set<FindingName> accepted) {

    /** Runs all checks. */
    static CheckReport of(NamedTopology named, CheckInput input, Set<FindingName> accepted) {
        List<Finding> findings = new ArrayList<>(ReplicationCheck.findings(named.revision(), input.options()));
        Check.all().forEach(check -> findings.addAll(check.findings(input)));
        return new CheckReport(
                named.name(),
                input,
                findings,
                ReplicationCheck.hints(named.revision(), input.options()),
                ZoneLoss.of(input.placement()),
                accepted);
    }

    /** Runs the checks of a Redis Cluster. */
    static CheckReport ofCluster(TopologyName name, CheckInput input, Set<FindingName> accepted) {
        List<Finding> findings = ClusterCheck.findings(name, input);
        return new CheckReport(name.toString(), input, findings, List.of(), List.of(), accepted);
    }

    boolean isAccepted(Finding finding) {
        return accepted.contains(finding.name());
    }

    /** How many findings are not accepted. */
    long count() {
        return findings.stream().filter(finding -> !isAccepted(finding)).count();
    }
}
