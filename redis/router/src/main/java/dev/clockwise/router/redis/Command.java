package dev.clockwise.router.redis;

import dev.clockwise.Node;
import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.Failure;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.Gather;
import dev.clockwise.wire.command.Treatment;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RespWriter;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A classified request on its way to its reply. Used in its client's event loop. */
final class Command {

    final RedisClient client;
    final ClientSession session;
    final CommandSpec spec;
    final Treatment treatment;
    final PendingReply pending;
    /** Its place among its client's commands. */
    final long number;
    /** Its frame is valid while the command is dispatched, relayed or waiting. */
    Request request;
    /** How often it was dispatched. */
    int attempts;
    /** When a blocking command was first dispatched, in nanoseconds. */
    long blockedAt;
    /** When a move began to hold it, in nanoseconds. */
    OptionalLong heldAt = OptionalLong.empty();
    /** Why its first attempt failed. That is its reply, if it cannot be retried in order. */
    @Nullable
    Failure firstFailure;

    /** The node that left this read unanswered, so that another copy is asked. */
    Node failedAt = Node.NONE;

    /** Whether the servers were asked for the scripts that it names. */
    boolean scriptsLookedUp;

    /** The redirects of a blocking command or EXEC in a Redis Cluster. */
    Redirects.@Nullable Trail trail;

    /** Whether it was sent again because its cluster node was replaced. A scan cursor is invalid at the new node. */
    boolean failedOver;

    Command(RedisClient client, CommandSpec spec, Treatment treatment, Request request, PendingReply pending) {
        this.client = client;
        this.session = client.session();
        this.spec = spec;
        this.treatment = treatment;
        this.request = request;
        this.pending = pending;
        this.number = ++client.lastCommand;
        if (spec.kind() != CommandKind.READ) {
            client.lastWrite = number;
        }
    }

    /** Answers it here, without a node. */
    void answer(Consumer<RespWriter> values) {
        pending.complete(client.writing(values));
    }

    /** Answers it here with a simple string. */
    void answer(String word) {
        answer(out -> out.simple(word));
    }

    /** Sends a call for it on the shared connection to a node. */
    void send(Node node, Call call) {
        // INFO reports the nodes that answer, so it never waits for a failover.
        if (client.slotCalls != null && spec.gather() != Gather.INFO) {
            client.slotCalls.send(this, node, call);
        } else {
            session.send(client.to(node), call.countedAs(spec.kind()).markedIf(spec.isScript()));
        }
    }
}
