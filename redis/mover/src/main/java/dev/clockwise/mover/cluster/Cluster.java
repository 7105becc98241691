package dev.clockwise.mover.cluster;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.cluster.ClusterAddress;
import dev.clockwise.router.cluster.ClusterIdentity;
import dev.clockwise.router.cluster.ClusterMember;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.router.cluster.EndpointType;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Connections to the nodes of one Redis Cluster. Its methods wait, and throw {@link MoveException}. Not thread-safe. */
public final class Cluster {
    /** A node that is slower is asked again later, so that its failover is noticed meanwhile. */
    static final int REPLY_SECONDS = 3;

    /** The reply timeout for the transfer of a large key. */
    static final int MAX_REPLY_SECONDS = 60;

    private static final Pattern DENIED = Pattern.compile("NOPERM|[Uu]nknown (sub)?command");

    /** A second try does not help against these. */
    private static final Pattern LASTING = Pattern.compile(
            DENIED.pattern() + "|NOAUTH|WRONGPASS|OOM|support disabled|payload version|Bad data format");

    private final ClusterAddress address;
    private final MoverClock clock;
    private final Nodes nodes;
    private final Map<String, AsyncNodeClient> lines = new HashMap<>();
    private List<ClusterMember> members = List.of();
    private List<String> formerMembers = List.of();
    private String clientName = "";
    private EndpointType endpointType = EndpointType.IP;

    private Cluster(ClusterAddress address, UnaryOperator<NodeOptions> options, MoverClock clock) {
        this.address = address;
        this.clock = clock;
        nodes = Nodes.unfenced(
                given -> address.secured(options.apply(given.withReplyTimeout(Duration.ofSeconds(MAX_REPLY_SECONDS)))));
    }

    /**
     * Works with the cluster at {@code cluster://…}, and then closes the connections.
     *
     * @throws IllegalArgumentException if the nodes do not let the work begin. A mover that runs reports in its result instead
     */
    public static <T> T visit(String name, UnaryOperator<NodeOptions> options, Function<Cluster, T> work) {
        return visit(name, options, MoverClock.SYSTEM, work);
    }

    static <T> T visit(String name, UnaryOperator<NodeOptions> options, MoverClock clock, Function<Cluster, T> work) {
        Cluster cluster = new Cluster(ClusterAddress.parse(name), options, clock);
        try {
            return work.apply(cluster);
        } catch (MoveException e) {
            throw new IllegalArgumentException(e.getMessage() + "; nothing was changed", e);
        } finally {
            cluster.nodes.close();
        }
    }

    /** These servers are asked if no server in the cluster's name is a member. A move may have removed those. */
    public void alsoAsk(Collection<String> servers) {
        formerMembers = List.copyOf(servers);
    }

    MoverClock clock() {
        return clock;
    }

    ClusterAddress address() {
        return address;
    }

    /** Returns the address at which other nodes reach a member. Only a node that has met no other has no IP address. */
    String peerHost(ClusterMember member) {
        return member.ip().isEmpty()
                ? NodeAddress.of(address.node(member.server())).host()
                : member.ip();
    }

    /** Asks all members for their views, and the named servers too. Those need not be members. */
    ClusterSnapshot read(Collection<String> named) {
        Map<String, ClusterView> answers = new HashMap<>();
        Map<String, String> silent = new TreeMap<>();
        if (members.isEmpty()) {
            members = firstView(silent).members();
        }
        askViews(named, answers, silent);
        // The second round reaches the members that only the first one has told of.
        for (int round = 0; round < 2; round++) {
            askViews(
                    members.stream()
                            .filter(Cluster::isWorthAsking)
                            .map(ClusterMember::server)
                            .toList(),
                    answers,
                    silent);
            members = members.stream()
                    .flatMap(member -> Stream.ofNullable(answers.get(member.server()))
                            .filter(view -> view.self().id().equals(member.id())))
                    .filter(view -> view.self().slotCount() > 0)
                    .max(Comparator.comparingLong(ClusterView::epoch))
                    .map(ClusterView::members)
                    .orElse(members);
        }
        return new ClusterSnapshot(members, answers, silent);
    }

    /** Like {@link #read}, but it gives the nodes two seconds to answer and to agree. */
    public ClusterSnapshot readSettled(Collection<String> named) {
        long start = clock.nanoTime();
        ClusterSnapshot now = read(named);
        while (!(now.problems().isEmpty() && now.disagreeing().isEmpty())
                && clock.nanoTime() - start < TimeUnit.SECONDS.toNanos(2)) {
            clock.sleep(Duration.ofMillis(100));
            now = read(named);
        }
        return now;
    }

    private static boolean isWorthAsking(ClusterMember member) {
        return (member.isPrimary() || member.isReplica())
                && member.hasAddress()
                && !(member.hasFailed() && member.slots().isEmpty());
    }

    /** Chooses the cluster and its endpoint type as a router does. */
    private ClusterView firstView(Map<String, String> silent) {
        for (List<String> servers : List.of(address.seeds(), formerMembers)) {
            Map<String, ClusterView> views = new LinkedHashMap<>();
            askViews(servers, views, silent);
            views.values().removeIf(view -> view.owners().isEmpty());
            if (!views.isEmpty()) {
                String server = ClusterIdentity.elect(address, views);
                endpointType =
                        EndpointType.of(attempt(server, words("CLUSTER SLOTS")), NodeAddress.of(address.node(server)));
                return address.parseView(server, ask(server, "CLUSTER NODES").toString(), endpointType);
            }
        }
        throw new MoveException(address + " cannot be read: "
                + Wording.list(
                        address.seeds().stream()
                                .map(seed ->
                                        silent.getOrDefault(seed, seed + " knows no node with slots: name a member"))
                                .toList(),
                        3));
    }

