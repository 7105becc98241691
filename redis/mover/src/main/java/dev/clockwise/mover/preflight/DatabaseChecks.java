package dev.clockwise.mover.preflight;

import static dev.clockwise.mover.preflight.PreflightFinding.Level.REFUSED;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.history.CutoverRecord;
import dev.clockwise.mover.probe.PublishCheck;
import dev.clockwise.mover.server.Participants;
import dev.clockwise.mover.server.UnservedKeys;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/** Checks that the fleet can have the database count of the target topology. */
public final class DatabaseChecks {

    static final String NAME = "databases";

    private static final int MAX_LISTED = 3;

    private DatabaseChecks() {}

    /** Rejects several databases if the fleet is replicated or a Redis Cluster, before or after the move. */
    public static Optional<PreflightFinding> checkBackend(Revision current, Topology after) {
        if (after.databases() == 1) {
            return Optional.empty();
        }
        if (after.replicas() > 1 || ClusterReference.isCluster(after)) {
            return Optional.of(refusal("ring replication and Redis Cluster support one database (was "
                    + after.databases() + "): add --databases 1"));
        }
        return current.storedReplicas() > 1
                ? Optional.of(
                        refusal(
                                "a replicated fleet has one database: run clockwise move --replicas 1 first, and then raise the count"))
                : Optional.empty();
    }

    static List<PreflightFinding> check(Revision current, Topology after, UnaryOperator<NodeOptions> options) {
        Optional<PreflightFinding> unsupported = checkBackend(current, after);
        if (unsupported.isPresent()) {
            return List.of(unsupported.get());
        }
        return after.databases() < current.topology().databases()
                ? checkDroppedDatabases(current, after.databases(), options)
                : List.of();
    }

    /** Checks the keys and clients of all servers, including those that neither lose nor gain keys. */
    private static List<PreflightFinding> checkDroppedDatabases(
            Revision current, int count, UnaryOperator<NodeOptions> options) {
        List<Node> servers = Participants.sourcesOf(current.topology()).all();
        List<PreflightFinding> findings = new CopyOnWriteArrayList<>();
        Set<String> uses = new ConcurrentSkipListSet<>();
        try (NodeClientFactory clientFactory = NodeClientFactory.open(servers, current.version(), options)) {
            BlockingNodeClient.forEachConcurrently(servers, node -> {
                try (BlockingNodeClient client = new BlockingNodeClient(clientFactory, node, Long.MAX_VALUE)) {
                    UnservedKeys.requireNone(node, readInfo(client, "keyspace", current, count), count);
                    try {
                        uses.addAll(DatabaseClients.describe(client.clients(), count));
                    } catch (MoveException e) {
                        findings.add(risk("cannot tell whether clients use the dropped databases: " + e.getMessage()));
                    }
                } catch (MoveException e) {
                    findings.add(refusal(String.valueOf(e.getMessage())));
                }
            });
        }
        if (!uses.isEmpty()) {
            findings.add(risk(Formatting.list(List.copyOf(uses), MAX_LISTED) + ", which \"databases: " + count
                    + "\" drops: such clients get errors, and some then write to database 0; switch them to a"
                    + " database that stays, and wait two minutes"));
        }
        return findings.stream()
                .sorted(Comparator.comparing(PreflightFinding::text))
                .toList();
    }

    /** Reads {@code INFO} without the markers in dropped databases, because lowering the count deletes them. */
    static InfoReply readInfo(BlockingNodeClient client, String section, Revision current, int count) {
        return client.await(
                "INFO",
                client.async()
                        .info(section)
                        .thenCompose(info -> CutoverRecord.hideMarkers(
                                client.async(), info, count, current.topology().databases())));
    }

    static List<PreflightFinding> checkRoutersAndServers(
            Topology before, Topology after, UnaryOperator<NodeOptions> options) {
        PublishCheck check = new PublishCheck(before, after);
        PublishCheck.Result result = check.run(check.nodesToAsk(), options);
        List<PreflightFinding> findings = new ArrayList<>();
        result.routerRefusals().forEach(text -> findings.add(new PreflightFinding(REFUSED, "routers", text)));
        result.serverRefusals().forEach(text -> findings.add(refusal(text)));
        result.unchecked().forEach(text -> findings.add(new PreflightFinding(REFUSED, "no-answer", text)));
        result.risks().forEach(text -> findings.add(risk(text)));
        return findings;
    }

    private static PreflightFinding risk(String text) {
        return new PreflightFinding(PreflightFinding.Level.RISK, NAME, text);
    }

    private static PreflightFinding refusal(String text) {
        return new PreflightFinding(REFUSED, NAME, text);
    }
}
