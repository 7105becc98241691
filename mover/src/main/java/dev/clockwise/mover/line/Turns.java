package dev.clockwise.mover.line;

import dev.clockwise.Node;
import dev.clockwise.router.node.NodeAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Leaves cores to the clients of a crowded machine. At full speed, the mover and each server keep a core busy, and a
 * command waits milliseconds for one. So while clients are there, batches go one at a time, with a rest after each.
 *
 * <p>Used in the event loop.
 */
public final class Turns {
    /** The rest after each batch. */
    public static final long REST_NANOS = 3_000_000;

    /** A turn gives way only for so long. Else a busy core would cost it a whole time slice at each step. */
    private static final long GIVE_WAY_NANOS = 1_000_000;

    private static final long LOOK_NANOS = 300_000_000;

    /** Turns end after so many looks without clients. A single look can miss them. */
    private static final int LOOKS = 4;

    /** A connection that has just run a command on keys. GETRANGE is how a router reads the fence. */
    private static final Pattern CLIENT = Pattern.compile(
            " name=(?!" + Nodes.MOVER + ").* idle=[01] .* cmd=(?!(" + Visit.NO_KEYS + "|getrange|replconf)[ |])");

    private final Nodes nodes;
    private final Map<Node, Boolean> here = new HashMap<>();
    private List<Line> watched = List.of();
    private long nextLook;
    private int looksLeft;
    private long giveWayUntil;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    Turns(Nodes nodes) {
        this.nodes = nodes;
    }

    /** Whether the mover and those of the servers that are on this machine would leave no core free. */
    public static boolean isCrowded(List<Node> servers) {
        return isCrowded(servers, Runtime.getRuntime().availableProcessors());
    }

    static boolean isCrowded(List<Node> servers, int cores) {
        long local = servers.stream().filter(Turns::isHere).count();
        return local > 0 && local + 1 >= cores;
    }

    private static boolean isHere(Node server) {
        return NodeAddress.of(server).isOnThisMachine();
    }

    /** From now on, turns are taken while clients use one of these servers on this machine. */
    public void watch(List<Line> servers) {
        CompletableFuture<?> unused = CompletableFuture.runAsync(() -> beginToWatch(servers), nodes.loop());
    }

    /** It looks at once, so the first batch knows of the clients. */
    private void beginToWatch(List<Line> servers) {
        watched = servers.stream().filter(line -> isHere(line.node())).toList();
        nextLook = nodes.nanoTime();
        giveWayUntil = nextLook;
        watched.forEach(this::look);
    }

    /** No more turns, because the remaining work cannot wait. */
    public void end() {
        watched = List.of();
    }

    /** Whether batches at a server should {@link #take} turns now. Asking this keeps the answer fresh. */
    public boolean areDueAt(Node server) {
        if (watched.isEmpty() || !here.computeIfAbsent(server, Turns::isHere)) {
            return false;
        }
        long now = nodes.nanoTime();
        if (now - nextLook >= 0) {
            nextLook = now + LOOK_NANOS;
            looksLeft = Math.max(0, looksLeft - 1);
            watched.forEach(this::look);
        }
        return looksLeft > 0;
    }

    private void look(Line server) {
        // If it fails, the next batch at that server fails too.
        CompletableFuture<?> unused = server.ask("CLIENT", "LIST").thenAccept(list -> {
            if (showsClients(list.toString())) {
                looksLeft = LOOKS;
            }
        });
    }

    static boolean showsClients(String list) {
        return CLIENT.matcher(list).find();
    }

    /** Begins a batch when all earlier ones have ended and rested. The result is that of the batch. */
    public <T> CompletableFuture<T> take(Supplier<CompletableFuture<T>> batch) {
        CompletableFuture<T> result = last.thenCompose(rested -> begin(batch));
        last = result.handle((value, problem) -> true).thenCompose(over -> rest());
        return result;
    }

    private <T> CompletableFuture<T> begin(Supplier<CompletableFuture<T>> batch) {
        giveWayUntil = nodes.nanoTime() + GIVE_WAY_NANOS;
        giveWay();
        CompletableFuture<T> result = batch.get();
        giveWay();
        return result;
    }

    /** Call it between the steps of a turn. A router or server that waits for this core then goes first. */
    @SuppressWarnings("ThreadPriorityCheck") // only the delay of others depends on it
    void giveWay() {
        if (givesWay()) {
            Thread.yield();
        }
    }

    boolean givesWay() {
        return !watched.isEmpty() && nodes.nanoTime() - giveWayUntil < 0;
    }

    /**
     * The loop's thread really sleeps, once it has sent all. Else each write of a client would wake it with a changed key,
     * just when the router needs a core for the reply. The keys wait in the socket meanwhile.
     */
    private CompletableFuture<Void> rest() {
        giveWay();
        CompletableFuture<?> unused = nodes.pause(0).thenRun(() -> LockSupport.parkNanos(this, REST_NANOS));
        return nodes.pause(REST_NANOS);
    }
}
