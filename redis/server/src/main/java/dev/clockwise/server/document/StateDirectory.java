package dev.clockwise.server.document;

import java.nio.file.Path;

/** Locates the directory for local state: topology copies, records of slot moves, and by default the spool. */
public final class StateDirectory {

    private StateDirectory() {}

    /** Returns the directory, which {@code CLOCKWISE_STATE} overrides. It may not exist yet. */
    public static Path path() {
        String configured = System.getenv().getOrDefault("CLOCKWISE_STATE", "");
        return configured.isEmpty()
                ? Path.of(System.getProperty("user.home"), ".local", "state", "clockwise")
                : Path.of(configured);
    }
}
