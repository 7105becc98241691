package dev.clockwise.cli.check;

import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.TopologyLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The results of {@code check}.
 *
 * @param name the name of the topology
 * @param input the input to the checks
 * @param findings the risks detected
 * @param hints advice that does not affect the exit code
 * @param zoneLosses the impact of losing each zone
 * @param accepted the findings listed in {@code --accept}
 */
record CheckReport(
        String name,
        boolean isCluster,
        CheckInput input,
        List<CheckFinding> findings,
        List<String> hints,
        List<ZoneLoss> zoneLosses,
        Set<FindingName> accepted) {

    /** Runs all checks. */
    static CheckReport of(
            NamedTopology named, CheckInput input, List<CheckFinding> routerFindings, Set<FindingName> accepted) {
        List<CheckFinding> findings =
                new ArrayList<>(ReplicationCheck.findings(named.revision(), input.topologyArguments()));
        Check.all().forEach(check -> findings.addAll(check.findings(input)));
        findings.addAll(routerFindings);
        return new CheckReport(
                named.name(),
                false,
                input,
                findings,
                ReplicationCheck.hints(named.revision(), input.topologyArguments()),
                ZoneLoss.of(input.placement()),
                accepted);
    }

    /** Runs the checks that apply to Redis Cluster. */
    static CheckReport ofCluster(
            TopologyLocation location, NodeCredentialOptions credentials, CheckInput input, Set<FindingName> accepted) {
        List<CheckFinding> findings = ClusterCheck.findings(location, credentials, input);
        return new CheckReport(location.toString(), true, input, findings, List.of(), List.of(), accepted);
    }

    boolean isAccepted(CheckFinding finding) {
        return accepted.contains(finding.name());
    }

    long unacceptedCount() {
        return findings.stream().filter(finding -> !isAccepted(finding)).count();
    }
}
