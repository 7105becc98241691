package dev.clockwise.mover.audit;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.ReplicaSet;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.replication.Incarnation;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A walk over the servers of a topology that finds stray keys: keys of which the server is no holder. Under replication it also compares
 * the in-sync copies. It holds its connections
 * and the stray keys until it is closed. Its methods wait. Not thread-safe.
 */
public final class Audit implements AutoCloseable {
    /** So much memory holds stray keys. Further ones are only counted. */
    private static final long MOST_BYTES = 128 << 20;

    private static final int BYTES_BESIDE_A_KEY = 96;
    private static final int EXAMPLES = 3;

    private final Revision revision;
    private final Placement placement;
    private final Nodes nodes;

    /** Null without replication. */
    private final @Nullable Membership membership;

    private final Set<String> notInSync;
    private final CopyComparison comparison;
    private final List<Server> servers = new ArrayList<>();
    private final Map<String, Server> byNode = new HashMap<>();
    private long room = MOST_BYTES;

    /**
     * What was found on one server.
     *
     * @param ids the nodes that are this server; usually one
     * @param seen so many keys were looked at
     * @param stray so many of them belong to another server
     * @param onlyCopies so many stray keys were not found at their primary
     * @param examples the first stray keys, escaped for people
     * @param complete whether all keys were looked at. A node that is out of sync is not asked
     * @param problem why the server could not be read; else null
     */
    public record Count(
            List<String> ids,
            long seen,
            long stray,
            long onlyCopies,
            List<String> examples,
            boolean complete,
            @Nullable String problem) {}

    /** One Redis process. Several nodes may name it, even by different addresses. */
    static final class Server {
        final BlockingNodeClient client;
        final List<Node> nodes = new ArrayList<>();
        final Set<Value.Text> strayKeys = new LinkedHashSet<>();

        @Nullable
        String problem;

        /** It may be dead, and a refill replaces its keys anyway. */
        boolean outOfSync;

        private @Nullable String runId;
        private long stray;
        private long onlyCopies;

        private Server(BlockingNodeClient client) {
            this.client = client;
        }

        boolean isActive() {
            return nodes.stream().anyMatch(Node::isActive);
        }

        /** Does something with the server, unless it is out of sync or has failed before. */
        void attempt(Runnable work) {
            try {
                if (problem == null && !outOfSync) {
                    work.run();
                }
            } catch (MoveException e) {
                problem = e.getMessage();
            }
        }

        private Count count() {
            List<String> examples = strayKeys.stream()
                    .limit(EXAMPLES)
                    .map(key -> Wording.key(key.bytes(), 0, key.bytes().length))
                    .toList();
            return new Count(
                    nodes.stream().map(Node::id).toList(),
                    client.seen(),
                    stray,
                    onlyCopies,
                    examples,
                    client.sawAll() && problem == null,
                    problem);
        }
    }

    private Audit(Revision revision, Placement placement, @Nullable Membership membership, Nodes nodes) {
        this.membership = membership;
        this.notInSync = revision.replication().stream()
                .flatMap(section -> section.notInSync().stream())
                .map(Member::id)
                .collect(Collectors.toSet());
        this.comparison = new CopyComparison(nodes, key -> holders(key, true));
        this.revision = revision;
        this.placement = placement;
        this.nodes = nodes;
    }

    /**
     * Walks all nodes, drained ones too. It changes nothing.
     *
     * @param budget the walk leaves a server when it has seen so many keys there
     * @param options changes how nodes are reached
     * @throws IllegalArgumentException if a node has no Redis address, or the replication section does not fit
     */
    public static Audit walk(Revision revision, Placement placement, long budget, UnaryOperator<NodeOptions> options) {
        Topology topology = placement.topology();
        Membership membership = revision.storedReplicas() > 1 ? Membership.of(revision) : null;
        Audit audit =
                new Audit(revision, placement, membership, Nodes.open(topology.nodes(), revision.version(), options));
        try {
            audit.identify();
            audit.servers.forEach(server -> server.attempt(() -> audit.scan(server, budget)));
            audit.comparison.confirm();
            audit.checkStates();
            return audit;
        } catch (RuntimeException e) {
            audit.close();
            throw e;
        }
    }

    private void identify() {
        List<Server> all = placement.topology().nodes().stream()
                .map(node -> new Server(new BlockingNodeClient(nodes, node, Long.MAX_VALUE)))
                .toList();
        all.forEach(server -> server.outOfSync = member(server.client.node())
                .filter(member -> member.state() == Member.State.OUT_OF_SYNC)
                .isPresent());
        BlockingNodeClient.each(
                all, server -> server.attempt(() -> server.runId = server.client.field("server", "run_id")));
        Map<String, Server> byRunId = new HashMap<>();
        for (Server each : all) {
            Server server = each.runId == null ? each : byRunId.computeIfAbsent(each.runId, any -> each);
            if (server.nodes.isEmpty()) {
                servers.add(server);
            }
            server.nodes.add(each.client.node());
            byNode.put(each.client.node().id(), server);
        }
    }

