package dev.clockwise.testkit;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** The real servers of a store, on the loopback address. Members count from 0. */
public interface Ensemble extends AutoCloseable {

    /** Starts the servers for the scheme {@code zk} or {@code etcd}, and waits until they serve. */
    static Ensemble start(String scheme, int members) throws Exception {
        return switch (scheme) {
            case "zk" -> ZooKeeperEnsemble.start(members);
            case "etcd" -> EtcdEnsemble.start(members);
            default -> throw new IllegalArgumentException("the scheme must be zk or etcd (was " + scheme + ")");
        };
    }

    /** How the names of its sources begin. */
    String scheme();

    /** Where the members serve clients. */
    List<Integer> ports();

    /** The name of the source at a path, such as {@code /site}. */
    default String name(String path) {
        return name(ports(), path);
    }

    /** The name of the same source through other ports, such as those of proxies. */
    default String name(List<Integer> ports, String path) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",", scheme() + "://", path));
    }

    /** Ends a member. Its files stay. */
    void kill(int member) throws Exception;

    /** Starts a killed member again. It may not serve yet. */
    void restart(int member) throws Exception;

    /** Waits until a member leads, and reports which. */
    int leader() throws Exception;

    /** Forgets what a watch needs to go on: ZooKeeper expires all sessions, and etcd compacts. */
    void forget() throws Exception;

    @Override
    void close() throws IOException;
}
