package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.inspect.ServerIdentities;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.copy.Participants;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.identity.IdentityVerifier;
import dev.clockwise.topology.document.Revision;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Refuses a move if one of its servers has another node's data, or data of unknown origin. */
final class IdentityCheck {

    private IdentityCheck() {}

    /** Checks the participants. The other nodes are read too, because they show whether the fleet has marks. */
    static List<PreflightFinding> check(NodeClientFactory factory, Revision copying, Participants participants) {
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
        return identities.checkAll(factory, clients).values().stream()
                .filter(verdict -> !verdict.isTrusted() && servers.contains(MovingKeys.server(verdict.node())))
                .map(verdict ->
                        new PreflightFinding(PreflightFinding.Level.REFUSED, "identity", identities.describe(verdict)))
                .toList();
    }
}
