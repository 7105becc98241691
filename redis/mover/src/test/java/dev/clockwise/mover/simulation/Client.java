package dev.clockwise.mover.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.client.ReplySink;
import dev.clockwise.wire.Limits;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One connection of a client to a router. If the router dies, each open request gets an error. */
final class Client implements ReplySink {
    private record Asked(String request, Consumer<Value> then) {}

    private final World world;
    private final Program router;
    private final EventLoop loop;
    private final Queue<Asked> open = new ArrayDeque<>();
    private final Runnable done;
    private @Nullable ClientSession session;

    /** It closes when no request is open any more, and then runs {@code done}. */
    Client(World world, Cast.RunningRouter running, Runnable done) {
        int index = world.below(running.doors().size());
        this.world = world;
        this.router = running.program();
        this.loop = router.loops().get(index);
        this.done = done;
        loop.execute(() -> session = running.doors().get(index).open(Limits.DEFAULT, this));
        router.end.then(this::close);
    }

    /** Sends words that spaces separate. */
    void ask(String request, Consumer<Value> then) {
        world.report("client of", router, "asks", request);
        open.add(new Asked(request, then));
        byte[] bytes = Resp.texts(List.of(request.split(" ", -1))).getBytes(ISO_8859_1);
        loop.execute(() -> requireNonNull(session).onData(Unpooled.wrappedBuffer(bytes)));
    }

    @Override
    public void writeReply(ByteBuf reply) {
        Value value = ValueParser.parse(reply);
        reply.release();
        world.after(0, () -> hear(value));
    }

    private void hear(Value reply) {
        Asked asked = open.remove();
        world.report("client of", router, "hears", asked.request(), "=>", reply);
        asked.then().accept(reply);
        if (open.isEmpty()) {
            loop.execute(() -> requireNonNull(session).close());
            done.run();
        }
    }

    @Override
    public void close() {
        world.after(0, () -> {
            while (!open.isEmpty()) {
                hear(new Value.Error("CLOSED by the router"));
            }
        });
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void setReading(boolean wanted) {}

    @Override
    public String remoteAddress() {
        return "client";
    }

    @Override
    public String localAddress() {
        return router.toString();
    }
}
