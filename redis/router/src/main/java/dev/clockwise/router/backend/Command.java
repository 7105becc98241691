package dev.clockwise.router.backend;

import dev.clockwise.Node;
import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.client.PendingReply;
import dev.clockwise.router.node.Failure;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.Treatment;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RequestReader;
import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.ByteBufAllocator;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A classified request, from its first attempt until its reply. Used in its client's event loop. */
public final class Command {
    private final ClientContext client;
    private final CommandSpec spec;
    private final Treatment treatment;
    private final PendingReply pending;
    private final long number;
    private Request request;
    private OptionalLong blockedAt = OptionalLong.empty();
    private OptionalLong heldAt = OptionalLong.empty();
    private @Nullable Failure firstFailure;
    private Node failedAt = Node.NONE;
    private boolean scriptsResolved;
    private boolean failedOver;

    public Command(ClientContext client, CommandSpec spec, Treatment treatment, Request request, PendingReply pending) {
        this.client = client;
        this.spec = spec;
        this.treatment = treatment;
        this.request = request;
        this.pending = pending;
        this.number = client.nextNumber(spec.kind());
    }

    public ClientContext client() {
        return client;
    }

    public ClientSession session() {
        return client.session();
    }

    public CommandSpec spec() {
        return spec;
    }

    public Treatment treatment() {
        return treatment;
    }

    public PendingReply pending() {
        return pending;
    }

    /** Returns the sequence number among its client's commands. */
    public long number() {
        return number;
    }

    /** Returns the request. Its frame is valid while the command is dispatched, relayed or held. */
    public Request request() {
        return request;
    }

    /** Answers the command without a node. */
    public void answer(Consumer<RespWriter> values) {
        pending.complete(client.writing(values));
    }

    /** Answers the command with a simple string. */
    public void answer(String word) {
        answer(out -> out.simple(word));
    }

    /** Queues another attempt with these arguments, after the original request was released. */
    public void retryWith(byte[]... arguments) {
        request = RequestReader.request(ByteBufAllocator.DEFAULT, arguments);
        client.retry(this);
        request.release();
    }

    /**
     * Queues the only retry that a command gets after a failure, and returns whether it did.
     *
     * @param avoid the node that the retry should not use, or {@link Node#NONE}
     */
    public boolean retryOnce(Failure failure, Node avoid) {
        if (firstFailure != null || !request.hasArguments() || session().loop().isClosed()) {
            return false;
        }
        firstFailure = failure;
        failedAt = avoid;
        client.retry(this);
        return true;
    }

    /** Returns the failure that caused a retry. It becomes the reply if the retry would violate the client's order. */
    public @Nullable Failure firstFailure() {
        return firstFailure;
    }

    /** Returns the node that a retry should not use, or {@link Node#NONE}. */
    public Node failedAt() {
        return failedAt;
    }

    /** Returns the time of a blocking command's first attempt, in nanoseconds. */
    public OptionalLong blockedAt() {
        return blockedAt;
    }

    public void blockedAt(long nanoTime) {
        blockedAt = OptionalLong.of(nanoTime);
    }

    /** Returns the time at which a move began to hold the command, in nanoseconds. */
    public OptionalLong heldAt() {
        return heldAt;
    }

    public void heldAt(OptionalLong nanoTime) {
        heldAt = nanoTime;
    }

    /** Returns whether the nodes were already asked for the scripts that the command names. */
    public boolean scriptsResolved() {
        return scriptsResolved;
    }

    public void markScriptsResolved() {
        scriptsResolved = true;
    }

    /** Returns whether the command was resent to the successor of its node, where a scan cursor is invalid. */
    public boolean failedOver() {
        return failedOver;
    }

    public void markFailedOver() {
        failedOver = true;
    }
}
