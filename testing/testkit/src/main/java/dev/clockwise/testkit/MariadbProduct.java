package dev.clockwise.testkit;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Runs MariaDB 10.11 or newer. */
final class MariadbProduct implements SqlProduct {
    private static final int UNKNOWN_THREAD_ERROR = 1094;

    private final Path server = Peer.named("mariadbd").require();
    private final Path installer = Peer.named("mariadb-install-db").require();

    @Override
    public List<String> prepareInstallation(Path folder, String password) throws IOException {
        String account = USER + "@'127.0.0.1'";
        UnprivilegedFolder.writeReadable(
                folder.resolve("init.sql"),
                "CREATE USER IF NOT EXISTS " + account + " IDENTIFIED BY '" + password + "';\n" + "GRANT ALL ON *.* TO "
                        + account + " WITH GRANT OPTION;\n");
        return command(installer, folder, "--skip-test-db");
    }

    @Override
    public List<String> serverCommand(Path folder, int port) {
        return command(
                server,
                folder,
                "--port=" + port,
                "--bind-address=127.0.0.1",
                "--socket=socket", // relative to the data directory, because a socket's path has at most 107 bytes
                "--pid-file=" + folder.resolve("pid"),
                "--init-file=" + folder.resolve("init.sql"),
                "--character-set-server=utf8mb4",
                "--max-connections=300");
    }

    private static List<String> command(Path program, Path folder, String... options) {
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--no-defaults",
                "--datadir=" + folder.resolve("data"),
                "--tmpdir=" + folder, // a starting server deletes the temporary tables that it finds there
                "--skip-name-resolve",
                "--innodb-buffer-pool-size=32M",
                "--innodb-log-file-size=16M",
                "--innodb-use-native-aio=0", // containers often forbid io_uring
                "--key-buffer-size=1M",
                "--aria-pagecache-buffer-size=8M"));
        command.addAll(List.of(options));
        return command;
    }

    @Override
    public String urlScheme() {
        return "mariadb";
    }

    @Override
    public String adminDatabase() {
        return "mysql";
    }

    @Override
    public void createDatabase(Statement statement, String name) throws SQLException {
        statement.execute("CREATE DATABASE " + name + " CHARACTER SET utf8mb4");
    }

    @Override
    public void dropDatabase(Statement statement, String name) throws SQLException {
        List<Long> sessions = new ArrayList<>();
        try (ResultSet rows =
                statement.executeQuery("SELECT id FROM information_schema.processlist WHERE db = '" + name + "'")) {
            while (rows.next()) {
                sessions.add(rows.getLong(1));
            }
        }
        for (long session : sessions) {
            try {
                statement.execute("KILL " + session);
            } catch (SQLException e) {
                if (e.getErrorCode() != UNKNOWN_THREAD_ERROR) {
                    throw e;
                }
            }
        }
        statement.execute("DROP DATABASE " + name);
    }
}