    private Optional<Member> member(Node node) {
        return membership == null ? Optional.empty() : membership.section().member(node.id());
    }

    /** The servers of a key's preference list, or only those that are in sync. */
    private List<Server> holders(byte[] key, boolean inSync) {
        boolean unavailable = membership != null
                && membership.mayLackCopies()
                && new ReplicaSet().load(membership, key).primary() == null;
        return placement.owners(key, revision.storedReplicas()).stream()
                .filter(node -> !inSync || !(unavailable || notInSync.contains(node.id())))
                .map(node -> Objects.requireNonNull(byNode.get(node.id())))
                .distinct()
                .toList();
    }

    /** The copies at a server prove nothing if it was flushed, or if routers have gone on to another version. */
    private void checkStates() {
        boolean differ = divergence().differing() > 0;
        for (Server server : servers) {
            member(server.client.node())
                    .filter(Member::isInSync)
                    .ifPresent(member -> server.attempt(() -> {
                        String name = "node " + server.client.node().quotedId();
                        if (!state(server, "incarnation").equals(member.incarnation())
                                || !Incarnation.isOfRun(member, String.valueOf(server.runId))) {
                            throw new MoveException(name
                                    + " has restarted or was flushed: wait for its refill, or run clockwise recover");
                        }
                        String seen = state(server, "version");
                        if (differ
                                && seen.matches("[0-9]{1,19}")
                                && Long.parseUnsignedLong(seen) > revision.version()) {
                            throw new MoveException(name + " has seen a version above " + revision.version()
                                    + ", so the differences may be false: run the audit again");
                        }
                    }));
        }
    }

    private static String state(Server server, String field) {
        Value value = server.client.ask("HGET", ReservedKeys.REPLICATION, field);
        // The state may be evicted at the moment. Its backup has the same fields.
        return (value instanceof Value.Text
                        ? value
                        : server.client.ask("HGET", ReservedKeys.REPLICATION + ":floors", field))
                .toString();
    }

    private void scan(Server server, long budget) {
        while (server.client.hasKeys(budget)) {
            Map<Server, List<byte[]>> byOwner = new HashMap<>();
            List<byte[]> page = server.client.nextKeys();
            for (byte[] key : page) {
                List<Server> holders = holders(key, false);
                if (!holders.isEmpty() && !holders.contains(server) && remember(server, key)) {
                    Server owner = holders(key, true).stream().findFirst().orElse(holders.get(0));
                    byOwner.computeIfAbsent(owner, any -> new ArrayList<>()).add(key);
                }
            }
            byOwner.forEach((owner, keys) -> {
                server.stray += keys.size();
                server.onlyCopies += keys.size();
                owner.attempt(() -> server.onlyCopies -= owner.client.number(owner.client.ask("EXISTS", keys)));
            });
            if (membership != null) {
                comparison.add(server, page);
            }
        }
    }

    /** Reports whether the key is new. SCAN may give a key twice. */
    private boolean remember(Server server, byte[] key) {
        room -= key.length + BYTES_BESIDE_A_KEY;
        Value.Text text = new Value.Text(key);
        return room >= 0 ? server.strayKeys.add(text) : !server.strayKeys.contains(text);
    }

    /** What was found, in the order of the ids. */
    public List<Count> counts() {
        return servers.stream().map(Server::count).toList();
    }

    /** How the in-sync copies differ. */
    public Divergence divergence() {
        return comparison.result();
    }

    /** The repair of the keys whose copies differ. It has not begun. The topology must be replicated. */
    public Repair repair() {
        return new Repair(
                nodes,
                Objects.requireNonNull(membership),
                holder -> Objects.requireNonNull(byNode.get(holder.node().id())),
                comparison.differing());
    }

    /**
     * The removal of the stray keys that were found. It has not begun.
     *
     * @param unchanged reports whether the topology is still the one of this audit; asked before each batch
     * @param trusted whether to go on where no router confirms the topology. A router that contradicts always stops it.
     */
    public Removal removal(BooleanSupplier unchanged, boolean trusted) {
        return new Removal(
                revision, servers.stream().filter(server -> !server.outOfSync).toList(), unchanged, trusted);
    }

    @Override
    public void close() {
        nodes.close();
    }
}
