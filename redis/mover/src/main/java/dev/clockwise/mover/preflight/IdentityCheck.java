package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.inspect.client.Survey;
import dev.clockwise.mover.identity.ServerIdentities;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.router.internal.identity.IdentityVerifier;
import dev.clockwise.router.internal.identity.Purpose;
import dev.clockwise.router.internal.identity.Verdict;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The result of checking whose data the servers of a move have.
 *
 * @param findings a refusal for each participant that has another node's data or data of unknown origin, or that failed
 * @param unknownServers the joining servers that show no sign of having been in this fleet, whatever their addresses suggest
 */
record IdentityCheck(List<PreflightFinding> findings, Set<String> unknownServers) {

    /** Checks the participants. The other nodes are read too, because they show whether the fleet has marks. */
    static IdentityCheck run(
            NodeClientFactory factory, TopologySource source, Revision copying, Participants participants) {
        List<Node> nodes = new Participants(copying.topology().nodes(), participants.all())
                .excludingOutOfSync(copying)
                .all();
        List<AsyncNodeClient> clients = nodes.stream()
                .map(factory::newClient)
                .filter(client -> !client.isClusterMember())
                .toList();
        Set<String> servers =
                participants.all().stream().map(MovingKeys::server).collect(Collectors.toSet());
        ServerIdentities identities =
                new ServerIdentities(new IdentityVerifier(Instant.now()), copying, source::history);
        IdentityCheck result = new IdentityCheck(new ArrayList<>(), new HashSet<>());
        List<Verdict> refused = new ArrayList<>();
        Survey<Verdict> survey = identities.checkAll(factory, clients, Purpose.MOVE_TARGET);
        // Without a verdict, foreign keys at a former address of the fleet would be deleted as leftovers.
        survey.failures().forEach((node, failure) -> {
            if (servers.contains(MovingKeys.server(node))) {
                result.findings.add(PreflightFinding.ofNode(
                        PreflightFinding.Level.REFUSED,
                        "no-answer",
                        node.id(),
                        String.valueOf(failure.getMessage()),
                        ""));
            }
        });
        for (Verdict verdict : survey.answers().values()) {
            String server = MovingKeys.server(verdict.node());
            if (verdict.status() == Verdict.Status.UNCLAIMED) {
                result.unknownServers.add(server);
            } else if (!verdict.isTrusted() && servers.contains(server)) {
                refused.add(verdict);
            }
        }
        if (!refused.isEmpty()) {
            String text = identities.describe(refused);
            List<String> ids =
                    refused.stream().map(verdict -> verdict.node().id()).toList();
            result.findings.add(new PreflightFinding(PreflightFinding.Level.REFUSED, "identity", text, ids, text));
        }
        return result;
    }
}
