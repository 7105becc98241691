package dev.clockwise.router.internal.backend;

import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.error.Remedy;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.TooLargeErrors;
import dev.clockwise.router.internal.rehearsal.RehearsalRecorder;
import dev.clockwise.router.internal.route.CrossNodeErrors;
import dev.clockwise.router.internal.route.GuardRule;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.route.ScriptViolation;
import dev.clockwise.router.internal.script.GuardMode;
import dev.clockwise.router.internal.script.RouterScripts;
import dev.clockwise.router.internal.script.ScriptFrames;
import dev.clockwise.router.internal.script.ScriptReport;
import dev.clockwise.router.internal.script.ScriptWrapper;
import dev.clockwise.router.internal.script.ScriptWrapper.Replication;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.RoutingMode;
import io.netty.buffer.ByteBuf;
import java.util.Locale;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what the wrapper checks under one routing table, and acts on its reports. On several nodes, the listener's mode
 * applies. On one node, the guard records for the rehearsal. Redis Cluster checks the keys of scripts itself. Confined to
 * one event loop.
 */
public final class ScriptGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ScriptGuard.class);
    private static final Pattern SHA = Pattern.compile("[0-9a-f]{40}");
    private static final Pattern FUNCTION_NAME = Pattern.compile("\\w{1,64}");

    private final FleetLoop loop;
    private final RoutePlanner planner;
    private final RoutingTable table;
    private final RouterScripts scripts;
    private final GuardMode mode;
    private final GuardRule rule;

    public ScriptGuard(FleetLoop loop, RoutePlanner planner, RouterScripts scripts, GuardMode listenerMode) {
        this.loop = loop;
        this.planner = planner;
        this.table = planner.table();
        this.scripts = scripts;
        this.rule = new GuardRule(table.placement());
        if (table.active().size() > 1 && !table.isCluster()) {
            this.mode = listenerMode;
        } else {
            boolean rehearses = RehearsalRecorder.isRehearsing(table) && listenerMode != GuardMode.OFF;
            this.mode = rehearses ? GuardMode.RECORD : GuardMode.OFF;
        }
    }

    RouterScripts scripts() {
        return scripts;
    }

    /** Returns whether the wrapper has anything to do for a command. */
    boolean inspects(Command command) {
        return mode != GuardMode.OFF || command.undeclaredWrites() != null;
    }

    /** Returns the last argument of the wrapped script for a request. */
    byte[] argument(Command command, ByteBuf request) {
        Replication replication = replicationOf(command);
        // Replication must learn of every undeclared key, so it trusts none.
        byte[] firstKey =
                mode == GuardMode.OFF || replication != Replication.OFF ? null : ScriptFrames.firstKey(request);
        return ScriptWrapper.argument(replication, mode, firstKey == null ? rule.encode() : rule.encode(firstKey));
    }

    private static Replication replicationOf(Command command) {
        UndeclaredWrites writes = command.undeclaredWrites();
        return writes == null ? Replication.OFF : writes.replicaIsFull() ? Replication.REPLICA_IS_FULL : Replication.ON;
    }

    /**
     * Returns the request for a function, or for a script whose body the router lacks. It calls the copy that another router
     * has registered, if there is one. That copy reports its writes, but may have no guard.
     */
    ByteBuf toUnguardedCall(Command command, CommandSpec spec, ByteBuf request, String target) {
        byte[] copySha = command.undeclaredWrites() != null && spec.callsScriptBySha()
                ? scripts.store().findRegisteredCopy(target)
                : null;
        return copySha == null
                ? request.retain()
                : ScriptFrames.toEvalSha(
                        spec,
                        request,
                        copySha,
                        ScriptWrapper.argument(replicationOf(command), GuardMode.OFF, rule.encode()));
    }

    /** Returns the SHA or the function's name in a request. Hides an invalid one, because it could be a value. */
    static String targetOf(CommandSpec spec, ByteBuf request) {
        String target = ScriptFrames.target(request);
        return spec.callsScriptBySha()
                ? matchOrHide(SHA, target.toLowerCase(Locale.ROOT))
                : matchOrHide(FUNCTION_NAME, target);
    }

    private static String matchOrHide(Pattern valid, String target) {
        return valid.matcher(target).matches() ? target : "with_an_invalid_name";
    }

    private static String describe(CommandSpec spec, String target) {
        return (spec.callsScriptBySha() ? "script " : "function ") + target;
    }

    /**
     * Checks the call of a function, or of a script whose body the router lacks. Returns false if the client must get
     * NOSCRIPT, so that it sends the body. Throws {@link RefusedException} if the call must not run.
     */
    boolean admitsUnguarded(Command command) {
        if (mode == GuardMode.OFF && table.membership() == null) {
            return true;
        }
        CommandSpec spec = command.spec();
        String target = targetOf(spec, command.request().frame());
        if (spec.callsScriptBySha()
                && (table.membership() == null || scripts.store().findRegisteredCopy(target) == null)
                && scripts.unknown().awaitsBody(target, loop.nanoTime())) {
            if (command.routingMode() == RoutingMode.TRANSACTION) { // clients do not repeat it, and may not notice
                throw new RefusedException(ErrorPrefix.NOSCRIPT.error(
                        "No matching script: a transaction calls script " + target + ", whose body the router lacks"));
            }
            return false;
        }
        if (mode != GuardMode.OFF
                && table.topology().sharding().isEmpty()
                && planner.keys().copyAll(spec, command.request()).isEmpty()) {
            planner.onKeylessCall(spec);
            // NOSCRIPT still makes a client that has the body send it.
            RouterError error = (spec.callsScriptBySha() ? ErrorPrefix.NOSCRIPT : ErrorPrefix.CROSSNODE)
                    .error(describe(spec, target) + " declares no key, and the router cannot see which keys it uses")
                    .withRemedy(Remedy.afterColon("declare its keys, or send it as a script with EVAL or SCRIPT LOAD"));
            if (mode == GuardMode.ENFORCE) {
                throw new RefusedException(error);
            }
            recordAllowed(command, spec, error);
        }
        return true;
    }

    /** Like {@link #unwrap}, for a call that {@link #admitsUnguarded}. Counts the call, unless the server lacks its target. */
    ByteBuf unwrapUnguarded(Command command, CommandSpec spec, String target, ByteBuf reply) {
        if ((mode != GuardMode.OFF || table.membership() != null)
                && !RedisProtocol.startsWith(reply, "-NOSCRIPT")
                && !RedisProtocol.startsWith(reply, "-ERR Function not found")
                && !RedisProtocol.startsWith(reply, "-ERR unknown command")) {
            scripts.store().recordUnguarded(describe(spec, target));
            String problem = describe(spec, target) + " ran on the node of its declared keys, and the router cannot see"
                    + " whether it uses others";
            command.session()
                    .recordScriptNotice(
                            ErrorPrefix.ERR.error(Reason.UNGUARDED, problem).withCommand(spec.name()));
        }
        return spec.callsScriptBySha() ? unwrap(command, spec, target, reply) : reply;
    }

    private void recordAllowed(Command command, CommandSpec spec, RouterError error) {
        if (table.active().size() > 1) {
            command.session()
                    .recordScriptNotice(error.withReason(Reason.RECORDED).withCommand(spec.name()));
        }
    }

    /** Returns the client's reply for that of a wrapped script, and takes ownership of the latter. */
    ByteBuf unwrap(Command command, CommandSpec spec, String sha, ByteBuf reply) {
        UndeclaredWrites writes = command.undeclaredWrites();
        int decodedBytes = ScriptReport.decodedBytes(reply);
        int memoryLimit = loop.memory().maxReplyBytes();
        if (decodedBytes == 0) {
            return reply;
        } else if (writes != null && (RouterError.isTooLarge(reply) || decodedBytes > memoryLimit)) {
            return onReportLost(reply);
        }
        ScriptReport report = ScriptReport.parse(reply, sha);
        if (writes != null) {
            writes.addAll(report.writtenKeys());
        }
        ByteBuf result = report.reply();
        for (ScriptViolation violation : report.violations()) {
            planner.onScriptViolation(violation);
            if (mode == GuardMode.ENFORCE) {
                result.release();
                return CrossNodeErrors.inScript(table, sha, violation, true).encode();
            } else if (table.active().size() > 1 && violation.crossesNodes(table.placement())) {
                recordAllowed(command, spec, CrossNodeErrors.inScript(table, sha, violation, false));
            }
        }
        int resultBytes = result.readableBytes();
        if (resultBytes <= memoryLimit || !RedisProtocol.isError(result)) {
            return result;
        }
        result.release(); // errors are decoded in memory, and the report has hidden this one from the connection
        return TooLargeErrors.inMemory(resultBytes, memoryLimit).encode();
    }

    /** Replaces a reply that is too large to find the keys in it that must be replicated. */
    ByteBuf onReportLost(ByteBuf reply) {
        RouterError cause = RouterError.in(reply);
        reply.release();
        String size = cause != null
                ? cause.problem().text()
                : "its errors and key names exceed " + loop.memory().maxReplyBytes() + " bytes";
        String problem = "the reply of a script was too large for the router (" + size
                + "), so any undeclared keys that the script wrote are not replicated";
        String remedy = "return less data, or raise spool.size or -Xmx, then run clockwise audit --repair";
        LOG.warn("{}: {}", problem, remedy);
        return ErrorPrefix.OUTCOMEUNKNOWN
                .error(problem)
                .withRemedy(Remedy.afterColon(remedy))
                .encode();
    }
}
