package dev.clockwise.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A real PostgreSQL or MariaDB server for a test. It listens on loopback, reads no system configuration file, and has
 * the default durability settings. If the test runs as root, the server runs as {@code nobody}.
 *
 * <p>The JDBC driver must be on the caller's class path. If the server is not installed, the calling test is skipped or
 * fails; see {@link Peer#require}. {@code CLOCKWISE_POSTGRESQL} names PostgreSQL's {@code bin} directory, and defaults to
 * the newest one of Debian's packages. {@code CLOCKWISE_SQL_DATA} names the directory in which servers keep their data,
 * and defaults to the temporary one.
 *
 * <p>It runs until {@link #close} or a normal JVM exit. Thread-safe. Its methods throw unchecked exceptions, so that
 * field initializers can call them.
 */
public final class SqlServer implements AutoCloseable {

    /** The database product. */
    public enum Kind {
        POSTGRESQL,
        MARIADB
    }

    private static final Set<SqlServer> OPEN_SERVERS = ConcurrentHashMap.newKeySet();
    private static final Map<Kind, SqlServer> SHARED_SERVERS = new EnumMap<>(Kind.class);

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> OPEN_SERVERS.forEach(SqlServer::close)));
    }

    private final Kind kind;
    private final SqlProduct product;
    private final List<String> serverOptions;
    private final int port = FreePorts.take();
    private final String password = UUID.randomUUID().toString();
    private final AtomicInteger databaseCount = new AtomicInteger();
    private final Map<String, String> databasesByUrl = new ConcurrentHashMap<>();
    private final UnprivilegedFolder folder;
    private @Nullable ProcessTree process;
    private boolean closed;

    private SqlServer(Kind kind, List<String> serverOptions) throws IOException {
        this.kind = kind;
        this.serverOptions = serverOptions;
        product = kind == Kind.POSTGRESQL ? new PostgresqlProduct() : new MariadbProduct();
        String parent = System.getenv().getOrDefault("CLOCKWISE_SQL_DATA", System.getProperty("java.io.tmpdir"));
        folder = new UnprivilegedFolder(Path.of(parent), "sql");
    }

    /**
     * Starts a server on a free port and waits until it accepts connections.
     *
     * @param serverOptions command-line options, which override the defaults; both products accept {@code --name=value}
     * @throws UncheckedIOException if it fails to start; the message includes its log
     */
    public static SqlServer start(Kind kind, String... serverOptions) {
        try {
            SqlServer server = new SqlServer(kind, List.of(serverOptions));
            OPEN_SERVERS.add(server);
            try {
                server.initialize();
            } catch (IOException | RuntimeException e) {
                server.close();
                throw e;
            }
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns this JVM's server of that kind, and starts it on first use. Do not kill, pause or close it. */
    public static SqlServer shared(Kind kind) {
        synchronized (SHARED_SERVERS) {
            return SHARED_SERVERS.computeIfAbsent(kind, SqlServer::start);
        }
    }

    private synchronized void initialize() throws IOException {
        try {
            DriverManager.getDriver(adminUrl());
        } catch (SQLException e) {
            throw new IllegalStateException("the JDBC driver for " + kind + " is not on the class path", e);
        }
        ProcessTree installer = launch(product.prepareInstallation(folder.path(), password));
        if (!hasExited(installer, Waits.TIMEOUT_MILLIS) || installer.root().exitValue() != 0) {
            throw new IOException("could not create the data directory of " + kind + ": " + log());
        }
        restart();
    }

    /** Returns the database product. */
    public Kind kind() {
        return kind;
    }

    /** Creates an empty UTF-8 database, and returns its JDBC URL, which has the credentials of a superuser. */
    public String createDatabase() {
        String name = "test_" + databaseCount.incrementAndGet();
        administer(statement -> product.createDatabase(statement, name));
        String url = url(name);
        databasesByUrl.put(url, name);
        return url;
    }

    /**
     * Ends the sessions of a database, and drops it.
     *
     * @param url a result of {@link #createDatabase}
     */
    public void dropDatabase(String url) {
        String name = databasesByUrl.get(url);
        if (name == null) {
            throw new IllegalArgumentException("this server has no database with the URL " + url);
        }
        administer(statement -> product.dropDatabase(statement, name));
        databasesByUrl.remove(url);
    }

    /** Sends SIGKILL to all of the server's processes, and waits for them to exit. The data remains. Idempotent. */
    public synchronized void kill() {
        if (process != null) {
            process.kill();
            process = null;
        }
    }

    /** Kills the server if it is running, starts it with the same port and data, and waits until it has recovered. */
    public synchronized void restart() {
        if (closed) {
            throw new IllegalStateException("the server is closed");
        }
        kill();
        List<String> command = new ArrayList<>(product.serverCommand(folder.path(), port));
        command.addAll(serverOptions);
        try {
            awaitReady(launch(command));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGSTOP to all of the server's processes. Connections stay open, and get no reply. */
    public synchronized void pause() {
        runningProcess().pause();
    }

    /** Sends SIGCONT to all of the server's processes. */
    public synchronized void resume() {
        runningProcess().resume();
    }

    /** Returns what the server has logged, across restarts. */
    public String log() {
        try {
            return new String(Files.readAllBytes(logFile()), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the server and deletes its data. Idempotent. */
    @Override
    public synchronized void close() {
        closed = true;
        if (kind == Kind.POSTGRESQL && process != null && process.root().isAlive()) {
            // Unlike SIGKILL, an immediate shutdown removes the System V shared memory segment.
            process.resume();
            process.signalRoot("QUIT");
            process.root()
                    .onExit()
                    .completeOnTimeout(process.root(), 10, TimeUnit.SECONDS)
                    .join();
        }
        kill();
        OPEN_SERVERS.remove(this);
        try {
            folder.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return kind + " on port " + port;
    }

    private ProcessTree runningProcess() {
        if (process == null) {
            throw new IllegalStateException(this + " is not running");
        }
        return process;
    }

    private Path logFile() {
        return folder.path().resolve("log");
    }

    private ProcessTree launch(List<String> command) throws IOException {
        ProcessTree launched = new ProcessTree(folder.processBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
                .start());
        process = launched;
        return launched;
    }

    private void awaitReady(ProcessTree server) throws IOException {
        long startNanos = System.nanoTime();
        while (true) {
            try {
                DriverManager.getConnection(adminUrl()).close();
                return;
            } catch (SQLException notReady) {
                if (hasExited(server, 20)) {
                    throw new IOException(this + " exited with " + server.root().exitValue() + ": " + log());
                }
                if (System.nanoTime() - startNanos > Waits.TIMEOUT.toNanos()) {
                    throw new IOException(
                            this + " was not ready within " + Waits.TIMEOUT.toSeconds() + " s: " + log(), notReady);
                }
            }
        }
    }

    private static boolean hasExited(ProcessTree process, long timeoutMillis) {
        try {
            return process.root().waitFor(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private String url(String database) {
        return "jdbc:" + product.urlScheme() + "://127.0.0.1:" + port + "/" + database + "?user=" + SqlProduct.USER
                + "&password=" + password;
    }

    private String adminUrl() {
        return url(product.adminDatabase());
    }

    private interface AdminTask {
        void run(Statement statement) throws SQLException;
    }

    private void administer(AdminTask task) {
        try (Connection connection = DriverManager.getConnection(adminUrl());
                Statement statement = connection.createStatement()) {
            task.run(statement);
        } catch (SQLException e) {
            throw new IllegalStateException(this + ": " + e.getMessage(), e);
        }
    }
}
