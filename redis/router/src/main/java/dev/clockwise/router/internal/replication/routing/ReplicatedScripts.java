package dev.clockwise.router.internal.replication.routing;

import dev.clockwise.Node;
import dev.clockwise.router.internal.backend.ScriptSender;
import dev.clockwise.router.internal.backend.UndeclaredWrites;
import dev.clockwise.router.internal.catalog.ScriptPolicy;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.replication.ReplicationScript;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.Route;
import dev.clockwise.router.internal.script.Script;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of running scripts that are particular to replication. */
public final class ReplicatedScripts {
    /** Reloads the nodes that are serving again, because they missed SCRIPT LOAD and FUNCTION LOAD while out of sync. */
    public static final ScriptPolicy POLICY = new ScriptPolicy() {
        @Override
        public Set<Node> staleNodes(RoutingTable previous, RoutingTable current) {
            Set<Node> rejoined = new HashSet<>(current.serving());
            previous.serving().forEach(rejoined::remove);
            return rejoined;
        }
    };

    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedScripts.class);

    private ReplicatedScripts() {}

    /** Loads a script's copy and registers it, so that a router without the body can replicate the script's writes. */
    static Route.FollowUp registering(Script script) {
        return connection -> ScriptSender.loadCopy(script, connection)
                .thenCompose(copySha -> copySha == null
                        ? CompletableFuture.completedFuture(null)
                        : ReplicationScript.registerScript(connection.client(), script.sha(), copySha))
                .exceptionally(failure -> null);
    }

    /** Returns the undeclared keys that belong to the node on which the script ran. Others need a guard that is not enforced. */
    static List<byte[]> drainOwnedKeys(UndeclaredWrites writes, RoutingTable table, Node node) {
        List<byte[]> keys = new ArrayList<>();
        for (byte[] key : writes.drain()) {
            if (!ReservedKeys.contains(key)
                    && Endpoint.of(KeyOwners.ownerOf(table, key)).equals(Endpoint.of(node))) {
                keys.add(key);
            } else {
                LOG.warn(
                        "a script at node {} used key {}, which belongs to another node, so a write to it is not replicated and"
                                + " other commands do not find it: use one hash tag for all keys of a script",
                        node.quotedId(),
                        Formatting.key(key, 0, key.length));
            }
        }
        return keys;
    }
}
