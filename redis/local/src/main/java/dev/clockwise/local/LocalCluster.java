package dev.clockwise.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A real Redis Cluster made of {@link LocalRedis} servers. The primaries own equal, consecutive slot ranges.
 * Thread-safe.
 *
 * <p>Unauthenticated clients have the same restrictions as with {@link LocalRedis#startRestricted(String...)}.
 */
public final class LocalCluster implements AutoCloseable {
    private static final int SLOTS = 16_384;
    private static final int START_TIMEOUT_SECONDS = 60;

    private static final String DEFAULT_OPTIONS =
            "--cluster-enabled yes --cluster-node-timeout 2000 --repl-diskless-sync-delay 0";

    private final RedisBinary binary;
    private final List<String> options = new ArrayList<>(List.of(DEFAULT_OPTIONS.split(" ", -1)));
    private final String password;
    private final int primaryCount;
    private final int replicasPerPrimary;

    /** The primaries, then the replicas, then the spares. */
    private final List<LocalRedis> servers = new CopyOnWriteArrayList<>();

    private LocalCluster(RedisBinary binary, int primaryCount, int replicasPerPrimary, List<String> extraOptions) {
        this.binary = binary;
        this.primaryCount = primaryCount;
        this.replicasPerPrimary = replicasPerPrimary;
        int passwordIndex = extraOptions.lastIndexOf("--requirepass");
        password = passwordIndex >= 0 && passwordIndex + 1 < extraOptions.size()
                ? extraOptions.get(passwordIndex + 1)
                : "";
        options.addAll(extraOptions);
        if (password.isEmpty() && !binary.isAtLeast(7, 0)) {
            options.addAll(LocalRedis.REDIS_6_RESTRICTIONS);
        }
    }

    /**
     * Starts a cluster using {@link RedisBinary#selected()} and waits until it is fully formed and all replicas are in
     * sync.
     *
     * @param primaries the number of primaries, at least 1
     * @param replicasPerPrimary the number of replicas per primary
     * @param options {@code redis-server} command-line options; {@code cluster-node-timeout} defaults to 2,000 ms
     * @return the running cluster
     * @throws IOException if the cluster fails to start; no servers are left running
     * @throws InterruptedException if the thread is interrupted; no servers are left running
     */
    public static LocalCluster start(int primaries, int replicasPerPrimary, String... options)
            throws IOException, InterruptedException {
        return start(RedisBinary.selected(), primaries, replicasPerPrimary, options);
    }

    /**
     * Like {@link #start(int, int, String...)}, but with a specific executable.
     *
     * @param binary the server executable
     * @param primaries the number of primaries, at least 1
     * @param replicasPerPrimary the number of replicas per primary
     * @param options {@code redis-server} command-line options
     * @return the running cluster
     * @throws IOException if the cluster fails to start; no servers are left running
     * @throws InterruptedException if the thread is interrupted; no servers are left running
     */
    public static LocalCluster start(RedisBinary binary, int primaries, int replicasPerPrimary, String... options)
            throws IOException, InterruptedException {
        if (primaries < 1 || replicasPerPrimary < 0) {
            throw new IllegalArgumentException("a cluster needs 1 or more primaries and 0 or more replicas each, not "
                    + primaries + " and " + replicasPerPrimary);
        }
        LocalCluster cluster = new LocalCluster(binary, primaries, replicasPerPrimary, List.of(options));
        try {
            cluster.formCluster();
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException failure) {
            cluster.close();
            throw failure;
        }
    }

    private void formCluster() throws IOException, InterruptedException {
        int count = primaryCount * (1 + replicasPerPrimary);
        for (int i = 0; i < count; i++) {
            LocalRedis server = startSpare();
            execute(server, "CLUSTER SET-CONFIG-EPOCH " + (i + 1));
            if (i < primaryCount) {
                execute(
                        server,
                        IntStream.range(firstSlot(i), firstSlot(i + 1))
                                .mapToObj(Integer::toString)
                                .collect(Collectors.joining(" ", "CLUSTER ADDSLOTS ", "")));
            }
            // Introduce every pair directly, which is faster than gossip.
            for (LocalRedis earlier : servers.subList(0, i)) {
                execute(server, "CLUSTER MEET " + LocalRedis.HOST + " " + earlier.port());
            }
        }
        for (int i = 0; i < count - primaryCount; i++) {
            LocalRedis replica = replicas().get(i);
            String id = execute(servers.get(i / replicasPerPrimary), "CLUSTER MYID");
            awaitReplyLines(replica, "CLUSTER NODES", id, 1);
            execute(replica, "CLUSTER REPLICATE " + id);
        }
        // A node announces its new role only with its next ping. MEET propagates the role immediately.
        for (LocalRedis server : servers) {
            for (LocalRedis replica : replicas()) {
                if (server.port() != replica.port()) {
                    execute(replica, "CLUSTER MEET " + LocalRedis.HOST + " " + server.port());
                }
            }
        }
        for (LocalRedis replica : replicas()) {
            awaitReplyLines(replica, "INFO replication", "master_link_status:up", 1);
        }
        for (LocalRedis primary : primaries()) {
            awaitReplyLines(primary, "INFO replication", "state=online", replicasPerPrimary);
        }
        for (LocalRedis server : servers) {
            awaitReplyLines(server, "CLUSTER INFO", "cluster_state:ok", 1);
            awaitReplyLines(server, "CLUSTER INFO", "cluster_slots_ok:" + SLOTS, 1);
            awaitReplyLines(server, "CLUSTER NODES", "slave ", count - primaryCount);
            awaitReplyLines(server, "CLUSTER NODES", "master ", primaryCount);
            awaitReplyLines(server, "CLUSTER NODES", "handshake", 0);
        }
    }

    private int firstSlot(int primary) {
        return Math.round((float) primary * SLOTS / primaryCount);
    }

    /** Polls a command until exactly {@code expectedLines} lines of its reply contain the text. */
    private void awaitReplyLines(LocalRedis server, String command, String text, int expectedLines)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (execute(server, command)
                        .lines()
                        .filter(line -> line.contains(text))
                        .count()
                != expectedLines) {
            if (System.nanoTime() - startNanos > TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS)) {
                throw new IOException("the cluster did not form within " + START_TIMEOUT_SECONDS + " s: expected "
                        + expectedLines + " lines with \"" + text + "\" in " + command + " on port " + server.port());
            }
            Thread.sleep(20);
        }
    }

    /** Runs a space-separated command and returns its bulk reply, or an empty string for a status reply. */
    private String execute(LocalRedis server, String command) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(START_TIMEOUT_SECONDS * 1000);
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            if (!password.isEmpty()) {
                exchange(socket, in, "AUTH", password);
            }
            return exchange(socket, in, command.split(" ", -1));
        }
    }

    private static String exchange(Socket socket, BufferedReader in, String... arguments) throws IOException {
        StringBuilder request = new StringBuilder("*" + arguments.length + "\r\n");
        for (String argument : arguments) {
            request.append("$" + argument.getBytes(UTF_8).length + "\r\n" + argument + "\r\n");
        }
        socket.getOutputStream().write(request.toString().getBytes(UTF_8));
        String firstLine = in.readLine();
        if (firstLine == null || firstLine.startsWith("-")) {
            throw new IOException(arguments[0] + " failed on port " + socket.getPort() + ": " + firstLine);
        }
        StringBuilder text = new StringBuilder();
        for (int remaining = firstLine.startsWith("$") ? Integer.parseInt(firstLine.substring(1)) : 0;
                remaining > 0;
                remaining--) {
            text.append((char) in.read());
        }
        return text.toString();
    }

    /**
     * Returns the servers that started as primaries.
     *
     * @return the primaries, in slot order
     */
    public List<LocalRedis> primaries() {
        return List.copyOf(servers).subList(0, primaryCount);
    }

    /**
     * Returns the servers that started as replicas.
     *
     * @return the replicas, grouped by primary
     */
    public List<LocalRedis> replicas() {
        return List.copyOf(servers).subList(primaryCount, primaryCount * (1 + replicasPerPrimary));
    }

    /**
     * Starts an empty server with the same options as the other servers, without adding it to the cluster. The server
     * is stopped when the cluster is closed.
     *
     * @return the running server
     * @throws IOException if the server fails to start
     * @throws InterruptedException if the thread is interrupted
     */
    public LocalRedis startSpare() throws IOException, InterruptedException {
        LocalRedis server = LocalRedis.start(binary, options.toArray(String[]::new));
        servers.add(server);
        return server;
    }

    /**
     * Returns the cluster's topology URL, without credentials.
     *
     * @return {@code cluster://} followed by the addresses of {@link #primaries()}
     */
    public String name() {
        return primaries().stream()
                .map(server -> LocalRedis.HOST + ":" + server.port())
                .collect(Collectors.joining(",", "cluster://", ""));
    }

    /** Kills all servers and waits for them to exit. Idempotent. */
    @Override
    public void close() {
        servers.forEach(LocalRedis::close);
    }
}
