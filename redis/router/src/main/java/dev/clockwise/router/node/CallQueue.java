package dev.clockwise.router.node;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The calls of one connection: each is sent in its order and answered, or fails with the right error. The queue outlives
 * the channels that carry it. Used in one event loop.
 */
final class CallQueue implements PendingCalls.Listener {
    /** After so many times the patience for a reply a node that still sends, but not that reply, is given up too. */
    private static final int STUCK = 3;

    /** Senders should pause when this many bytes wait to be sent. */
    private static final long MAX_WAITING_BYTES = 1 << 20;

    private final PendingCalls calls;
    private final List<Runnable> onWritable = new ArrayList<>();
    private boolean closed;
    private boolean down;

    /** Whether calls wait for the end of a failover. */
    private boolean held;

    /** Whether the server may keep something for this connection, such as a watch. */
    private boolean stateful;

    private final Dialer dialer;
    private final long patience;
    private final NodeErrors errors;
    private final ConnectionName name;
    private final StaleWriteGuard guard;
    private final NodeMeter meter;

    /** Counts the large calls without a reply. */
    private final Memory.Account account;

    private final Runnable onExpiry;
    private long heldBytes;
    private @Nullable NodeLink link;
    /** Whether the link has passed its handshake, and whether it may carry writes then. */
    private boolean serving;

    private boolean writing;
    private Cause cause = Cause.of("not connected yet");
    /** The version that the name gets behind the calls that wait. */
    private long nextName;

    /** {@code onExpiry} runs after a waiting call has timed out. */
    CallQueue(
            NodeErrors errors,
            Dialer dialer,
            ConnectionName name,
            StaleWriteGuard guard,
            Memory.Account account,
            Runnable onExpiry) {
        this.errors = errors;
        this.dialer = dialer;
        this.patience = dialer.options().replyTimeout().toNanos();
        this.name = name;
        this.guard = guard;
        this.account = account;
        this.onExpiry = onExpiry;
        this.meter = dialer.meters().of(errors.node().id());
        this.calls = new PendingCalls(dialer.loop(), this);
    }

    /** Why the last channel ended. */
    Cause cause() {
        return cause;
    }

    PendingCalls calls() {
        return calls;
    }

