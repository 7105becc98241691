package dev.clockwise.inspect;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.RunningRouter;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.node.BackgroundTasks;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.resp.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows at each node what a router serves there, so that an audit deletes nothing by another topology. It costs one
 * idle connection to each node. It also reads the presence records of other routers, and logs {@link Disagreements}.
 * Its state lives in one event loop.
 */
public final class RouterPresence implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RouterPresence.class);

    /** CLIENT LIST is slow at a node with many clients, so only one node is asked in so many seconds. */
    private static final int LOOK_SECONDS = 10;

    /** The store is asked for the rights of this router so often. While it has not allowed writes, with each look. */
    private static final int RIGHTS_SECONDS = 60;

    private static final int AFTER_HOLD_MILLIS = 20;

    private final Disagreements disagreements;
    private long seconds;
    private boolean holds;
    private @Nullable Boolean writesStore;
    private final RunningRouter router;
    private final long standInMillis;
    private final Map<Node, Shown> shown = new HashMap<>();

    /** The latest topology. The router may not serve it yet. */
    private Revision latest;

    private volatile @Nullable Future<?> timer;

    private record Shown(AsyncNodeClient line, String name) {}

    /** Nothing is shown before {@link #start}. */
    public RouterPresence(Fleet fleet, Duration standInLife) {
        this(fleet, standInLife, LOG::warn);
    }

    RouterPresence(Fleet fleet, Duration standInLife, Consumer<String> log) {
        router = new RunningRouter(fleet);
        disagreements = new Disagreements(router.name(), log);
        standInMillis = router.reroutes() ? standInLife.toMillis() : 0;
        latest = router.revision();
    }

    /** Begins to show them. Each second, presence records are replaced whose connections broke. Call it once. */
    public void start() {
        start(Duration.ofSeconds(1));
    }

    /** The same with seconds of another length, so that a test need not wait. */
    void start(Duration second) {
        router.watch((next, placement) -> coming(next), this::changed);
        router.loop().execute(this::tick);
        timer = BackgroundTasks.repeat(router.loop(), second, this::tick);
    }

    private CompletableFuture<?> coming(Revision next) {
        latest = next;
        return show().orTimeout(1, TimeUnit.SECONDS);
    }

    /** Commands that wait for a move come first. During a hold the next tick is early enough. */
    private void changed() {
        long delay = holds ? AFTER_HOLD_MILLIS : 0;
        holds = router.revision().deadline().isPresent();
        if (!holds) {
            Future<?> unused = router.loop().schedule(this::refresh, delay, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        refresh();
        if (seconds % LOOK_SECONDS == 0 && !shown.isEmpty()) {
            Map.Entry<Node, Shown> next =
                    List.copyOf(shown.entrySet()).get(Math.floorMod(seconds / LOOK_SECONDS, shown.size()));
            CompletableFuture<?> unused = next.getValue()
                    .line()
                    .clients()
                    .thenAccept(clients -> disagreements.look(next.getKey(), Presence.in(clients), seconds));
        }
        if (seconds % (Objects.equals(writesStore, true) ? RIGHTS_SECONDS : LOOK_SECONDS) == 0 && !holds) {
            CompletionStage<?> unused = router.mayPublish()
                    .thenAcceptAsync(
                            allowed -> {
                                writesStore = allowed;
                                refresh();
                            },
                            router.loop());
        }
        seconds++;
    }

    private void refresh() {
        CompletableFuture<?> unused = show(); // a presence record that is missing only keeps an audit from removing
    }

    private CompletableFuture<?> show() {
        Revision served = router.revision();
        Topology now = served.topology();
        boolean changing = latest.version() > served.version();
        Set<Node> wanted = Stream.concat(
                        now.nodes().stream(), changing ? latest.topology().nodes().stream() : Stream.empty())
                .filter(Node::isActive)
                .collect(Collectors.toSet());
        Map.copyOf(shown).forEach((node, plate) -> {
            if (!wanted.contains(node) || plate.line().isBroken()) {
                plate.line().close();
                shown.remove(node);
            }
        });
        String addresses = Presence.addresses(now);
        Set<String> down = router.down();
        List<CompletableFuture<Value>> replies = new ArrayList<>();
        for (Node node : wanted) {
            String serves = changing ? Presence.CHANGING : Presence.role(now, node);
            String name = new Presence(
                            router.name(),
                            serves,
                            served.version(),
                            standInMillis,
                            addresses,
                            writesStore,
                            !router.reroutes())
                    .name();
            Shown old = shown.get(node);
            if (old == null ? !down.contains(node.id()) : !old.name().equals(name)) {
                AsyncNodeClient line = old == null ? router.nodes().line(node) : old.line();
                shown.put(node, new Shown(line, name));
                replies.add(line.ask("CLIENT", "SETNAME", name));
            }
        }
        return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new));
    }

    /** Call it before the fleet closes, which ends the connections. */
    @Override
    public void close() {
        Future<?> running = timer;
        if (running != null) {
            running.cancel(false);
        }
    }
}
