package dev.clockwise.router.protocol;

import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.ConnectionId;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.HandshakeContext;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.NodeProtocol;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.wire.Limits;
import dev.clockwise.wire.resp.ReplyReader;
import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** How the router talks to a Redis server: it logs in, names the connection, and reads the fence. */
public enum RedisProtocol implements NodeProtocol {
    /** Version 2 of RESP. The router uses it for its own calls too. */
    RESP2,
    /** Version 3 of RESP. */
    RESP3,
    /** Version 2 with a login only. It reaches a node that is busy or fenced, so it must never carry a command on keys. */
    CONTROL;

    /** The first word of the message that stands for a dropped one. The second is the beginning of that one. */
    public static final String DROPPED = "dropped";

    private static final Pattern CLIENT_INFO = Pattern.compile("\\bid=([0-9]{1,18}) addr=(\\S+) ");
    private static final Pattern RUN_ID = Pattern.compile("\\brun_id:(\\S{1,64})");
    private static final String BUSY = "-BUSY ";

    @Override
    public int version() {
        return this == RESP3 ? RespWriter.RESP3 : RespWriter.RESP2;
    }

    /** Values as bytes of this version, which the caller owns. */
    public ByteBuf write(Consumer<RespWriter> values) {
        ByteBuf out = ByteBufAllocator.DEFAULT.ioBuffer(128);
        values.accept(new RespWriter(out, version()));
        return out;
    }

    @Override
    public Replies replies(Limits limits) {
        ReplyReader reader = new ReplyReader(limits);
        EndMarks marks = new EndMarks(reader);
        return new Replies() {
            @Override
            public ByteBuf mark(long call) {
                return marks.mark(call);
            }

            @Override
            public @Nullable ByteBuf next(ByteBuf bytes) {
                return marks.next(bytes);
            }

            @Override
            public boolean isPush() {
                return reader.isPush();
            }

            @Override
            public long expected() {
                return reader.expected();
            }

            @Override
            public void skip(ByteBuf bytes) {
                reader.skip(bytes);
            }

            @Override
            public ByteBuf error(String text) {
                return write(out -> out.error(text));
            }

            @Override
            public ByteBuf dropped(byte[] head) {
                return write(out -> out.push(2).blob(DROPPED).blob(head));
            }
        };
    }

    @Override
    public boolean isError(ByteBuf reply) {
        byte type = reply.getByte(reply.readerIndex());
        return type == '-' || type == '!';
    }

    @Override
    public void startHandshake(HandshakeContext handshake) {
        String password = handshake.address().password();
        if (password != null) {
            String user = Objects.requireNonNullElse(handshake.address().user(), "default");
            handshake.send(call(reply -> refuseIfError(handshake, reply), "AUTH", user, password));
        }
        if (this == CONTROL) {
            handshake.send(call(reply -> handshake.accepted(), "PING"));
            return;
        }
        if (this == RESP3) {
            handshake.send(call(reply -> refuseIfError(handshake, reply), "HELLO", "3"));
        }
        handshake.send(step(handshake, reply -> {}, "CLIENT", "SETNAME", handshake.name()));
        handshake.send(step(handshake, reply -> noteRun(handshake, reply), "INFO", "server"));
        handshake.send(step(handshake, reply -> identify(handshake, reply), "CLIENT", "INFO"));
        FenceCheck.obey(handshake);
    }

    @Override
    public CompletableFuture<?> keepFence(HandshakeContext handshake) {
        return FenceCheck.keep(handshake);
    }

    private static void noteRun(HandshakeContext handshake, String reply) {
        Matcher line = RUN_ID.matcher(reply);
        if (line.find()) {
            handshake.runsAs(line.group(1));
        }
    }

    private static void refuseIfError(HandshakeContext handshake, String reply) {
        if (reply.startsWith("-")) {
            // A server that is no Redis may repeat what it was sent.
            String password = handshake.address().password();
            String text = reply.substring(1);
            handshake.refused(Failure.shown(password == null ? text : text.replace(password, "(the password)")));
        }
    }

    private static void identify(HandshakeContext handshake, String reply) {
        Matcher line = CLIENT_INFO.matcher(reply);
        if (line.find()) {
            handshake.identified(new ConnectionId(Long.parseLong(line.group(1)), line.group(2), handshake.runId()));
        }
    }

    @Override
    public NodeProtocol control() {
        return CONTROL;
    }

    @Override
    public CompletableFuture<@Nullable String> ensureDead(NodeConnection control, ConnectionId id) {
        return errorOf(control, killing(id)).<@Nullable String>thenCompose(refusal -> {
            if (refusal.isEmpty() || refusal.startsWith("BUSY ")) {
                return CompletableFuture.<@Nullable String>completedFuture(refusal.isEmpty() ? null : RUNS_SCRIPT);
            }
            // This reports whether a connection exists, and needs no rights of an admin.
            return errorOf(control, "CLIENT", "TRACKING", "ON", "REDIRECT", Long.toString(id.id()))
                    .<@Nullable String>thenApply(error -> error.contains("does not exist")
                            ? null
                            : "its connection " + id.id() + " may still deliver an old write, and CLIENT KILL answered "
                                    + Failure.shown(refusal) + "; allow +client|kill");
        });
    }

    /** The error with which a node answers; empty if its answer is no error. */
    private static CompletableFuture<String> errorOf(NodeConnection connection, String... words) {
        return InternalCommand.send(connection, words).thenApply(reply -> "").exceptionally(problem -> {
            InternalCommand.Failed failed = InternalCommand.Failed.of(problem);
            if (!failed.wasAnswered()) {
                throw failed;
            }
            return failed.error();
        });
    }

    @Override
    public Call kill(ConnectionId id, Consumer<Boolean> dead) {
        return new OwnCall(
                InternalCommand.frame(killing(id)),
                reply -> dead.accept(!isError(reply)),
                failure -> dead.accept(false));
    }

    private static String[] killing(ConnectionId id) {
        return new String[] {"CLIENT", "KILL", "ID", Long.toString(id.id()), "ADDR", id.address()};
    }

    @Override
    public Call rename(String name, Runnable busy) {
        return call(
                reply -> {
                    if (reply.startsWith(BUSY)) {
                        busy.run();
                    }
                },
                "CLIENT",
                "SETNAME",
                name);
    }

    @Override
    public Call check(Runnable good, Consumer<String> bad) {
        return new OwnCall(
                InternalCommand.frame("PING"),
                reply -> {
                    String text = reply.toString(StandardCharsets.UTF_8);
                    if (text.equals("+PONG\r\n") || text.startsWith(BUSY)) {
                        good.run();
                    } else {
                        bad.accept("it answers PING with " + Failure.shown(text));
                    }
                },
                failure -> bad.accept("PING had no answer"));
    }

    /** A step that a busy node does not carry out. Then the handshake begins again later. */
    private static Call step(HandshakeContext handshake, Consumer<String> then, String... words) {
        return call(
                reply -> {
                    if (reply.startsWith(BUSY)) {
                        handshake.busy();
                    } else {
                        then.accept(reply);
                    }
                },
                words);
    }

    /** A failure needs no handling here: the connection reports why it was lost. */
    private static Call call(Consumer<String> then, String... words) {
        return new OwnCall(
                InternalCommand.frame(words),
                reply -> then.accept(reply.toString(StandardCharsets.UTF_8)),
                failure -> {});
    }
}
