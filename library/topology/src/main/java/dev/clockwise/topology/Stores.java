package dev.clockwise.topology;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.file.FileStore;
import dev.clockwise.topology.store.EtcdStore;
import dev.clockwise.topology.store.Store;
import dev.clockwise.topology.store.ZooKeeperStore;
import java.nio.file.Path;
import java.util.Locale;

/** Finds stores by their names: {@code zk://HOSTS/PATH}, {@code etcd://HOSTS/KEY}, or the path of a file. */
public final class Stores {

    private Stores() {}

    /** Whether a name is the path of a file. */
    public static boolean isFile(String name) {
        return !name.matches("(?s)[A-Za-z][A-Za-z0-9+]+://.*");
    }

    /**
     * The store of that name, which the caller closes. Its servers may be unreachable.
     *
     * @throws IllegalArgumentException if the name is wrong
     */
    public static Store open(String name) {
        if (isFile(name)) {
            return new FileStore(Path.of(name));
        }
        String scheme = name.substring(0, name.indexOf(':'));
        return switch (scheme.toLowerCase(Locale.ROOT)) {
            case "zk" -> {
                // The ZooKeeper client is on the class path even when this jar is on the module path.
                Stores.class.getModule().addReads(Stores.class.getClassLoader().getUnnamedModule());
                yield ZooKeeperStore.open(name);
            }
            case "etcd" -> EtcdStore.open(name);
            case "cluster" ->
                throw new DocumentException(
                        "cluster://",
                        "a Redis Cluster keeps its own topology, without a document or history: read it with clockwise check,"
                                + " change it with clockwise move, or open it with ClusterSource in a program");
            default ->
                throw new DocumentException(
                        "the name of a topology",
                        "must be a file, zk://HOSTS/PATH or etcd://HOSTS/KEY (was " + scheme + "://): use one of them");
        };
    }
}
