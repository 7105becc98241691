package dev.clockwise.router.internal.backend;

import dev.clockwise.Node;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.client.PendingReply;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.script.Script;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RequestReader;
import dev.clockwise.wire.internal.resp.RespWriter;
import io.netty.buffer.ByteBufAllocator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A parsed client request and its execution state, from the first attempt until the reply. Confined to the client's
 * event loop.
 */
public final class Command {
    private final ClientContext client;
    private final CommandSpec spec;
    private final RoutingMode routingMode;
    private final PendingReply pending;
    private final long sequence;
    private Request request;
    private OptionalLong blockedAtNanos = OptionalLong.empty();
    private OptionalLong heldAtNanos = OptionalLong.empty();
    private @Nullable Failure firstFailure;
    private Node failedNode = Node.NONE;
    private @Nullable Script script;
    private @Nullable UndeclaredWrites undeclaredWrites;
    private boolean failedOver;
    private int failedConnects;
    private boolean ignoresReadPolicy;
    private Set<Node> ringReplicas = Set.of();
    private List<byte[]> transactionKeys = List.of();

    public Command(
            ClientContext client, CommandSpec spec, RoutingMode routingMode, Request request, PendingReply pending) {
        this.client = client;
        this.spec = spec;
        this.routingMode = routingMode;
        this.request = request;
        this.pending = pending;
        this.sequence = client.nextSequence(spec.kind());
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

    public RoutingMode routingMode() {
        return routingMode;
    }

    /** Returns whether the command takes an element from a queue, or waits for one. */
    public boolean isPop() {
        return spec.isPop() || routingMode == RoutingMode.BLOCKING;
    }

    public PendingReply pending() {
        return pending;
    }

    /** Returns this command's position in the sequence of its client's commands. */
    public long sequence() {
        return sequence;
    }

    /**
     * Returns the request. Its frame is valid while the command is being dispatched or relayed, or is queued for
     * another attempt.
     */
    public Request request() {
        return request;
    }

    /** Returns the keys of the transaction that this EXEC has sent; empty for other commands. */
    public List<byte[]> transactionKeys() {
        return transactionKeys;
    }

    public void transactionKeys(List<byte[]> keys) {
        transactionKeys = keys;
    }

    /** Replies locally, without contacting a node. */
    public void reply(Consumer<RespWriter> values) {
        pending.complete(client.encode(values));
    }

    /** Replies locally with a simple string. */
    public void reply(String text) {
        reply(out -> out.simpleString(text));
    }

    /** Queues another attempt with these arguments, after the original request was released. */
    public void retryWith(byte[]... arguments) {
        request = RequestReader.encodeRequest(ByteBufAllocator.DEFAULT, arguments);
        client.retry(this);
        request.release();
    }

    /**
     * Queues a retry after a failure, unless the command has already been retried.
     *
     * @param nodeToAvoid the node that the retry should not use, or {@link Node#NONE}
     * @return whether a retry was queued
     */
    public boolean retryOnce(Failure failure, Node nodeToAvoid) {
        if (firstFailure != null || !request.hasOffsets()) {
            return false;
        }
        firstFailure = failure;
        failedNode = nodeToAvoid;
        return retryIgnoringReadPolicy();
    }

    /** Queues a retry that ignores the read policy, and returns true unless the router is closed. */
    boolean retryIgnoringReadPolicy() {
        if (session().loop().isClosed()) {
            return false;
        }
        ignoresReadPolicy = true;
        client.retry(this);
        return true;
    }

    /** Makes this command use the node that it would use under the default read policy. */
    public void ignoreReadPolicy() {
        ignoresReadPolicy = true;
    }

    boolean ignoresReadPolicy() {
        return ignoresReadPolicy;
    }

    /** Records that a node was selected for a key of which it is not the primary. */
    void addRingReplica(Node node) {
        ringReplicas = ringReplicas.isEmpty() ? new HashSet<>() : ringReplicas;
        ringReplicas.add(node);
    }

    boolean isRingReplica(Node node) {
        return !ignoresReadPolicy && !ringReplicas.isEmpty() && ringReplicas.contains(node);
    }

    /**
     * Returns the failure that caused a retry, or null. The client receives this failure if the retry would execute its
     * commands out of order.
     */
    public @Nullable Failure firstFailure() {
        return firstFailure;
    }

    /** Returns the node that a retry should not use, or {@link Node#NONE}. */
    public Node failedNode() {
        return failedNode;
    }

    /** Returns the time of a blocking command's first attempt, in nanoseconds. */
    public OptionalLong blockedAtNanos() {
        return blockedAtNanos;
    }

    public void blockedAtNanos(long nanoTime) {
        blockedAtNanos = OptionalLong.of(nanoTime);
    }

    /** Counts an attempt of a blocking command whose connection could not be opened, and returns their number. */
    public int countFailedConnect() {
        return ++failedConnects;
    }

    /** Returns the time at which resharding held the command, in nanoseconds. */
    public OptionalLong heldAtNanos() {
        return heldAtNanos;
    }

    public void heldAtNanos(OptionalLong nanoTime) {
        heldAtNanos = nanoTime;
    }

    /** Returns the script that the command runs or loads, or null if there is none or the router does not have it. */
    public @Nullable Script script() {
        return script;
    }

    public void script(@Nullable Script known) {
        script = known;
    }

    /** Returns where the current attempt reports the writes of its scripts, or null if they are not replicated. */
    public @Nullable UndeclaredWrites undeclaredWrites() {
        return undeclaredWrites;
    }

    public void undeclaredWrites(@Nullable UndeclaredWrites writes) {
        undeclaredWrites = writes;
    }

    /** Returns whether the command was resent to another server after a failover, which invalidates scan cursors. */
    public boolean failedOver() {
        return failedOver;
    }

    public void markFailedOver() {
        failedOver = true;
    }
}
