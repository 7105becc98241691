package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.inspect.ServerIdentities;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.copy.Participants;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.identity.IdentityVerifier;
import dev.clockwise.router.identity.Verdict;
import dev.clockwise.topology.document.Revision;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The result of checking whose data the servers of a move have.
 *
 * @param findings a refusal for each server with another node's data, or with data of unknown origin
 * @param unknownServers the servers that show no sign of having been in this fleet, whatever their addresses suggest
 */
record IdentityCheck(List<PreflightFinding> findings, Set<String> unknownServers) {

    /** Checks the participants. The other nodes are read too, because they show whether the fleet has marks. */
    static IdentityCheck run(NodeClientFactory factory, Revision copying, Participants participants) {
        List<Node> nodes = new Participants(copying.topology().nodes(), participants.all())
                .excludingOutOfSync(copying)
                .all();
        List<AsyncNodeClient> clients = nodes.stream()
                .map(factory::newClient)
                .filter(client -> !client.isClusterMember())
                .toList();
        Set<String> servers =
                participants.all().stream().map(MovingKeys::server).collect(Collectors.toSet());
        ServerIdentities identities = new ServerIdentities(new IdentityVerifier(Instant.now()), copying);
        Collection<Verdict> verdicts = identities.checkAll(factory, clients).values();
        List<PreflightFinding> findings = verdicts.stream()
                .filter(verdict -> !verdict.isTrusted() && servers.contains(MovingKeys.server(verdict.node())))
                .map(verdict ->
                        new PreflightFinding(PreflightFinding.Level.REFUSED, "identity", identities.describe(verdict)))
                .toList();
        boolean signExpected =
                identities.verifier().fleetWasMarked() || copying.replication().isPresent();
        return new IdentityCheck(
                findings,
                verdicts.stream()
                        .filter(verdict -> signExpected
                                && verdict.status() == Verdict.Status.UNMARKED
                                && verdict.identity().incarnation().isEmpty())
                        .map(verdict -> MovingKeys.server(verdict.node()))
                        .collect(Collectors.toSet()));
    }
}