    private void askViews(Collection<String> servers, Map<String, ClusterView> answers, Map<String, String> silent) {
        Map<String, CompletableFuture<Value>> replies = new LinkedHashMap<>();
        servers.stream()
                .filter(server -> !answers.containsKey(server) && !silent.containsKey(server))
                .distinct()
                .forEach(server -> replies.put(server, client(server).send(words("CLUSTER NODES"))));
        replies.forEach((server, reply) -> {
            try {
                String text = checked(server, "CLUSTER NODES", await(server, reply, REPLY_SECONDS))
                        .toString();
                answers.put(server, address.parseView(server, text, endpointType));
            } catch (MoveException | IllegalArgumentException e) {
                silent.put(server, String.valueOf(e.getMessage()));
            }
        });
    }

    /** Gives this name to all connections, from their next command on. */
    void name(String name) {
        clientName = name;
        lines.values().forEach(AsyncNodeClient::close);
        lines.clear();
    }

    /** Encodes a command whose words are separated by spaces. */
    static byte[][] words(String command) {
        return Words.command(List.of(command.split(" ", -1)));
    }

    /** The reply to a command. An error reply is thrown. */
    Value ask(String server, String command) {
        return askAll(server, List.of(command)).get(0);
    }

    /** The same for several commands in one pipeline. */
    List<Value> askAll(String server, List<String> commands) {
        List<Value> replies =
                tryAll(server, commands.stream().map(Cluster::words).toList());
        return IntStream.range(0, replies.size())
                .mapToObj(i -> checked(server, commands.get(i), replies.get(i)))
                .toList();
    }

    /** The reply to a command, which may be an error. */
    Value attempt(String server, byte[][] command) {
        return attempt(server, command, REPLY_SECONDS);
    }

    Value attempt(String server, byte[][] command, int replySeconds) {
        return await(server, client(server).send(command), replySeconds);
    }

    /** The same for several commands in one pipeline. */
    List<Value> tryAll(String server, List<byte[][]> commands) {
        return client(server).sendAll(commands).stream()
                .map(reply -> await(server, reply, REPLY_SECONDS))
                .toList();
    }

    /** Throws a reply that is an error. A server that lacks a command repeats its arguments, so that part is cut off. */
    static Value checked(String server, String command, Value reply) {
        if (reply instanceof Value.Error error) {
            throw failure(server + " refuses " + command, error.text().replaceFirst(", with args beginning.*", ""));
        }
        return reply;
    }

    static MoveException failure(String what, String error) {
        String line = what + " (" + error.strip() + ")";
        return LASTING.matcher(error).find() ? new MoveException(line) : MoveException.retryable(line);
    }

    /** The fields of a reply such as that of {@code INFO}. */
    InfoReply info(String server, String command) {
        return InfoReply.parse(ask(server, command).toString());
    }

    /** Sends commands to a server with a database selected, and then selects database 0 again. */
    <T> T inDatabase(String server, int database, Supplier<T> commands) {
        if (database == 0) {
            return commands.get();
        }
        ask(server, "SELECT " + database);
        try {
            return commands.get();
        } finally {
            if (lines.containsKey(server)) {
                ask(server, "SELECT 0");
            }
        }
    }

    /** Sends a command, and returns whether the server forbids or lacks it. A denied key does not count. */
    boolean denies(String server, String command) {
        Value reply = attempt(server, words(command));
        return isDenied(reply) && !reply.toString().contains("to access");
    }

    static boolean isDenied(Value reply) {
        return reply instanceof Value.Error error
                && DENIED.matcher(error.text()).find();
    }

    /** Returns a setting, or empty if the server lacks it or forbids {@code CONFIG GET}. */
    Optional<String> setting(String server, String name) {
        return Optional.ofNullable(
                        map(attempt(server, words("CONFIG GET " + name))).get(name))
                .map(Value::toString);
    }

    /** Whether a server stops when any slot has no owner. It is false if the server does not tell. */
    public boolean requiresFullCoverage(String server) {
        return setting(server, "cluster-require-full-coverage").equals(Optional.of("yes"));
    }

    /** The elements of an array; none for any other reply. */
    static List<Value> list(Value reply) {
        return reply instanceof Value.Values many ? many.values() : List.of();
    }

    /** An array of names and values by turns. */
    static Map<String, Value> map(Value reply) {
        return Words.mapOf(list(reply));
    }

    private AsyncNodeClient client(String server) {
        AsyncNodeClient line = lines.get(server);
        if (line == null) {
            line = nodes.line(address.node(server));
            lines.put(server, line);
            if (!clientName.isEmpty()) {
                CompletableFuture<?> unused = line.ask("CLIENT", "SETNAME", clientName);
            }
        }
        return line;
    }

    private Value await(String server, CompletableFuture<Value> reply, int seconds) {
        try {
            return BlockingNodeClient.await(
                    reply, TimeUnit.SECONDS.toNanos(seconds), () -> server + " does not answer");
        } catch (MoveException e) {
            if (e.getCause() instanceof InterruptedException) {
                throw e;
            }
            Optional.ofNullable(lines.remove(server)).ifPresent(AsyncNodeClient::close);
            throw MoveException.retryable(String.valueOf(e.getMessage()));
        }
    }
}
