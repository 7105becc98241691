package dev.clockwise.cli.up;

import dev.clockwise.Topology;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.resp.Value;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * The demo client for {@code up --traffic}. Repeatedly reads and writes 1,000 keys through the router and verifies the
 * values. Prints totals every ten rounds, and after any round with a failure or topology change.
 */
final class DemoTraffic implements AutoCloseable {

    private static final int KEY_COUNT = 1000;
    private static final int REPORT_INTERVAL_ROUNDS = 10;
    private static final long SLEEP_NANOS = 200_000;

    /** The client timeout, which is effectively unlimited because the router enforces its own timeouts. */
    static final Duration TIMEOUT = Duration.ofDays(1);

    private final Terminal terminal;
    private final Supplier<RoutingTable> currentTable;
    private final BlockingNodeClient client;
    private volatile boolean closed;

    /** For each key, the last round whose write was acknowledged, or 0 if none was. */
    private final long[] lastAcknowledgedRound = new long[KEY_COUNT];

    private long reads;
    private long misses;
    private long staleReads;
    private long errors;

    /** Starts the traffic on a background thread. No other thread may write to standard output afterward. */
    DemoTraffic(InetSocketAddress router, Supplier<RoutingTable> currentTable, Terminal terminal) {
        this.terminal = terminal;
        this.currentTable = currentTable;
        client = BlockingNodeClient.open(router, TIMEOUT);
        new Thread(this::run, "clockwise-traffic").start();
    }

    private void run() {
        try {
            runRound(1);
            Topology reportedTopology = null;
            String reportedHealth = "";
            for (long round = 2; ; round++) {
                Topology topology = currentTable.get().revision().topology();
                long failuresBefore = misses + staleReads + errors;
                runRound(round);
                RoutingTable table = currentTable.get();
                Revision current = table.revision();
                String health = describeHealth(table);
                boolean changed = reportedTopology == null
                        || !topology.equals(reportedTopology)
                        || !health.equals(reportedHealth)
                        || misses + staleReads + errors > failuresBefore;
                if (topology.equals(current.topology()) && (changed || round % REPORT_INTERVAL_ROUNDS == 0)) {
                    report(topology, health);
                    reportedTopology = topology;
                    reportedHealth = health;
                }
            }
        } catch (MoveException e) {
            if (!closed) {
                terminal.warn("the demo traffic stopped: " + e.getMessage());
            }
        }
    }

    private void runRound(long round) {
        for (int key = 0; key < KEY_COUNT; key++) {
            if (lastAcknowledgedRound[key] > 0) {
                read(key);
            }
            if (client.send("SET", keyName(key), round, "EX", 86_400) instanceof Value.Text) {
                lastAcknowledgedRound[key] = round;
            } else {
                errors++;
            }
            LockSupport.parkNanos(SLEEP_NANOS);
        }
    }

    private void read(int key) {
        reads++;
        Value reply = client.send("GET", keyName(key));
        if (reply instanceof Value.Nothing) {
            misses++;
        } else if (reply instanceof Value.Error) {
            errors++;
        } else {
            String value = reply.toString();
            // A newer value is also valid, because a write that returned an error may still have been applied.
            staleReads += value.matches("[0-9]{1,18}") && Long.parseLong(value) >= lastAcknowledgedRound[key] ? 0 : 1;
        }
    }

    private static String keyName(int key) {
        return "clockwise-traffic:" + key;
    }

    /** Describes how many nodes are rerouted or in sync, or returns an empty string if neither applies. */
    private static String describeHealth(RoutingTable table) {
        Revision revision = table.revision();
        if (table.isRerouting()) {
            return " ("
                    + table.active().stream()
                            .filter(node -> table.isOut(node) || table.isReturning(node))
                            .count() + " down)";
        }
        return revision.replication()
                .map(replication -> " ("
                        + (replication.members().size()
                                - replication.notInSync().size()) + " in sync)")
                .orElse("");
    }

    private void report(Topology topology, String health) {
        String missesText = Formatting.plural(misses, "miss", "misses");
        terminal.printIgnoringBrokenPipe(() -> terminal.println(
                "traffic on " + Formatting.plural(topology.nodes().size(), "node") + health + ", epoch "
                        + topology.epoch() + ": " + Formatting.plural(reads, "read") + " so far, ",
                misses == 0 ? Styled.bold(missesText) : Styled.boldWarning(missesText),
                ", " + Formatting.plural(staleReads, "stale value") + ", " + Formatting.plural(errors, "error")));
    }

    @Override
    public void close() {
        closed = true;
        client.close();
    }
}
