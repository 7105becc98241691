package dev.clockwise.cli.up;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The Redis servers that {@code up} started for one topology. One thread changes them; any thread may call {@link #has}, {@link #pid} and {@link #keep}.
 *
 * <p>A server outlives its node, as any other server does. So commands on their way get their replies, and a change can be
 * undone. It ends with the router, or earlier when a new server needs its room.
 */
final class EmbeddedServers implements AutoCloseable {

    /** Each server is a process of some megabytes. A slip in a document must not start thousands. */
    static final int MOST = 64;

    private final Map<String, LocalRedis> byAddress = new ConcurrentHashMap<>();

    /** The servers that a move has ordered. No document has named them yet. */
    private final Set<String> reserved = ConcurrentHashMap.newKeySet();

    private final Consumer<String> onExit;

    /** {@code onExit} gets the address of each server that has ended, on any thread. It must not wait. */
    EmbeddedServers(Consumer<String> onExit) {
        this.onExit = onExit;
    }

    static boolean areWantedBy(Topology topology) {
        return topology.nodes().stream().anyMatch(EmbeddedServers::wants);
    }

    static boolean wants(Node node) {
        return NodeAddress.EMBEDDED.equals(node.address());
    }

    /** Whether the node's server was started here. */
    boolean has(Node node) {
        return byAddress.containsKey(address(node));
    }

    /** The process id of the node's server, if that was started here. */
    OptionalLong pid(Node node) {
        LocalRedis server = byAddress.get(address(node));
        return server == null
                ? OptionalLong.empty()
                : OptionalLong.of(server.process().pid());
    }

    /** Replaces a server that has died by an empty one at the same address. Returns false if there is no such server. */
    boolean restart(String address) throws IOException, InterruptedException {
        LocalRedis dead = byAddress.get(address);
        if (dead == null || dead.process().isAlive()) {
            return false;
        }
        dead.close();
        LocalRedis server = LocalRedis.startRestricted(dead.port());
        byAddress.put(address, server);
        watch(address, server);
        return true;
    }

    private void watch(String address, LocalRedis server) {
        var unused = server.onExit().thenRun(() -> onExit.accept(address));
    }

    /**
     * The topology after {@code wanted}, with a real address in place of each word. A node keeps the running server that it
     * has in {@code served}. Every other node gets a new, empty one.
     */
    Topology withAddresses(Topology wanted, Topology served) throws IOException, InterruptedException {
        long count =
                wanted.nodes().stream().filter(node -> wants(node) || has(node)).count();
        if (count > MOST) {
            throw new IOException(
                    "at most " + MOST + " nodes may be embedded (was " + count + "): give the others an address");
        }
        if (byAddress.size()
                        + wanted.nodes().stream().filter(EmbeddedServers::wants).count()
                > MOST) {
            keepOnlyThoseOf(wanted, served);
        }
        List<Node> nodes = new ArrayList<>();
        for (Node node : wanted.nodes()) {
            if (wants(node)) {
                String before =
                        served.node(node.id()).map(EmbeddedServers::address).orElse("");
                nodes.add(node.withAddress(runs(before) ? before : start()));
            } else {
                nodes.add(node);
            }
        }
        return after(wanted, nodes);
    }

    /** The topology after this one, with the word in place of the address of each of these servers. */
    Topology withWords(Topology topology) {
        return after(
                topology,
                topology.nodes().stream()
                        .map(node -> has(node) ? node.withAddress(NodeAddress.EMBEDDED) : node)
                        .toList());
    }

    /** Starts a server for a move. Call {@link #release} later. */
    String reserve(Revision now) throws IOException, InterruptedException {
        if (byAddress.size() >= MOST) {
            keepOnlyThoseOf(now.topology(), now.next().orElse(now.topology()));
        }
        if (byAddress.size() >= MOST) {
            throw new IOException("at most " + MOST + " nodes may be embedded");
        }
        String address = start();
        reserved.add(address);
        return address;
    }

    /** The servers that this document names run on, even if its move is cancelled. The next move looks at them. */
    void keep(Revision revision) {
        addresses(revision).forEach(reserved::remove);
    }

    /** Stops a reserved server, unless a document has named it. */
    void release(String address, Revision now) {
        keep(now);
        if (reserved.remove(address)) {
            Objects.requireNonNull(byAddress.remove(address)).close();
        }
    }

    /** Whether the document names one of these servers, before or after its move. */
    boolean areNamedBy(Revision revision) {
        return addresses(revision).anyMatch(byAddress::containsKey);
    }

    private static Stream<String> addresses(Revision revision) {
        return Stream.concat(Stream.of(revision.topology()), revision.next().stream())
                .flatMap(topology -> topology.nodes().stream())
                .map(EmbeddedServers::address);
    }

    private static Topology after(Topology topology, List<Node> nodes) {
        return Topology.of(topology.rule(), nodes)
                .withReplicas(topology.replicas())
                .withEpoch(topology.nextEpoch());
    }

    private boolean runs(String address) {
        LocalRedis server = byAddress.get(address);
        return server != null && server.process().isAlive();
    }

    private String start() throws IOException, InterruptedException {
        while (true) {
            LocalRedis server = LocalRedis.startRestricted();
            String address = "redis://" + LocalRedis.HOST + ":" + server.port();
            if (byAddress.putIfAbsent(address, server) == null) {
                watch(address, server);
                return address;
            }
            server.close(); // It got the port of a server that died, and a node may still name that one.
        }
    }

    private void keepOnlyThoseOf(Topology... topologies) {
        Set<String> named = Stream.of(topologies)
                .flatMap(topology -> topology.nodes().stream())
                .map(EmbeddedServers::address)
                .collect(Collectors.toCollection(HashSet::new));
        named.addAll(reserved);
        byAddress.forEach((address, server) -> {
            if (!named.contains(address)) {
                server.close();
            }
        });
        byAddress.keySet().retainAll(named);
    }

    private static String address(Node node) {
        return String.valueOf(node.address());
    }

    @Override
    public void close() {
        reserved.clear();
        keepOnlyThoseOf();
    }
}
