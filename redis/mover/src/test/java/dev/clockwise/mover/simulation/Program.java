package dev.clockwise.mover.simulation;

import dev.clockwise.mover.move.Step;
import dev.clockwise.router.node.Environment;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.reply.ClientName;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The process of a router or a mover. It can be stalled and killed. */
final class Program implements Environment {
    final List<Wire> wires = new ArrayList<>();
    final ModelStore.View source;
    final Gate end = new Gate();

    /** What a mover does now. It is null for a router. */
    @Nullable
    Step step;

    /** Servers accept its new connections only when this is open. */
    Gate accepting = Gate.opened();

    /** Its connects to these servers fail until their gates open. */
    final Map<ModelServer, Gate> refused = new HashMap<>();

    /** What it sends to these servers on new connections waits until their gates open. */
    final Map<ModelServer, Gate> unheard = new HashMap<>();

    private final Cast cast;
    private final World world;
    private final String name;
    private final List<EventLoop> loops;
    private final long clockAheadMillis;
    private Gate awake = Gate.opened();

    Program(Cast cast, String name, int loopCount, Revision known) {
        this.cast = cast;
        this.world = cast.world;
        this.name = name;
        this.loops = Stream.<EventLoop>generate(() -> new Loop(world, this))
                .limit(loopCount)
                .toList();
        this.clockAheadMillis = world.below(500);
        this.source = cast.store.new View(this, known);
    }

    boolean isMover() {
        return step != null;
    }

    /** Runs work as an event of its own, if and when this program runs. */
    void after(long nanos, Runnable work) {
        world.after(nanos, () -> {
            if (!awake.isOpen()) {
                awake.then(() -> after(0, work));
            } else if (!end.isOpen()) {
                work.run();
            }
        });
    }

    /** Lets its thread wait. */
    void await(CompletableFuture<?> done) {
        world.await(wake -> {
            CompletableFuture<?> unused = done.whenComplete((result, problem) -> after(World.MICROS, wake));
        });
    }

    boolean isStalled() {
        return !awake.isOpen();
    }

    void stallUntil(Gate gate) {
        world.report("!", this, "stalls");
        awake = gate;
    }

    /** What it has sent still arrives. */
    void kill() {
        world.report("!", this, "is gone");
        wires.forEach(Wire::close);
        end.open();
    }

    /** The usual options, with a name that is the same in each JVM. */
    NodeOptions named(NodeOptions usual) {
        return new NodeOptions(
                (isMover() ? ClientName.MOVER_PREFIX : "") + name + "/00000000",
                usual.connectTimeout(),
                usual.replyTimeout(),
                usual.firstBackoff(),
                usual.longestBackoff(),
                usual.waiting(),
                usual.limits(),
                usual.tls());
    }

    @Override
    public List<EventLoop> loops() {
        return loops;
    }

    @Override
    public RandomGenerator random() {
        return world.random();
    }

    @Override
    public Instant now() {
        return Instant.ofEpochMilli(world.millis() + clockAheadMillis);
    }

    @Override
    public ChannelFuture connect(EventLoop loop, NodeAddress address, Duration timeout, ChannelHandler handler) {
        Wire wire = new Wire(cast, this, cast.server(address.host()));
        wires.add(wire);
        return wire.connect(loop, handler);
    }

    @Override
    public String toString() {
        return name;
    }
}
