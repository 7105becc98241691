package dev.clockwise.cli.up;

import dev.clockwise.Topology;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.resp.Value;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * {@code up --traffic}: a client of the router that reads and writes 1,000 keys in rounds. It knows what each key must hold.
 * It prints its totals after a round with news, and else after every tenth.
 */
final class Traffic implements AutoCloseable {

    private static final int KEYS = 1000;
    private static final int QUIET_ROUNDS = 10;
    private static final long PAUSE_NANOS = 200_000;

    /** Effectively unlimited: the router applies its own timeouts, and answers with an error. */
    static final Duration TIMEOUT = Duration.ofDays(1);

    private final Terminal terminal;
    private final Supplier<Revision> served;
    private final BlockingNodeClient client;
    private volatile boolean closed;

    /** The last round whose write was acknowledged, for each key; 0 for none. */
    private final long[] written = new long[KEYS];

    private long reads;
    private long misses;
    private long old;
    private long errors;

    /** Begins at once. From then on nobody else may write to standard output. */
    Traffic(InetSocketAddress router, Supplier<Revision> served, Terminal terminal) {
        this.terminal = terminal;
        this.served = served;
        client = BlockingNodeClient.open(router, TIMEOUT);
        new Thread(this::run, "clockwise-traffic").start();
    }

    private void run() {
        try {
            round(1);
            Topology reported = null;
            String reportedSync = "";
            for (long round = 2; ; round++) {
                Topology topology = served.get().topology();
                long faults = misses + old + errors;
                round(round);
                Revision now = served.get();
                String sync = sync(now);
                boolean news = reported == null
                        || !topology.equals(reported)
                        || !sync.equals(reportedSync)
                        || misses + old + errors > faults;
                if (topology.equals(now.topology()) && (news || round % QUIET_ROUNDS == 0)) {
                    report(topology, sync);
                    reported = topology;
                    reportedSync = sync;
                }
            }
        } catch (MoveException e) {
            if (!closed) {
                terminal.warn("the traffic has ended: " + e.getMessage());
            }
        }
    }

    private void round(long round) {
        for (int key = 0; key < KEYS; key++) {
            if (written[key] > 0) {
                read(key);
            }
            if (client.send("SET", name(key), round, "EX", 86_400) instanceof Value.Text) {
                written[key] = round;
            } else {
                errors++;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void read(int key) {
        reads++;
        Value reply = client.send("GET", name(key));
        if (reply instanceof Value.Nothing) {
            misses++;
        } else if (reply instanceof Value.Error) {
            errors++;
        } else {
            String value = reply.toString();
            // A newer value is right too: a write that got an error may have been done.
            old += value.matches("[0-9]{1,18}") && Long.parseLong(value) >= written[key] ? 0 : 1;
        }
    }

    private static String name(int key) {
        return "clockwise-traffic:" + key;
    }

    /** How many nodes are in sync; empty without replication. */
    private static String sync(Revision revision) {
        return revision.replication()
                .map(section ->
                        " (" + (section.members().size() - section.notInSync().size()) + " in sync)")
                .orElse("");
    }

    private void report(Topology topology, String sync) {
        String missed = Wording.plural(misses, "miss", "misses");
        terminal.printEvenUnread(() -> terminal.line(
                "traffic on " + Wording.plural(topology.nodes().size(), "node") + sync + ", epoch " + topology.epoch()
                        + ": " + Wording.plural(reads, "read") + " so far, ",
                misses == 0 ? Styled.bold(missed) : Styled.boldWarning(missed),
                ", " + Wording.plural(old, "old value") + ", " + Wording.plural(errors, "error")));
    }

    @Override
    public void close() {
        closed = true;
        client.close();
    }
}
