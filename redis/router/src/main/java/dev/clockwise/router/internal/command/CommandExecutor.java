package dev.clockwise.router.internal.command;

import dev.clockwise.router.internal.backend.Backend;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.command.session.RedisClient;
import dev.clockwise.router.internal.connection.Failure;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.fleet.MoveWaits;
import dev.clockwise.router.internal.route.Databases;
import dev.clockwise.router.internal.route.HeldException;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.ReadBuffers;
import dev.clockwise.wire.internal.resp.Request;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Runs each attempt of a command against the current backend, and queues commands that must be retried or are held
 * (for example during a resharding cutover).
 *
 * <p>While a command is queued, no further requests of its client are served. The command resumes only when the
 * client's other commands have completed or are also queued. This preserves each client's command order without
 * delaying other clients. Confined to one event loop.
 */
final class CommandExecutor {
    private final FleetLoop loop;
    private final Function<RoutingTable, Backend> backends;
    private final CommandDispatcher dispatcher;
    private final MoveWaits moveWaits;

    /** The queued commands of each client, in request order. The client that has waited longest comes first. */
    private final Map<RedisClient, SortedSet<Command>> waiting = new LinkedHashMap<>();

    CommandExecutor(
            FleetLoop loop,
            Function<RoutingTable, Backend> backends,
            CommandDispatcher dispatcher,
            MoveWaits moveWaits) {
        this.loop = loop;
        this.backends = backends;
        this.dispatcher = dispatcher;
        this.moveWaits = moveWaits;
    }

    /** Runs one attempt of a command, taking ownership of the caller's reference to the request. */
    void execute(RedisClient client, Command command, Backend backend) {
        Request request = command.request();
        boolean ownershipTransferred = false;
        try {
            if (command.isPop() && closeIfDraining(client, command)) {
                return;
            }
            if (client.session().database() != 0 && needsDatabase(command.routingMode())) {
                Databases.requireServed(
                        backend.planner().table(), client.session().database());
            }
            client.outages().requireReachable(command, backend);
            ownershipTransferred = backend.tryExecute(command);
            if (!ownershipTransferred) {
                dispatcher.dispatch(client, command, backend);
            }
        } catch (HeldException held) {
            if (command.heldAtNanos().isEmpty() && backend.planner().table().holds()) {
                command.heldAtNanos(OptionalLong.of(loop.nanoTime()));
            }
            enqueue(client, command);
            return;
        } catch (RefusedException refused) {
            if (client.outages().tryWait(command, backend, refused.error())) {
                enqueue(client, command);
                return;
            }
            if (command.routingMode() == RoutingMode.TRANSACTION) { // a retried command may precede the open MULTI
                client.transaction().markAborted();
            }
            client.selection().onRejected(command.spec(), request);
            command.pending().completeWithError(refused.error());
        } finally {
            if (!ownershipTransferred) {
                request.release();
            }
        }
        client.outages().onAttemptEnded();
        if (command.firstFailure() == null) {
            request.discardLargeOffsets(); // frees the argument index, which is not counted toward the memory limit
            // while the request is in flight
        }
        if (command.heldAtNanos().isPresent()) {
            moveWaits.add(loop.nanoTime() - command.heldAtNanos().getAsLong());
            command.heldAtNanos(OptionalLong.empty());
        }
    }

    /** Closes the connection in place of a pop if the router is shutting down, because the job could be lost. */
    private static boolean closeIfDraining(RedisClient client, Command command) {
        boolean closes = client.session().isDraining() && command.sequence() == client.lastCommandSequence();
        if (closes) {
            client.session().closeBefore(command.pending());
        }
        return closes;
    }

    /** A transaction checks its databases itself, because a rejected EXEC must also end it. */
    private static boolean needsDatabase(RoutingMode mode) {
        return mode != RoutingMode.LOCAL && mode != RoutingMode.SUBSCRIBE && mode != RoutingMode.TRANSACTION;
    }

    /** See {@link RedisClient#retry}. */
    void retry(RedisClient client, Command command) {
        command.pending().removeGate();
        enqueue(client, command);
        // Not resumeSoon: if resume is running, the client's later commands are not back in the queue yet.
        loop.eventLoop().execute(() -> resume(client));
    }

    private void enqueue(RedisClient client, Command command) {
        if (command.pending().isDropped()) {
            return;
        }
        command.request().frame().retain();
        waiting.computeIfAbsent(client, unused -> new TreeSet<>(Comparator.comparingLong(Command::sequence)))
                .add(command);
        command.pending().whenDropped(() -> remove(client, command));
        command.session().suspendUntilReplied();
    }

    private void remove(RedisClient client, Command command) {
        SortedSet<Command> queue = waiting.get(client);
        if (queue != null && queue.remove(command)) {
            command.request().release();
            if (queue.isEmpty()) {
                waiting.remove(client);
            }
        }
    }

    void resumeAll() {
        List.copyOf(waiting.keySet()).forEach(this::resume);
    }

    /** Schedules {@link #resume} as a separate event loop task. */
    void resumeSoon(RedisClient client) {
        if (canResume(client)) {
            loop.eventLoop().execute(() -> resume(client));
        }
    }

    private boolean canResume(RedisClient client) {
        SortedSet<Command> queue = waiting.isEmpty() ? null : waiting.get(client);
        return queue != null && queue.size() == client.session().unanswered();
    }

    /** See {@link RedisClient#resume}. */
    void resume(RedisClient client) {
        Backend backend = backends.apply(loop.table());
        if (!canResume(client)) {
            return;
        }
        SortedSet<Command> queue = Objects.requireNonNull(waiting.remove(client));
        client.session().memory().update(); // from now on, the requests are charged to the node connections
        int remaining = queue.size();
        for (Command command : queue) {
            // A later command that is not in the queue may have been executed.
            boolean overtaken = client.lastCommandSequence() - command.sequence() != --remaining
                    && (!backend.mayReorderReads() || client.lastWriteSequence() >= command.sequence());
            Failure failure = command.firstFailure();
            if (failure != null && overtaken) {
                command.request().release();
                if (!loop.mayHaveOutage() && !command.session().isClosing()) {
                    command.pending().setClosesOnOutage(false); // the later commands have another server to go to
                }
                command.pending().completeWithError(failure.error());
            } else if (command.pending().isDropped() || waiting.containsKey(client)) {
                enqueue(client, command);
                command.request().release();
            } else {
                command.request().restoreOffsets();
                execute(client, command, backend);
            }
        }
    }

    /** Returns the memory of a client's queued commands. */
    long queuedBytes(RedisClient client) {
        SortedSet<Command> queue = waiting.isEmpty() ? null : waiting.get(client);
        return queue == null
                ? 0
                : queue.stream()
                        .mapToLong(command ->
                                ReadBuffers.retainedBytes(command.request().frame()))
                        .sum();
    }
}
