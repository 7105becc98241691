package dev.clockwise.server;

import dev.clockwise.router.cluster.ClusterAddress;
import dev.clockwise.router.cluster.ClusterSource;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.TopologySource;
import java.nio.file.Path;

/** How a router follows its topology. It keeps a local copy of a store on other servers, but none of a file. */
public final class RouterSources {

    private RouterSources() {}

    /** Opens the source of that name: a file, a store or a Redis Cluster. */
    public static TopologySource open(String name) {
        return ClusterAddress.isName(name)
                ? ClusterSource.open(name)
                : builder(name).open();
    }

    /** Describes the source of that name. Only documents that a router can serve get into the copy. */
    public static StoreSource.Builder builder(String name) {
        StoreSource.Builder builder = StoreSource.builder(Stores.open(name));
        return Stores.isFile(name)
                ? builder
                : builder.localCopyIn(stateFolder()).check(Fleet::requireServable);
    }

    private static Path stateFolder() {
        String chosen = System.getenv().getOrDefault("CLOCKWISE_STATE", "");
        return chosen.isEmpty()
                ? Path.of(System.getProperty("user.home"), ".local", "state", "clockwise")
                : Path.of(chosen);
    }
}
