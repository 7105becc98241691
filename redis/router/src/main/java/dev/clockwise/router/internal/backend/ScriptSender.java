package dev.clockwise.router.internal.backend;

import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.connection.CallAttempt;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.connection.InternalCall;
import dev.clockwise.router.internal.connection.LoadedScripts;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.script.Script;
import dev.clockwise.router.internal.script.ScriptFrames;
import dev.clockwise.router.internal.script.ScriptReport;
import dev.clockwise.router.internal.script.ScriptWrapper;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.reply.InfoReply;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.resp.RequestReader;
import dev.clockwise.wire.internal.resp.ValueParser;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends the call of a script or function on a shared connection. A known script runs as its wrapped copy. Repeating a call
 * after NOSCRIPT would reorder a pipeline, so the call is sent as EVAL until the server has confirmed, on the same
 * channel, that it has the copy.
 */
public final class ScriptSender {
    /** No copy is loaded into a server whose scripts use more memory than this, or than a part of its maxmemory. */
    private static final long MAX_SERVER_BYTES = 16 << 20;

    private static final int MAXMEMORY_DIVISOR = 5;
    private static final Pattern PERMANENT_ERROR = Pattern.compile("NOPERM|ERR ");

    private static final Failure FLUSHED = new Failure(
            Failure.Kind.NO_SCRIPT,
            "No matching script: the node lost its scripts, and repeating the call would reorder the pipeline",
            "send the call again, and send SCRIPT FLUSH through every router");

    private ScriptSender() {}

    static void send(ScriptGuard guard, Command command, NodeConnection connection, Call call) {
        CommandSpec spec = command.spec();
        Script script = command.script();
        if (script == null) {
            String target = ScriptGuard.targetOf(spec, command.request().frame());
            send(command, connection, new UnguardedAttempt(guard, command, target, call), true);
            return;
        }
        LoadedScripts loaded = connection.loadedScripts();
        LoadedScripts.Load load = loaded == null ? null : loaded.find(script.sha());
        boolean isCurrent = load != null && load.version() >= script.version();
        byte[] copySha = load != null && isCurrent ? load.serverSha() : null;
        if (loaded != null && copySha != null) {
            UnaryOperator<ByteBuf> toCopy =
                    frame -> ScriptFrames.toEvalSha(spec, frame, copySha, guard.argument(command, frame));
            // The wrapper removes the line breaks from errors, so no end marker is needed.
            send(command, connection, new WrappedAttempt(guard, command, script, call, toCopy, loaded), false);
            return;
        }
        boolean isFrequent = script.countCall();
        boolean mayCache = isFrequent && (loaded == null || !loaded.isServerFull());
        UnaryOperator<ByteBuf> toEval = frame -> toEval(guard, command, spec, script, frame, mayCache);
        send(command, connection, new WrappedAttempt(guard, command, script, call, toEval, null), true);
        // If the channel has changed while sending, isCurrent describes the previous one.
        boolean isSameChannel = connection.loadedScripts() == loaded;
        if (isFrequent && !isCurrent && isSameChannel) {
            // After the call, which may have to follow ASKING directly.
            CompletableFuture<?> unused = loadCopy(script, connection);
        }
    }

    private static void send(Command command, NodeConnection connection, Call call, boolean needsEndMarker) {
        command.session().send(connection, call.countedAs(command.spec().kind()).withEndMarkerIf(needsEndMarker));
    }

    /** Returns a request that carries the script. Unless {@code mayCache} is set, the server does not keep the wrapped text. */
    static ByteBuf toEval(
            ScriptGuard guard, Command command, CommandSpec spec, Script script, ByteBuf request, boolean mayCache) {
        if (!guard.inspects(command)) {
            return ScriptFrames.toEval(spec, request, script.body());
        }
        ScriptWrapper wrapper = script.wrapper();
        return mayCache
                ? ScriptFrames.toEval(spec, request, wrapper.text(), guard.argument(command, request))
                : ScriptFrames.toEval(
                        spec,
                        request,
                        wrapper.runOnceText(),
                        guard.argument(command, request),
                        wrapper.runOnceArgument());
    }

