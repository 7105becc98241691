package dev.clockwise.router.internal.backend;

import dev.clockwise.router.internal.connection.Call;
import dev.clockwise.router.internal.connection.CallAttempt;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.ReplyBuilder;
import dev.clockwise.router.internal.script.Script;
import dev.clockwise.router.internal.script.ScriptFrames;
import dev.clockwise.router.internal.script.ScriptReport;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.internal.resp.RespWriter;
import dev.clockwise.wire.internal.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** Wraps the scripts in one part of a transaction, and unwraps their replies. Confined to one event loop. */
final class TransactionScripts {
    private final ScriptGuard guard;
    private final Command exec;
    private final TransactionPart part;

    /** The SHAs of the scripts that an earlier command of the part has added to the server's cache. */
    private final Set<String> cached = new HashSet<>();

    private TransactionScripts(ScriptGuard guard, Command exec, TransactionPart part) {
        this.guard = guard;
        this.exec = exec;
        this.part = part;
    }

    /** Returns the part in the form in which it is sent. */
    static TransactionPart wrap(ScriptGuard guard, Command exec, TransactionPart part) {
        if (part.commands().stream().noneMatch(queued -> queued.spec().isScript())) {
            return part;
        }
        TransactionScripts scripts = new TransactionScripts(guard, exec, part);
        return new TransactionPart(
                part.node(),
                part.connection(),
                part.commands().stream().map(scripts::wrap).toList(),
                part.callFactory().andThen(scripts::unwrapping));
    }

    /** Only a script's first call needs its text, because no other client can evict or flush the script in between. */
    private QueuedCommand wrap(QueuedCommand queued) {
        CommandSpec spec = queued.spec();
        Script script = queued.script();
        if (!spec.runsScript()) {
            return queued;
        }
        ByteBuf request = Unpooled.wrappedBuffer(queued.frame());
        if (script == null) {
            return queued.withFrame(guard.toUnguardedCall(exec, spec, request, ScriptGuard.targetOf(spec, request)));
        }
        boolean mayCache = script.countCall();
        if (!mayCache || cached.add(script.sha())) {
            return queued.withFrame(ScriptSender.toEval(guard, exec, spec, script, request, mayCache));
        }
        return queued.withFrame(
                guard.inspects(exec)
                        ? ScriptFrames.toEvalSha(
                                spec, request, script.wrapper().textSha(), guard.argument(exec, request))
                        : ScriptFrames.toEvalSha(spec, request, RespConversions.toArgument(script.sha())));
    }

    private Call unwrapping(Call call) {
        return new CallAttempt(call) {
            @Override
            protected void onReply(ByteBuf reply) {
                finish(unwrap(reply));
            }

            @Override
            protected void onFailure(Failure failure) {
                finish(failure);
            }
        };
    }

    /** Takes ownership of the reply to EXEC. */
    private ByteBuf unwrap(ByteBuf reply) {
        FleetLoop loop = exec.session().loop();
        boolean replicates = exec.undeclaredWrites() != null;
        if (!RedisProtocol.startsWith(reply, "*") || RedisProtocol.isNil(reply)) {
            return replicates && RouterError.isTooLarge(reply) ? guard.onReportLost(reply) : reply;
        }
        List<ByteBuf> results = ValueParser.elements(reply);
        long decodedBytes =
                results.stream().mapToLong(ScriptReport::decodedBytes).sum();
        if (replicates && decodedBytes > loop.memory().maxReplyBytes()) {
            return guard.onReportLost(reply);
        }
        // The reports are needed even if there is no room for the new reply.
        List<ByteBuf> unwrapped = IntStream.range(0, results.size())
                .mapToObj(i -> unwrap(part.commands().get(i), results.get(i).retain()))
                .toList();
        try {
            long bytes = unwrapped.stream().mapToLong(ByteBuf::readableBytes).sum();
            return decodedBytes == 0
                    ? reply.retain()
                    : ReplyBuilder.build(
                            loop.memory(), loop.spool(), RespWriter.headerLength(results.size()) + bytes, out -> {
                                out.writer().array(unwrapped.size());
                                unwrapped.forEach(out::append);
                            });
        } finally {
            unwrapped.forEach(ByteBuf::release);
            reply.release();
        }
    }

    private ByteBuf unwrap(QueuedCommand queued, ByteBuf reply) {
        CommandSpec spec = queued.spec();
        Script script = queued.script();
        if (script != null && !script.isAccepted()) {
            guard.scripts().onReply(script, reply);
        }
        if (!spec.runsScript()) {
            return reply;
        } else if (script == null) {
            String target = ScriptGuard.targetOf(spec, Unpooled.wrappedBuffer(queued.frame()));
            countIfMissing(spec, target, reply);
            return guard.unwrapUnguarded(exec, spec, target, reply);
        }
        ByteBuf result = guard.unwrap(exec, spec, script.sha(), reply);
        RouterError refusal = RouterError.in(result);
        if (refusal != null) {
            exec.pending().recordQueuedRejection(refusal.withCommand(spec.name()));
        }
        return result;
    }

    /** Clients do not retry NOSCRIPT inside a transaction, and some do not even notice it. */
    private void countIfMissing(CommandSpec spec, String sha, ByteBuf reply) {
        if (ScriptReport.isNoScript(reply)) {
            String problem = "a transaction skipped script " + sha + ", which this router could not supply to node "
                    + part.node().quotedId();
            exec.pending()
                    .recordQueuedRejection(ErrorPrefix.NOSCRIPT
                            .error(problem)
                            .withRemedy(
                                    "load it with SCRIPT LOAD or restart the client, and then redo the skipped work")
                            .withCommand(spec.name()));
        }
    }
}