    /** Refuses all further calls. */
    void close() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }

    /** Sets whether new calls fail at once, because the node is unreachable. */
    void markDown(boolean down) {
        this.down = down;
    }

    boolean isDown() {
        return down;
    }

    void hold(boolean held) {
        this.held = held;
    }

    boolean isStateful() {
        return stateful;
    }

    void clearStateful() {
        stateful = false;
    }

    boolean isWritable() {
        if (!serving || held || guard.isWaiting()) {
            return calls.waitingBytes() < MAX_WAITING_BYTES;
        }
        return link == null || link.isWritable();
    }

    void whenWritable(Runnable resume) {
        onWritable.add(resume);
    }

    void resumeSenders() {
        runAll(onWritable);
    }

    /** Runs and removes the callbacks. They may register new ones. */
    static void runAll(List<Runnable> waiting) {
        if (!waiting.isEmpty()) {
            List<Runnable> ready = new ArrayList<>(waiting);
            waiting.clear();
            ready.forEach(Runnable::run);
        }
    }

    /** Sends a call, fails it, or lets it wait. Returns whether it waits. */
    boolean add(Call call) {
        long now = dialer.flush().nanoTime();
        call.begin(meter, now, name.present());
        call.deadline = now + patience;
        if (closed || down) {
            call.fail(errors.notSent(cause));
        } else if (!findRoom(call)) {
            call.fail(errors.noRoom(call.size()));
        } else if (serving && link != null && !held && !guard.mustWait()) {
            send(link, call);
            stateful = true;
        } else if (calls.waiting() >= dialer.options().waiting()) {
            call.fail(errors.overloaded(calls.waiting()));
        } else {
            call.nameBefore = nextName;
            calls.wait(call);
            return true;
        }
        return false;
    }

    /** Counts the bytes of a large call until it ends. Returns false if there is no room. */
    private boolean findRoom(Call call) {
        int size = call.size();
        if (size < Memory.STEP) {
            return true;
        }
        if (!account.tryHold(heldBytes + size)) {
            return false;
        }
        heldBytes += size;
        call.whenOver(() -> {
            heldBytes -= size;
            account.hold(heldBytes);
        });
        return true;
    }

    private void send(NodeLink over, Call call) {
        calls.sent(call);
        over.send(call);
    }

    /** Sends a call of the router before the calls that wait. */
    void sendAhead(NodeLink over, Call call) {
        if (over.isOver()) {
            call.fail(errors.notSent(cause));
            return;
        }
        long time = serving ? patience : dialer.options().connectTimeout().toNanos();
        call.deadline = dialer.loop().ticker().nanoTime() + time;
        send(over, call);
        calls.watchAnew();
    }

    /** A new channel begins its handshake. */
    void attach(NodeLink opened) {
        link = opened;
    }

    /** From now on calls are sent as they come. */
    void beginServing(boolean mayWrite) {
        serving = true;
        writing = mayWrite;
        cause = cause.kind() == Cause.Kind.BUSY ? Cause.of("it was busy") : cause;
    }

    void sendWaiting(NodeLink over) {
        while (calls.waiting() > 0 && !held && !over.isOver()) {
            Call call = Objects.requireNonNull(calls.nextWaiting());
            if (call.isAbandoned()) {
                call.fail(errors.notSent(cause));
                continue;
            }
            if (name.isBelow(call.nameBefore)) {
                sendAhead(over, name.change(call.nameBefore));
            }
            send(over, call);
            stateful = true;
        }
        calls.watch();
    }

    /** The name is to get the present version, behind all calls so far. */
    void renameNext() {
        nextName = name.present();
    }

    void renameIfDue() {
        if (!closed && serving && link != null && calls.waiting() == 0 && name.isBelow(nextName)) {
            sendAhead(link, name.change(nextName));
        }
    }

    /** The highest version that a name may have before the calls that wait. */
    long oldestRoute(Versions versions) {
        long present = name.present();
        long oldest = present;
        for (Call call : calls.allWaiting()) {
            if (call.routedUnder < present && versions.stillGoesTo(errors.node(), call.frame())) {
                call.routedUnder = present;
            }
            oldest = Math.min(oldest, call.routedUnder);
        }
        return oldest;
    }

    /** Gives a reply to the oldest call. */
    void received(NodeLink from, ByteBuf reply) {
        Call call = calls.nextSent();
        if (call == null) {
            reply.release();
            from.lose(Cause.of("it sent a reply that nobody asked for"));
        } else if (call.isOver()) {
            reply.release();
            if (!calls.hasLate()) {
                guard.caughtUp();
            }
        } else {
            if (call.blocksNanos() > 0) {
                calls.watchAnew(); // its timer would come too late for the next call
            }
            call.answer(reply, from.readAt());
        }
    }

    /** The channel is gone. {@link #settle} must follow. */
    void detach(Cause why) {
        if (writing && calls.awaitsWrite()) {
            guard.doubt();
        }
        guard.channelEnded();
        link = null;
        serving = false;
        writing = false;
        cause = why;
    }

    /** Decides about all calls after the channel broke. With a second chance, reads and unsent calls wait for the next one. */
    void settle(boolean secondChance) {
        Failure unanswered = errors.unknown("was lost (" + cause.text() + ") before it replied");
        if (secondChance) {
            calls.keep(call -> call.fail(unanswered));
        } else {
            calls.drop(call -> call.fail(unanswered), call -> call.fail(errors.notSent(cause)));
        }
    }

    @Override
    public void notSentInTime(Call call) {
        call.fail(call.isSent() ? errors.unknown(Cause.SILENT.text()) : errors.unreached());
        onExpiry.run();
    }

    @Override
    public void notAnsweredInTime(Call call) {
        if (writing && !call.isRead()) {
            guard.doubt();
        }
        call.fail(errors.unknown(Cause.SILENT.text()));
    }

    @Override
    public long late(long now, long since, int count) {
        NodeLink present = link;
        if (present == null) {
            return now + patience;
        }
        boolean silent = now - present.readAt() >= patience;
        boolean stuck =
                now - since >= STUCK * patience || count > dialer.options().waiting();
        if (silent || stuck || !serving) {
            present.lose(Cause.SILENT);
        }
        return Math.max(present.readAt() + patience, now + 1);
    }
}
