package dev.clockwise.spymemcached;

import dev.clockwise.Node;
import java.net.SocketAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import net.spy.memcached.MemcachedNode;
import net.spy.memcached.MemcachedNodeROImpl;
import net.spy.memcached.NodeLocator;

/**
 * A {@link NodeLocator} backed by a placement. Each lookup uses one consistent snapshot. Updated by a single thread and
 * readable from any.
 */
final class TopologyLocator implements NodeLocator {
    /** The number of nodes, including the owner, to try for a key whose owner is down. */
    private static final int MAX_CANDIDATES = 8;

    private record Snapshot(ResolvedTopology topology, Map<SocketAddress, MemcachedNode> servers) {
        MemcachedNode server(Node node) {
            if (node.isNone()) {
                throw new IllegalStateException("no node of the topology owns this key");
            }
            return Objects.requireNonNull(servers.get(topology.addresses().get(node.id())));
        }
    }

    private volatile Snapshot snapshot;

    /** Creates a locator, which is usable only after the first {@link #update}. */
    TopologyLocator(ResolvedTopology initial) {
        snapshot = new Snapshot(initial, Map.of());
    }

    /** Switches to a topology. {@code servers} contains its servers and any that are about to be added. */
    void update(ResolvedTopology topology, Map<SocketAddress, MemcachedNode> servers) {
        snapshot = new Snapshot(topology, Map.copyOf(servers));
    }

    ResolvedTopology topology() {
        return snapshot.topology();
    }

    @Override
    public MemcachedNode getPrimary(String key) {
        Snapshot current = snapshot;
        return current.server(current.topology().placement().owner(key));
    }

    @Override
    public Iterator<MemcachedNode> getSequence(String key) {
        Snapshot current = snapshot;
        return current.topology().placement().owners(key, MAX_CANDIDATES).stream()
                .map(current::server)
                .iterator();
    }

    @Override
    public Collection<MemcachedNode> getAll() {
        return snapshot.servers().values();
    }

    @Override
    public NodeLocator getReadonlyCopy() {
        Snapshot current = snapshot;
        Map<SocketAddress, MemcachedNode> servers = new HashMap<>(current.servers());
        servers.replaceAll((address, server) -> new MemcachedNodeROImpl(server));
        TopologyLocator copy = new TopologyLocator(current.topology());
        copy.update(current.topology(), servers);
        return copy;
    }

    @Override
    public void updateLocator(List<MemcachedNode> nodes) {
        throw new UnsupportedOperationException(
                "the servers are defined by the topology: change the topology at its source");
    }
}
