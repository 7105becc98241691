package dev.clockwise.router.backend;

import dev.clockwise.Node;
import dev.clockwise.router.node.Call;
import dev.clockwise.router.route.Plan;
import dev.clockwise.router.route.Planner;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.Treatment;
import dev.clockwise.wire.reply.ScanCursor;
import dev.clockwise.wire.resp.Value;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Executes commands on the nodes of one routing table. It decides which keys may be used together, where a command goes, what
 * follows a redirect or failure, and when a reply may be released.
 *
 * <p>Each table has its own instance in each event loop, and the next table may select another implementation. So callers obtain
 * the backend for every attempt of a command. A method that throws {@code RefusedException} or {@code HeldException} has sent
 * nothing. Not thread-safe.
 */
public interface Backend {

    /** Returns the planner, which groups keys and selects their nodes. */
    Planner planner();

    /** Returns the redirect policy for dedicated connections. On shared connections, the backend follows redirects itself. */
    RedirectPolicy redirects();

    /** Returns whether clients may use a command. */
    boolean supports(CommandSpec spec);

    /** Returns whether a command must wait until all earlier commands of its client have their replies. */
    boolean requiresEmptyPipeline(Treatment treatment);

    /** Returns whether a failed read may be retried after later reads of the same client have run. */
    boolean mayReorderReads();

    /**
     * Executes a command that needs no command code, such as one with a single key. Every attempt of every command is offered
     * here first.
     *
     * @return true if the backend has taken over the command, and the caller's reference to its request
     */
    boolean tryExecute(Command command);

    /** Sends a command to the nodes of its plan on shared connections, and completes its reply. */
    void send(Command command, ReplyJoiner joiner);

    /** Sends a read on behalf of a command to one node. The call must not write, because it is not replicated. */
    void sendRead(Command command, Node node, Call call);

    /** Returns a function that reads the next page of a cursor at one node. */
    Function<ScanCursor, CompletableFuture<List<Value>>> scanner(ClientContext client, Node node);

    /** Refuses a blocking or queued command that exceeds a limit of this backend, before it occupies a connection. */
    void checkLimits(Command command);

    /** Sends a blocking command. {@code call} has its frame, and receives the result. */
    void sendBlocking(Command command, DedicatedConnection connection, Call call);

    /** Sends MULTI, the queued commands and EXEC to each node of a transaction. */
    void sendTransaction(Command exec, List<TransactionPart> parts);

    /** Merges the replies to the parts of a plan. */
    @FunctionalInterface
    interface ReplyJoiner {
        /** Returns a reply that the caller owns, and leaves the given replies unchanged. */
        ByteBuf join(CommandSpec spec, Plan plan, ByteBuf[] replies, ClientContext client);
    }
}
