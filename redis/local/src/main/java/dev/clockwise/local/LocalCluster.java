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
 * A real Redis Cluster of {@link LocalRedis} servers. The primaries own equal ranges of slots, in order. Thread-safe.
 *
 * <p>Clients without a password are restricted as by {@link LocalRedis#startRestricted(String...)}.
 */
public final class LocalCluster implements AutoCloseable {
    private static final int SLOTS = 16_384;
    private static final int START_SECONDS = 60;

    private static final String DEFAULTS =
            "--cluster-enabled yes --cluster-node-timeout 2000 --repl-diskless-sync-delay 0";

    private final RedisBinary binary;
    private final List<String> options = new ArrayList<>(List.of(DEFAULTS.split(" ", -1)));
    private final String password;
    private final int primaries;
    private final int replicasEach;

    /** The primaries, then the replicas, then the spares. */
    private final List<LocalRedis> servers = new CopyOnWriteArrayList<>();

    private LocalCluster(RedisBinary binary, int primaries, int replicasEach, List<String> given) {
        this.binary = binary;
        this.primaries = primaries;
        this.replicasEach = replicasEach;
        int at = given.lastIndexOf("--requirepass");
        password = at >= 0 && at + 1 < given.size() ? given.get(at + 1) : "";
        options.addAll(given);
        if (password.isEmpty() && !binary.isAtLeast(7, 0)) {
            options.addAll(LocalRedis.BEFORE_7);
        }
    }

    /**
     * Starts a cluster of {@link RedisBinary#chosen()}, and waits until all nodes agree and serve, and all replicas are in sync.
     *
     * @param primaries how many nodes own slots, 1 or more
     * @param replicasEach how many replicas each primary has
     * @param options as on the command line of {@code redis-server}; {@code cluster-node-timeout} is 2,000 ms unless they set it
     * @return the running cluster
     * @throws IOException when it does not start; nothing is left running
     * @throws InterruptedException when the calling thread is interrupted; nothing is left running
     */
    public static LocalCluster start(int primaries, int replicasEach, String... options)
            throws IOException, InterruptedException {
        return start(RedisBinary.chosen(), primaries, replicasEach, options);
    }

    /**
     * Like {@link #start(int, int, String...)}, with a chosen program.
     *
     * @param binary the program
     * @param primaries how many nodes own slots, 1 or more
     * @param replicasEach how many replicas each primary has
     * @param options as on the command line of {@code redis-server}
     * @return the running cluster
     * @throws IOException when it does not start; nothing is left running
     * @throws InterruptedException when the calling thread is interrupted; nothing is left running
     */
    public static LocalCluster start(RedisBinary binary, int primaries, int replicasEach, String... options)
            throws IOException, InterruptedException {
        if (primaries < 1 || replicasEach < 0) {
            throw new IllegalArgumentException("a cluster needs 1 or more primaries and 0 or more replicas each, not "
                    + primaries + " and " + replicasEach);
        }
        LocalCluster cluster = new LocalCluster(binary, primaries, replicasEach, List.of(options));
        try {
            cluster.form();
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException failure) {
            cluster.close();
            throw failure;
        }
    }

    private void form() throws IOException, InterruptedException {
        int count = primaries * (1 + replicasEach);
        for (int i = 0; i < count; i++) {
            LocalRedis server = spare();
            ask(server, "CLUSTER SET-CONFIG-EPOCH " + (i + 1));
            if (i < primaries) {
                ask(
                        server,
                        IntStream.range(firstSlot(i), firstSlot(i + 1))
                                .mapToObj(Integer::toString)
                                .collect(Collectors.joining(" ", "CLUSTER ADDSLOTS ", "")));
            }
            // Each pair meets directly, which is faster than gossip.
            for (LocalRedis earlier : servers.subList(0, i)) {
                ask(server, "CLUSTER MEET " + LocalRedis.HOST + " " + earlier.port());
            }
        }
        for (int i = 0; i < count - primaries; i++) {
            LocalRedis replica = replicas().get(i);
            String id = ask(servers.get(i / replicasEach), "CLUSTER MYID");
            await(replica, "CLUSTER NODES", id, 1);
            ask(replica, "CLUSTER REPLICATE " + id);
        }
        // A node announces its new role only with its next ping. A MEET is answered at once, and carries the role.
        for (LocalRedis server : servers) {
            for (LocalRedis replica : replicas()) {
                if (server.port() != replica.port()) {
                    ask(replica, "CLUSTER MEET " + LocalRedis.HOST + " " + server.port());
                }
            }
        }
        for (LocalRedis replica : replicas()) {
            await(replica, "INFO replication", "master_link_status:up", 1);
        }
        for (LocalRedis primary : primaries()) {
            await(primary, "INFO replication", "state=online", replicasEach);
        }
        for (LocalRedis server : servers) {
            await(server, "CLUSTER INFO", "cluster_state:ok", 1);
            await(server, "CLUSTER INFO", "cluster_slots_ok:" + SLOTS, 1);
            await(server, "CLUSTER NODES", "slave ", count - primaries);
            await(server, "CLUSTER NODES", "master ", primaries);
            await(server, "CLUSTER NODES", "handshake", 0);
        }
    }

    private int firstSlot(int primary) {
        return Math.round((float) primary * SLOTS / primaries);
    }

    /** Waits until so many lines of the reply contain a text. */
    private void await(LocalRedis server, String command, String text, int lines)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (ask(server, command).lines().filter(line -> line.contains(text)).count() != lines) {
            if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(START_SECONDS)) {
                throw new IOException("the cluster did not form within " + START_SECONDS + " s: port " + server.port()
                        + " answers " + command + " without " + lines + " lines of \"" + text + "\"");
            }
            Thread.sleep(20);
        }
    }

    /** The reply to a command whose words are separated by spaces, and which answers with a status or a text. */
    private String ask(LocalRedis server, String command) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(START_SECONDS * 1000);
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            if (!password.isEmpty()) {
                exchange(socket, in, "AUTH", password);
            }
            return exchange(socket, in, command.split(" ", -1));
        }
    }

    private static String exchange(Socket socket, BufferedReader in, String... words) throws IOException {
        StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words) {
            request.append("$" + word.getBytes(UTF_8).length + "\r\n" + word + "\r\n");
        }
        socket.getOutputStream().write(request.toString().getBytes(UTF_8));
        String first = in.readLine();
        if (first == null || first.startsWith("-")) {
            throw new IOException("port " + socket.getPort() + " answers " + words[0] + " with " + first);
        }
        StringBuilder text = new StringBuilder();
        for (int left = first.startsWith("$") ? Integer.parseInt(first.substring(1)) : 0; left > 0; left--) {
            text.append((char) in.read());
        }
        return text.toString();
    }

    /**
     * The servers that began as primaries.
     *
     * @return them, in the order of their slots
     */
    public List<LocalRedis> primaries() {
        return List.copyOf(servers).subList(0, primaries);
    }

    /**
     * The servers that began as replicas.
     *
     * @return those of the first primary, then those of the second, and so on
     */
    public List<LocalRedis> replicas() {
        return List.copyOf(servers).subList(primaries, primaries * (1 + replicasEach));
    }

    /**
     * Starts an empty server with the options of the others, which has met no node. It is closed with the cluster.
     *
     * @return the running server
     * @throws IOException when it does not start
     * @throws InterruptedException when the calling thread is interrupted
     */
    public LocalRedis spare() throws IOException, InterruptedException {
        LocalRedis server = LocalRedis.start(binary, options.toArray(String[]::new));
        servers.add(server);
        return server;
    }

    /**
     * The name of this cluster as a topology, without a login.
     *
     * @return {@code cluster://} and the addresses of {@link #primaries()}
     */
    public String name() {
        return primaries().stream()
                .map(server -> LocalRedis.HOST + ":" + server.port())
                .collect(Collectors.joining(",", "cluster://", ""));
    }

    /** Kills all servers, and waits until they are gone. Does nothing the second time. */
    @Override
    public void close() {
        servers.forEach(LocalRedis::close);
    }
}
