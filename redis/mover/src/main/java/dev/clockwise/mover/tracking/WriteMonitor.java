package dev.clockwise.mover.tracking;

import static dev.clockwise.mover.server.AsyncLoops.done;
import static dev.clockwise.mover.server.AsyncLoops.repeatWhile;
import static dev.clockwise.wire.internal.reply.RespConversions.listOf;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.key.Key;
import dev.clockwise.mover.traffic.SuspendGuard;
import dev.clockwise.wire.internal.reply.InfoReply;
import dev.clockwise.wire.internal.reply.MonitorLine;
import dev.clockwise.wire.resp.Value;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports the write commands that a server executes, including those in scripts and transactions, using MONITOR. If it
 * may have missed one, it closes and reports the reason; its futures do not fail. Confined to the event loop.
 */
public final class WriteMonitor {
    private static final long HEARTBEAT_NANOS = 500_000_000;

    /**
     * Limits both the rate and the backlog of client traffic, because the reply to a heartbeat queues behind the backlog.
     * At this rate, Redis 7.0 spends about half of its time formatting the output.
     */
    private static final long MAX_BYTES_PER_HEARTBEAT = 4 << 20;

    /** The modules that ship with Redis or Valkey. They change no members of the core types. */
    private static final Set<String> BUNDLED_MODULES =
            Set.of("search", "ReJSON", "json", "bf", "timeseries", "vectorset", "lua");

    private final AsyncNodeClient client;
    private final BiConsumer<String, List<Key>> onWrite;
    private final Consumer<String> onFailure;
    private final Set<String> nonWriteCommands = new HashSet<>();

    /** The value that the server's call counter of each write command has if no call was missed. */
    private final Map<String, Long> expectedCalls = new HashMap<>();

    private String copierAddress = "";
    private String callerAddress = "";
    private long bytesSinceHeartbeat;
    private boolean closed;

    /** Null until MONITOR is started. */
    private @Nullable SuspendGuard suspendGuard;

    /** Connects without starting MONITOR. {@code onWrite} receives a command's lower-case name and its arguments. */
    WriteMonitor(
            NodeClientFactory clientFactory,
            Node node,
            BiConsumer<String, List<Key>> onWrite,
            Consumer<String> onFailure) {
        this.onWrite = onWrite;
        this.onFailure = onFailure;
        this.client =
                clientFactory.newTrackingClient(node, this::onPush, () -> fail("the MONITOR connection was lost"));
        CompletableFuture<?> unused = repeatWhile(
                () -> !closed,
                () -> reportFailure(client.execute("PING")).thenCompose(pong -> {
                    bytesSinceHeartbeat = 0;
                    return clientFactory.delay(HEARTBEAT_NANOS);
                }));
    }

    /** Starts MONITOR unless it is running. */
    CompletableFuture<Void> start() {
        if (suspendGuard != null || closed) {
            return done();
        }
        suspendGuard = SuspendGuard.open();
        // OPTIN tracks no keys. It makes the routers' TrackingGuard close this connection if the mover stalls.
        return reportFailure(client.execute("CLIENT", "TRACKING", "ON", "OPTIN")
                .thenCompose(ok -> client.execute("INFO", "modules"))
                .thenAccept(modules -> requireKnownModules(modules.toString()))
                .thenCompose(ok -> client.execute("COMMAND"))
                .thenAccept(commands -> listOf(commands).forEach(command -> classify(listOf(command))))
                .thenCompose(ignored -> client.execute("MONITOR"))
                .thenCompose(ok -> client.info("commandstats"))
                .thenAccept(stats -> expectedCalls.replaceAll((name, unused) -> calls(stats, name))));
    }

    /** Throws if the INFO reply lists a module that could change a member without running a command. */
    public static void requireKnownModules(String info) {
        for (String module : InfoReply.moduleNames(info)) {
            if (!BUNDLED_MODULES.contains(module)) {
                throw new MoveException("MONITOR cannot show the writes of the module " + module);
            }
        }
    }

    /** Classifies a COMMAND entry. Blocking and module commands are not counted, as a server may count them late. */
    private void classify(List<Value> command) {
        String name = command.get(0).toString().toLowerCase(Locale.ROOT);
        if (!command.get(2).toString().contains("write")) {
            nonWriteCommands.add(name);
        } else if (!command.get(6).toString().contains("@blocking") && !name.contains(".")) {
            expectedCalls.put(name, 0L);
        }
    }

    /**
     * Completes when all earlier writes have been reported, or the monitor has failed. The reply to INFO follows their
     * lines, and its counters reveal omissions: Redis 7.2 omits the commands that CLIENT PAUSE has postponed.
     */
    CompletableFuture<Void> sync() {
        return reportFailure(client.info("commandstats")
                .thenAccept(stats -> expectedCalls.forEach((name, expected) -> {
                    if (calls(stats, name) != expected) {
                        fail("the output of MONITOR does not match the server's call counters");
                    }
                })));
    }

    private static long calls(InfoReply stats, String command) {
        String line = stats.fields().get("cmdstat_" + command);
        return line == null ? 0 : Long.parseLong(line, line.indexOf('=') + 1, line.indexOf(','), 10);
    }

    private void onPush(Value message) {
        if (closed || !(message instanceof Value.Text text)) {
            return;
        }
        MonitorLine line = MonitorLine.parse(text.bytes());
        if (line == null) {
            fail("the output of MONITOR has an unknown format");
            return;
        }
        try {
            String name = line.command();
            bytesSinceHeartbeat += isFromCopier(line) ? 0 : text.bytes().length;
            if (bytesSinceHeartbeat > MAX_BYTES_PER_HEARTBEAT) {
                fail("its server has too much traffic for MONITOR");
            } else if (!nonWriteCommands.contains(name)) {
                expectedCalls.computeIfPresent(name, (unused, calls) -> calls + 1);
                onWrite.accept(name, line.arguments().stream().map(Key::new).toList());
            }
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            fail("the output of MONITOR has an unknown format");
        }
    }

    /** Recognizes the copier's reads, which are already throttled. A script's commands follow the line of its caller. */
    private boolean isFromCopier(MonitorLine line) {
        String address = line.client();
        callerAddress = address.equals("lua") ? callerAddress : address;
        copierAddress = line.runsScript("-- clockwise:read") ? address : copierAddress; // the script of KeySnapshot
        return callerAddress.equals(copierAddress);
    }

    private CompletableFuture<Void> reportFailure(CompletableFuture<?> step) {
        return step.handle((result, error) -> {
            if (error != null) {
                fail(String.valueOf(
                        Objects.requireNonNullElse(error.getCause(), error).getMessage()));
            }
            return null;
        });
    }

    private void fail(String reason) {
        if (!closed) {
            close();
            onFailure.accept(reason);
        }
    }

    void close() {
        closed = true;
        client.close();
        if (suspendGuard != null) {
            suspendGuard.close();
        }
    }
}
