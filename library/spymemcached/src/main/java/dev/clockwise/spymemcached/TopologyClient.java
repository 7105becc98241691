package dev.clockwise.spymemcached;

import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import net.spy.memcached.ConnectionFactory;
import net.spy.memcached.MemcachedClient;

/** Creates spymemcached clients that apply topology changes while running. */
public final class TopologyClient {
    private TopologyClient() {}

    /**
     * Creates a client that follows a topology source until the client is shut down. The caller remains responsible for
     * closing the source.
     *
     * @param settings the connection factory to use; its locator and hash algorithm are replaced by the topology's
     *     placement
     * @throws IllegalArgumentException if the topology has no active node, or a node's address is not a memcached
     *     address
     * @throws IOException if a host cannot be resolved
     */
    public static MemcachedClient connect(TopologySource source, ConnectionFactory settings) throws IOException {
        ResolvedTopology initial = ResolvedTopology.of(source.current().topology());
        // Use a dynamic proxy, since only two of the factory's more than twenty methods need overriding.
        InvocationHandler handler = (proxy, method, arguments) -> {
            try {
                return switch (method.getName()) {
                    case "createConnection" -> new TopologyConnection((ConnectionFactory) proxy, source, initial);
                    case "createLocator" -> new TopologyLocator(initial);
                    default -> method.invoke(settings, arguments);
                };
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        };
        Object factory = Proxy.newProxyInstance(
                ConnectionFactory.class.getClassLoader(), new Class<?>[] {ConnectionFactory.class}, handler);
        return new MemcachedClient((ConnectionFactory) factory, initial.servers());
    }
}