    /** Loads a script's copy if the server has room. The result is the copy's SHA, or null. It never fails. */
    public static CompletableFuture<@Nullable String> loadCopy(Script script, NodeConnection connection) {
        LoadedScripts loaded = connection.loadedScripts();
        if (loaded == null) {
            return CompletableFuture.completedFuture(null);
        }
        LoadedScripts.Load load = loaded.start(script.sha(), script.version());
        // A copy that the channel has accepted before is loaded at once, so the next call can use it.
        CompletableFuture<Value> reply = load.serverSha() != null
                ? scriptLoad(connection, script.wrapper().copy())
                : connection.client().info("memory").thenCompose(memory -> {
                    loaded.setServerFull(isFull(memory));
                    return loaded.isServerFull()
                            ? CompletableFuture.completedFuture(new Value.Nothing())
                            : compileAndLoad(script, connection);
                });
        return reply.handle((value, failure) -> {
            if (value instanceof Value.Text sha) {
                load.confirm(sha.bytes());
                return sha.toString();
            }
            load.confirm(null);
            if (failure != null
                    || (value instanceof Value.Error error
                            && !PERMANENT_ERROR.matcher(error.text()).lookingAt())) {
                loaded.remove(script.sha());
            }
            return null;
        });
    }

    private static boolean isFull(InfoReply memory) {
        long maxmemory = memory.number("maxmemory");
        return memory.number("used_memory_scripts")
                > (maxmemory > 0 ? Math.min(MAX_SERVER_BYTES, maxmemory / MAXMEMORY_DIVISOR) : MAX_SERVER_BYTES);
    }

    /** A body that compiles only inside the wrapper could close its function, and so forge replies. */
    private static CompletableFuture<Value> compileAndLoad(Script script, NodeConnection connection) {
        return scriptLoad(connection, script.body())
                .thenCombine(
                        scriptLoad(connection, script.wrapper().copy()),
                        (body, copy) -> body instanceof Value.Text ? copy : body);
    }

    private static CompletableFuture<Value> scriptLoad(NodeConnection connection, byte[] text) {
        CompletableFuture<Value> result = new CompletableFuture<>();
        ByteBuf frame = RequestReader.encodeRequest(
                        ByteBufAllocator.DEFAULT, RespConversions.command("SCRIPT", "LOAD", text))
                .frame();
        Call call = new InternalCall(
                frame,
                reply -> result.complete(ValueParser.parse(reply)),
                failure -> result.complete(new Value.Error(failure.error().text())));
        connection.send(call.withEndMarkerIf(true));
        return result;
    }

    private static final class WrappedAttempt extends CallAttempt {
        private final ScriptGuard guard;
        private final Command command;
        private final Script script;

        /** The scripts of the channel if the attempt calls a copy, and otherwise null. */
        private final @Nullable LoadedScripts loaded;

        WrappedAttempt(
                ScriptGuard guard,
                Command command,
                Script script,
                Call call,
                UnaryOperator<ByteBuf> rewrite,
                @Nullable LoadedScripts loaded) {
            super(call, rewrite);
            this.guard = guard;
            this.command = command;
            this.script = script;
            this.loaded = loaded;
        }

        @Override
        protected void onReply(ByteBuf reply) {
            if (loaded != null && ScriptReport.isNoScript(reply)) {
                reply.release();
                loaded.clear();
                finish(FLUSHED);
            } else {
                finish(guard.unwrap(command, command.spec(), script.sha(), reply));
            }
        }

        @Override
        protected void onFailure(Failure failure) {
            finish(failure);
        }
    }

    private static final class UnguardedAttempt extends CallAttempt {
        private final ScriptGuard guard;
        private final Command command;
        private final String target;

        UnguardedAttempt(ScriptGuard guard, Command command, String target, Call call) {
            super(call, frame -> guard.toUnguardedCall(command, command.spec(), frame, target));
            this.guard = guard;
            this.command = command;
            this.target = target;
        }

        @Override
        protected void onReply(ByteBuf reply) {
            finish(guard.unwrapUnguarded(command, command.spec(), target, reply));
        }

        @Override
        protected void onFailure(Failure failure) {
            finish(failure);
        }
    }
}
