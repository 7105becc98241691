package dev.clockwise.spymemcached;

import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import net.spy.memcached.ConnectionFactory;
import net.spy.memcached.MemcachedClient;

/** Makes spymemcached clients that follow a topology while they run. */
public final class TopologyClient {
    private TopologyClient() {}

    /**
     * A client that follows a source until it is shut down. The caller closes the source.
     *
     * @param settings your usual factory; the topology replaces its locator and its hash
     * @throws IllegalArgumentException if the topology has no active node, or an address is not of memcached
     * @throws IOException if a host is unknown
     */
    public static MemcachedClient connect(TopologySource source, ConnectionFactory settings) throws IOException {
        Layout first = Layout.of(source.current().topology());
        // A factory has more than twenty methods. Only two of them change.
        InvocationHandler calls = (self, method, arguments) -> {
            try {
                return switch (method.getName()) {
                    case "createConnection" -> new TopologyConnection((ConnectionFactory) self, source, first);
                    case "createLocator" -> new TopologyLocator(first);
                    default -> method.invoke(settings, arguments);
                };
            } catch (InvocationTargetException thrown) {
                throw thrown.getTargetException();
            }
        };
        Object factory = Proxy.newProxyInstance(
                ConnectionFactory.class.getClassLoader(), new Class<?>[] {ConnectionFactory.class}, calls);
        return new MemcachedClient((ConnectionFactory) factory, first.servers());
    }
}
