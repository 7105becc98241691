package dev.clockwise.testkit;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs PostgreSQL 13 or newer. */
final class PostgresqlProduct implements SqlProduct {
    /* Debian has one subdirectory for each major version, and none is on the PATH. */
    private static final File DEBIAN_VERSIONS = new File("/usr/lib/postgresql");

    private final Path server = findServer();

    private static Path findServer() {
        String selected = System.getenv().getOrDefault("CLOCKWISE_POSTGRESQL", "");
        if (!selected.isEmpty()) {
            Path server = Path.of(selected, "postgres").toAbsolutePath();
            if (!Files.isExecutable(server)) {
                throw new IllegalStateException(
                        "CLOCKWISE_POSTGRESQL must name a directory that contains postgres (was " + selected + ")");
            }
            return server;
        }
        String[] versions = DEBIAN_VERSIONS.list((parent, name) -> name.matches("[0-9]+"));
        String directories = Stream.of(versions == null ? new String[0] : versions)
                .map(Integer::valueOf)
                .sorted(Comparator.reverseOrder())
                .map(version -> DEBIAN_VERSIONS + "/" + version + "/bin")
                .collect(Collectors.joining(File.pathSeparator));
        return new Peer("postgres", directories, false)
                .path()
                .orElseGet(() -> Peer.named("postgres").require());
    }

    @Override
    public List<String> prepareInstallation(Path folder, String password) throws IOException {
        Path passwordFile = UnprivilegedFolder.writeReadable(folder.resolve("password"), password);
        return List.of(
                server.resolveSibling("initdb").toString(),
                "--pgdata=" + folder.resolve("data"),
                "--username=" + USER,
                "--pwfile=" + passwordFile,
                "--auth=password",
                "--encoding=UTF8",
                "--no-locale",
                "--no-sync"); // applies to initdb only
    }

    @Override
    public List<String> serverCommand(Path folder, int port) {
        return List.of(
                server.toString(),
                "-D",
                folder.resolve("data").toString(),
                "--port=" + port,
                "--listen_addresses=127.0.0.1",
                "--unix_socket_directories=",
                "--max_connections=300",
                "--shared_buffers=32MB",
                // Keeps these segments in the data directory, so that a killed server leaves none in /dev/shm.
                "--dynamic_shared_memory_type=mmap");
    }

    @Override
    public String urlScheme() {
        return "postgresql";
    }

    @Override
    public String adminDatabase() {
        return "postgres";
    }

    @Override
    public void createDatabase(Statement statement, String name) throws SQLException {
        statement.execute("CREATE DATABASE " + name);
    }

    @Override
    public void dropDatabase(Statement statement, String name) throws SQLException {
        statement.execute("DROP DATABASE " + name + " WITH (FORCE)");
    }
}
