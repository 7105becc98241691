package dev.clockwise.router.internal.command.session;

import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.script.RouterScripts;
import dev.clockwise.router.internal.script.Script;
import dev.clockwise.router.internal.script.ScriptCache;
import dev.clockwise.router.internal.script.ScriptStore;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RespWriter;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Applies one client's script commands to the {@link RouterScripts}. Confined to the client's event loop. */
public final class ClientScripts {
    /** Limits the wait for the {@link ScriptStore}, which may be waiting for a node that hangs. */
    private static final long STORE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClientSession session;
    private final RouterScripts scripts;
    private final ScriptCache.Holder holder;
    private boolean hasAwaitedStore;

    ClientScripts(RouterScripts scripts, ClientSession session) {
        this.session = session;
        this.scripts = scripts;
        this.holder = scripts.cache().newHolder(session.id());
    }

    /** Suspends the client and returns true if a request names a script that another router may just have stored. */
    public boolean tryAwaitStore(CommandSpec spec, Request request) {
        boolean isExists = spec.routingMode() == RoutingMode.LOCAL && spec.id() == CommandId.SCRIPT_EXISTS;
        if ((!isExists && !spec.callsScriptBySha())
                || !session.requests().isLoggedIn()
                || !ScriptStore.isUsedFor(session.loop().table())) {
            return false;
        }
        boolean isMissing = false;
        for (int i = isExists ? 2 : 1; i < (isExists ? request.argumentCount() : 2) && !isMissing; i++) {
            isMissing = find(request, i) == null
                    && (isExists
                            || scripts.unknown()
                                    .awaitsBody(
                                            shaIn(request, i), session.loop().nanoTime()));
        }
        hasAwaitedStore = isMissing
                && !hasAwaitedStore
                && session.tryAwait(scripts.store().synchronize(), STORE_WAIT_NANOS);
        return hasAwaitedStore;
    }

    private @Nullable Script find(Request request, int argument) {
        Script cached = holder.findBySha(request, argument);
        Script stored = cached == null ? scripts.store().find(shaIn(request, argument)) : null;
        return stored == null ? cached : holder.add(stored, true);
    }

    private static String shaIn(Request request, int argument) {
        return request.length(argument) != Script.SHA_LENGTH
                ? ""
                : request.argument(argument)
                        .toString(StandardCharsets.ISO_8859_1)
                        .toLowerCase(Locale.ROOT);
    }

    /**
     * Records the effect of a new command, and attaches the script that it runs or loads. This does not wait for the reply,
     * because the next command of a pipeline may already call the script.
     */
    public void onCommand(Command command) {
        if (!command.spec().isScript() && command.routingMode() != RoutingMode.EVERY) {
            return;
        }
        Request request = command.request();
        switch (command.spec().id()) {
            case EVAL, EVAL_RO -> {
                Script held = holder.findByBody(request, 1);
                attach(command, held != null ? held : add(request, 1, false));
            }
            case EVALSHA, EVALSHA_RO -> attach(command, find(request, 1));
            case SCRIPT_LOAD -> load(command);
            case SCRIPT_FLUSH -> {
                session.suspendUntilReplied();
                command.pending()
                        .delaySuccess(
                                () -> {
                                    scripts.cache().clear();
                                    return scripts.store().clear();
                                },
                                STORE_WAIT_NANOS);
            }
            default -> {}
        }
    }

    private Script add(Request request, int argument, boolean loaded) {
        Script script = holder.add(new Script(ByteBufUtil.getBytes(request.argument(argument))), loaded);
        scripts.unknown().onBody(script);
        return script;
    }

    /** The reply waits until the script is stored, because the client's next call may go through another router. */
    private void load(Command command) {
        Script script = add(command.request(), 2, true);
        attach(command, script);
        if (command.routingMode() != RoutingMode.TRANSACTION
                && scripts.store().find(script.sha()) == null
                && !scripts.store().isFull()) {
            command.pending()
                    .delaySuccess(
                            () -> {
                                script.markAccepted();
                                return scripts.store().synchronize();
                            },
                            STORE_WAIT_NANOS);
        }
    }

    private void attach(Command command, @Nullable Script script) {
        command.script(script);
        if (script == null || script.isAccepted() || command.routingMode() == RoutingMode.TRANSACTION) {
            return;
        }
        command.pending().inspectReply(reply -> {
            if (!scripts.onReply(script, reply)) {
                holder.discard(script);
            }
        });
    }

    /**
     * Answers SCRIPT EXISTS. A script that only the servers have does not count, because it cannot follow its keys. The client
     * relies on the answer, so the servers get the script again, in case they have lost it.
     */
    void writeExists(Request request, RespWriter out) {
        out.array(request.argumentCount() - 2);
        for (int i = 2; i < request.argumentCount(); i++) {
            Script script = find(request, i);
            if (script != null) {
                script.requireReload();
            }
            out.integer(script != null && script.isAccepted() ? 1 : 0);
        }
    }

    void close() {
        holder.close();
    }
}
