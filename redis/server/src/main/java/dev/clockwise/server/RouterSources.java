package dev.clockwise.server;

import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.Stores;
import java.nio.file.Path;

/** How a router follows its topology. It keeps a local copy of a store on other servers, but none of a file. */
public final class RouterSources {

    private RouterSources() {}

    /** Describes the source of that name. Only documents that a router can serve get into the copy. */
    public static StoreSource.Builder builder(String name) {
        StoreSource.Builder builder = StoreSource.builder(Stores.open(name));
        return Stores.isFile(name)
                ? builder
                : builder.localCopyIn(stateFolder()).check(Fleet::requireServable);
    }

    /** Returns the folder for local state, which {@code CLOCKWISE_STATE} can name. */
    public static Path stateFolder() {
        String chosen = System.getenv().getOrDefault("CLOCKWISE_STATE", "");
        return chosen.isEmpty()
                ? Path.of(System.getProperty("user.home"), ".local", "state", "clockwise")
                : Path.of(chosen);
    }
}
