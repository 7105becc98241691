package dev.clockwise.router.sentinel;

import dev.clockwise.Node;
import dev.clockwise.router.node.Dialer;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.PrimaryTracker;
import dev.clockwise.router.node.PushListener;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The connection to one Sentinel. It carries that Sentinel's events, and questions about one primary. Used in one event loop. */
final class SentinelLink implements PushListener {

    private final NodeAddress address;
    private final String name;
    private final Dialer dialer;
    private final BiConsumer<String, String> events;
    private @Nullable NodeConnection connection;
    private int sentinels;
    private CompletableFuture<SentinelAnswer> asked =
            CompletableFuture.failedFuture(new IllegalStateException("not asked yet"));

    /** {@code events} gets the channel and the text of each event. */
    SentinelLink(NodeAddress address, String name, Dialer dialer, BiConsumer<String, String> events) {
        this.address = address;
        this.name = name;
        this.dialer = dialer;
        this.events = events;
    }

    /** Asks, unless the last question is still open. */
    CompletableFuture<SentinelAnswer> ask() {
        if (asked.isDone()) {
            NodeConnection open = open();
            // The leader of a failover has the new epoch early. Until the end, only the second reply has the new
            // address.
            CompletableFuture<Value> master = NodeClient.over(open).ask("SENTINEL", "MASTER", name);
            CompletableFuture<Value> server = NodeClient.over(open).ask("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name);
            CompletableFuture<Value> replicas = NodeClient.over(open)
                    .ask("SENTINEL", "REPLICAS", name)
                    .exceptionally(forbidden -> new Value.Nothing());
            asked = CompletableFuture.allOf(master, server, replicas)
                    .thenApply(done -> answer(master.join(), server.join(), replicas.join()));
        }
        return asked;
    }

    /** How many Sentinels watch the primary, by the last answer. */
    int sentinels() {
        return sentinels;
    }

    private NodeConnection open() {
        NodeConnection open = connection;
        if (open == null || open.isClosed()) {
            String login = NodeAddress.text(
                    address.toString(),
                    address.tls(),
                    Objects.requireNonNullElse(address.user(), ""),
                    Objects.requireNonNullElse(address.password(), ""));
            NodeConnection fresh = NodeConnection.exclusive(
                    Node.of("Sentinel").withAddress(login), RedisProtocol.RESP3, dialer, any -> 0, id -> {});
            fresh.listen(this);
            CompletableFuture<?> unused = NodeClient.over(fresh)
                    .ask("PSUBSCRIBE", "*")
                    .exceptionally(problem -> {
                        NodeClient.Failed failed = NodeClient.Failed.of(problem);
                        if (failed.wasAnswered()) {
                            events.accept(SentinelGroup.DEAF, address + " (" + Failure.shown(failed.error()) + ")");
                        }
                        return new Value.Nothing();
                    });
            connection = fresh;
            return fresh;
        }
        return open;
    }

    private SentinelAnswer answer(Value master, Value server, Value replicas) {
        List<String> at = words(server);
        PrimaryTracker.Server primary = new PrimaryTracker.Server(at.get(0), Integer.parseInt(at.get(1)));
        sentinels = 1 + Integer.parseInt(field(master, "num-other-sentinels"));
        Set<String> groupServers = new HashSet<>();
        if (replicas instanceof Value.Values listed) {
            groupServers.add(addressOf(master));
            listed.values().forEach(replica -> groupServers.add(addressOf(replica)));
        }
        String runId = addressOf(master).equals(primary.toString()) ? field(master, "runid") : "";
        return new SentinelAnswer(
                address.toString(), primary, runId, Long.parseLong(field(master, "config-epoch")), groupServers);
    }

    private static String addressOf(Value server) {
        return field(server, "ip") + ":" + field(server, "port");
    }

    private static String field(Value server, String name) {
        List<String> fields = words(server);
        return fields.get(fields.lastIndexOf(name) + 1);
    }

    private static List<String> words(Value reply) {
        return ((Value.Values) reply).values().stream().map(Object::toString).toList();
    }

    /** Whether a Sentinel was reached, and has refused. */
    static boolean isRefusal(Throwable problem) {
        NodeClient.Failed failed = NodeClient.Failed.of(problem);
        return failed.wasAnswered() || isLogin(failed.error());
    }

    private static boolean isLogin(String error) {
        return error.contains("NOAUTH") || error.contains("WRONGPASS");
    }

    /** Why it gave no answer, with the remedy. */
    String why(Throwable problem) {
        String error = NodeClient.Failed.of(problem).error();
        if (isLogin(error)) {
            return address + " refuses the login: add ?sentinel-password=PASSWORD to the address, or correct it";
        }
        if (error.contains("No such master")) {
            return address + " watches no primary named " + name + ": see SENTINEL MASTERS";
        }
        if (error.startsWith("ERR unknown command")) {
            return address + " is no Sentinel";
        }
        int cause = error.indexOf('(');
        return address + ": "
                + (cause < 0 ? error : error.substring(cause + 1, Math.max(cause + 1, error.lastIndexOf(')'))));
    }

    @Override
    public boolean pushed(ByteBuf message) {
        List<String> words = words(ValueParser.parse(message));
        if (words.get(0).equals("psubscribe")) {
            return true;
        }
        message.release();
        if (words.get(0).equals("pmessage")) {
            events.accept(words.get(2), words.get(3));
        }
        return false;
    }

    @Override
    public void over(String why) {
        // The next question connects again.
    }

    void close() {
        if (connection != null) {
            connection.abort();
        }
    }
}
