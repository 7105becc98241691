package dev.clockwise.mover.identity;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.internal.identity.IdentityVerifier;
import dev.clockwise.router.internal.identity.IncarnationNames;
import dev.clockwise.router.internal.identity.MarkWriter;
import dev.clockwise.router.internal.identity.Purpose;
import dev.clockwise.router.internal.identity.ServerIdentity;
import dev.clockwise.router.internal.identity.Verdict;
import dev.clockwise.router.internal.replication.Incarnation;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.document.Member;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Declares that the server at a node's address is that node's, whatever data it has. The server is inspected and marked
 * over one connection, so the operator's decision cannot apply to another server. Methods block, and throw
 * {@link MoveException}.
 */
public final class ServerAcceptance implements AutoCloseable {

    private final NodeClientFactory factory;
    private final Revision revision;
    private final BlockingNodeClient client;
    private final ServerIdentities identities;

    /** Prepares connections that ignore fences, because a server of another fleet may have any fence. */
    public ServerAcceptance(
            Revision revision, Supplier<List<HistoryEntry>> history, Node node, UnaryOperator<NodeOptions> options) {
        this.factory = NodeClientFactory.unfenced(options);
        this.revision = revision;
        this.client = new BlockingNodeClient(factory, node, Long.MAX_VALUE);
        this.identities = new ServerIdentities(new IdentityVerifier(Instant.now()), revision, history);
    }

    /**
     * Checks the server against the other servers of the fleet, and fails if it must not be accepted or does not answer.
     * The others need not answer: they only help to describe its data to the operator.
     */
    public Verdict inspect() {
        List<Node> others = revision.topology().nodes().stream()
                .filter(other -> !other.equals(client.node()))
                .toList();
        Verdict first = client.await("INFO", identities.check(client.async()));
        identities.checkEach(others, factory::newClient);
        Verdict verdict = identities.decide(first, Purpose.ACCEPT);
        if (!verdict.identity().markReadable()) {
            throw new MoveException("the mark of " + AsyncNodeClient.describe(client.node()) + " cannot be read: "
                    + Verdict.ACL_REMEDY);
        }
        if (memberOf(verdict.otherNode())
                .filter(other ->
                        IncarnationNames.matchesRunId(other, verdict.identity().runId()))
                .isPresent()) {
            throw new MoveException(AsyncNodeClient.describe(client.node()) + " points to the running server of node "
                    + verdict.otherNode().quotedId() + ", and replicas need distinct servers: correct the address");
        }
        return verdict;
    }

    /** Returns whether the node is replicated, so that an accepted server is resynced. */
    public boolean isReplicated() {
        return memberOf(client.node()).isPresent();
    }

    /** Accepts the server that {@link #inspect} has checked. Routers notice that within a few seconds. */
    public void accept(Verdict verdict) {
        Optional<Member> member = memberOf(client.node());
        if (member.isEmpty()) {
            client.await(
                    "HSET",
                    new MarkWriter(identities.verifier())
                            .accept(revision, verdict, client.async().withRawErrors()));
        } else if (!verdict.isTrusted()) {
            // Replication state that was loaded from disk is kept, so that a recovery can use an old backup.
            ServerIdentity identity = verdict.identity();
            client.await(
                    "EVAL",
                    Incarnation.claim(
                            client.async().withRawErrors(),
                            member.get().incarnation(),
                            identity.hasCurrentIncarnation() ? identity.replicationState() : verdict.obsoleteState(),
                            ThreadLocalRandom.current()));
        }
    }

    private Optional<Member> memberOf(Node node) {
        return revision.replication().flatMap(replication -> replication.member(node.id()));
    }

    @Override
    public void close() {
        factory.close();
    }
}
