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

/** Finds the server of a key. Each lookup sees one whole topology. One thread changes it, and any thread may ask. */
final class TopologyLocator implements NodeLocator {
    /** So many nodes are tried for a key whose owner is down, the owner among them. */
    private static final int TRIES = 8;

    private record Snapshot(Layout layout, Map<SocketAddress, MemcachedNode> servers) {
        MemcachedNode server(Node node) {
            if (node.isNone()) {
                throw new IllegalStateException("no node of the topology owns this key");
            }
            return Objects.requireNonNull(servers.get(layout.addresses().get(node.id())));
        }
    }

    private volatile Snapshot snapshot;

    /** It serves after the first {@link #use}. */
    TopologyLocator(Layout first) {
        snapshot = new Snapshot(first, Map.of());
    }

    /** Keys go by this layout from now on. The servers are those of the layout, and those that are about to join. */
    void use(Layout layout, Map<SocketAddress, MemcachedNode> servers) {
        snapshot = new Snapshot(layout, Map.copyOf(servers));
    }

    Layout layout() {
        return snapshot.layout();
    }

    @Override
    public MemcachedNode getPrimary(String key) {
        Snapshot now = snapshot;
        return now.server(now.layout().placement().owner(key));
    }

    @Override
    public Iterator<MemcachedNode> getSequence(String key) {
        Snapshot now = snapshot;
        return now.layout().placement().owners(key, TRIES).stream()
                .map(now::server)
                .iterator();
    }

    @Override
    public Collection<MemcachedNode> getAll() {
        return snapshot.servers().values();
    }

    @Override
    public NodeLocator getReadonlyCopy() {
        Snapshot now = snapshot;
        Map<SocketAddress, MemcachedNode> servers = new HashMap<>(now.servers());
        servers.replaceAll((address, server) -> new MemcachedNodeROImpl(server));
        TopologyLocator copy = new TopologyLocator(now.layout());
        copy.use(now.layout(), servers);
        return copy;
    }

    @Override
    public void updateLocator(List<MemcachedNode> nodes) {
        throw new UnsupportedOperationException("the topology names the servers: change it at its source");
    }
}
