package dev.clockwise.testkit;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** A real ZooKeeper or etcd ensemble on the loopback address. Members are numbered from 0. */
public interface Ensemble extends AutoCloseable {

    /** Starts an ensemble for the scheme {@code zk} or {@code etcd} and waits until it is ready. */
    static Ensemble start(String scheme, int members) throws Exception {
        return switch (scheme) {
            case "zk" -> ZooKeeperEnsemble.start(members);
            case "etcd" -> EtcdEnsemble.start(members);
            default -> throw new IllegalArgumentException("the scheme must be zk or etcd (was " + scheme + ")");
        };
    }

    /** Returns the URI scheme, {@code zk} or {@code etcd}. */
    String scheme();

    /** Returns the members' client ports. */
    List<Integer> ports();

    /** Returns the store URI for a path such as {@code /site}. */
    default String storeUri(String path) {
        return storeUri(ports(), path);
    }

    /** Returns the store URI for a path using other ports, such as those of proxies. */
    default String storeUri(List<Integer> ports, String path) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",", scheme() + "://", path));
    }

    /** Kills a member but keeps its data. */
    void kill(int member) throws Exception;

    /** Restarts a killed member without waiting for it to become ready. */
    void restart(int member) throws Exception;

    /** Waits for a leader and returns its index. */
    int awaitLeader() throws Exception;

    /**
     * Discards the server state that watches depend on: ZooKeeper expires all sessions, and etcd compacts its history.
     */
    void invalidateWatches() throws Exception;

    @Override
    void close() throws IOException;
}
