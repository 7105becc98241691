package dev.clockwise.router.internal.identity;

import dev.clockwise.Node;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.internal.fence.ReservedHashes;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.topology.internal.text.Runbook;
import dev.clockwise.wire.internal.reply.EvictionScope;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports unreplicated servers that have lost their {@link Mark}, and so their keys. Thread-safe.
 *
 * <p>The first router to miss a mark restores it, so the others would never notice. That router therefore only adds a
 * {@link Mark#MISSING_PREFIX} field, and every router reports what it reads. A flush deletes these fields and the record of
 * a {@link RouterFlush}, so all that a server has are about its latest flush or empty restart.
 */
public final class DataLossDetector {

    /** How long a loss is a health problem. */
    public static final Duration REPORT_DURATION = Duration.ofHours(1);

    /** How long the record of a {@link RouterFlush} may take to arrive once the server has finished the flush. */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(DataLossDetector.class);
    private static final Pattern MISSING_FIELD = Pattern.compile(Mark.MISSING_PREFIX + "[0-9]{1,15}");
    private static final List<String> MARK_PREFIXES =
            List.of(Mark.FLEET_PREFIX, Mark.NODE_PREFIX, Mark.MISSING_PREFIX, Mark.UNVERIFIED, Mark.FLUSHED);
    private static final String SAME_RUN = "flushed";
    private static final String NEW_RUN = "restarted";
    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

    /** The content of a {@link Mark#MISSING_PREFIX} field. */
    private record Loss(Instant noticedAt, boolean restarted) {
        String describe() {
            return (restarted
                            ? "the server was found empty after a restart at "
                            : "the server was flushed directly at ")
                    + Instant.ofEpochSecond(noticedAt.getEpochSecond());
        }
    }

    /** A loss that is reported unless the record of a router's flush arrives by the deadline. */
    private record Suspicion(Instant noticedAt, long deadlineNanos) {}

    /** What is known about the server at one node's address. */
    private static final class Server {
        final String address;

        /** The run id under which the mark was last seen; null if its absence would prove nothing. */
        @Nullable
        String markedRunId;

        volatile @Nullable Suspicion suspicion;

        @Nullable
        Loss reported;

        String reportedRunId = "";

        /** Whether the address now leads to data from before the reported loss, such as a backup. */
        boolean restored;

        Server(String address) {
            this.address = address;
        }

        boolean isNew(Loss loss) {
            return reported == null || loss.noticedAt().isAfter(reported.noticedAt());
        }
    }

    private final Supplier<Instant> clock;
    private final LongSupplier nanoClock;
    private Map<String, Server> serversById = Map.of();
    private Map<String, Server> joiningById = Map.of();

    /** The servers that are no longer watched, as after replication was enabled, but whose loss is still reported. */
    private final Map<String, Server> formerById = new HashMap<>();

    private final Map<String, Long> countsById = new HashMap<>();

    public DataLossDetector(Supplier<Instant> clock, LongSupplier nanoClock) {
        this.clock = clock;
        this.nanoClock = nanoClock;
    }

    /**
     * Sets the nodes whose servers have the only copies of keys, and those that will after a move. Of the latter, only the
     * mark is noted, so that a loss right after the cutover is noticed. A node with a new address starts without a history.
     */
    public synchronized void watch(List<Node> nodes, List<Node> joining) {
        Map<String, Server> serving = serversOf(nodes);
        joiningById = serversOf(joining);
        formerById.putAll(serversById);
        formerById.keySet().removeAll(serving.keySet());
        formerById.values().removeIf(server -> server.reported == null || !isRecent(server.reported));
        serversById = serving;
        countsById.keySet().retainAll(serversById.keySet());
    }

    private Map<String, Server> serversOf(List<Node> nodes) {
        return nodes.stream()
                .collect(Collectors.toMap(
                        Node::id,
                        node -> serverOf(node).orElseGet(() -> new Server(ExpectedIdentities.serverOf(node)))));
    }

    private Optional<Server> serverOf(Node node) {
        return Stream.of(serversById, joiningById)
                .flatMap(byId -> Stream.ofNullable(byId.get(node.id())))
                .filter(server -> server.address.equals(ExpectedIdentities.serverOf(node)))
                .findFirst();
    }

    /**
     * Starts a check, and returns the function that completes it with the server's identity. Call this before the mark is
     * read, because what other connections learn in the meantime may be newer than the reply. Call the function before the
     * mark is restored. Its future never fails.
     */
    public synchronized Function<ServerIdentity, CompletableFuture<?>> startCheck(Node node, NodeClient client) {
        long startNanos = nanoClock.getAsLong();
        Server server = serverOf(node).orElse(null);
        String markedRunId = server == null ? null : server.markedRunId;
        return identity -> server == null || !identity.markReadable()
                ? DONE
                : (isUnmarked(identity)
                                ? recordMissingMark(server, markedRunId, identity, client)
                                : examineMark(node, server, identity, client, startNanos))
                        .exceptionally(error -> null);
    }

    /** Other fields, such as the {@link OwnerRecord}s, may have been written right after a flush by a process that missed it. */
    private static boolean isUnmarked(ServerIdentity identity) {
        return identity.incarnation().isEmpty()
                && identity.fields().keySet().stream()
                        .noneMatch(field -> MARK_PREFIXES.stream().anyMatch(field::startsWith));
    }

    private synchronized CompletableFuture<?> recordMissingMark(
            Server server, @Nullable String markedRunId, ServerIdentity identity, NodeClient client) {
        boolean sameRun = identity.runId().equals(markedRunId);
        if (markedRunId == null) {
            return DONE;
        }
        // A server with keys may have loaded a snapshot from before it was marked.
        if (joiningById.containsValue(server) || (!sameRun && !identity.isEmpty())) {
            server.markedRunId = null;
            return DONE;
        }
        return ReservedHashes.set(
                client,
                ReservedKeys.REPLICATION,
                Map.of(Mark.MISSING_PREFIX + clock.get().toEpochMilli(), sameRun ? SAME_RUN : NEW_RUN));
    }

    private synchronized CompletableFuture<?> examineMark(
            Node node, Server server, ServerIdentity identity, NodeClient client, long startNanos) {
        // When replication ends, the mover deletes its state together with the mark.
        boolean mayBeDeleted = identity.hasCurrentIncarnation();
        server.markedRunId = mayBeDeleted || identity.fields().containsKey(Mark.UNVERIFIED) ? null : identity.runId();
        if (joiningById.containsValue(server)) {
            return DONE;
        }
        List<String> fields = identity.fields().keySet().stream()
                .filter(MISSING_FIELD.asMatchPredicate())
                .toList();
        server.restored = fields.isEmpty() && !identity.runId().equals(server.reportedRunId);
        Loss loss = fields.stream()
                .map(field -> new Loss(
                        Instant.ofEpochMilli(Long.parseLong(field.substring(Mark.MISSING_PREFIX.length()))),
                        identity.field(field).equals(NEW_RUN)))
                .min(Comparator.comparing(Loss::noticedAt))
                .filter(first -> server.isNew(first) && isRecent(first))
                .orElse(null);
        if (loss == null || identity.fields().containsKey(Mark.FLUSHED)) {
            return DONE;
        }
        Suspicion suspicion = server.suspicion;
        if (suspicion == null || !suspicion.noticedAt().equals(loss.noticedAt())) {
            return client.info("memory").thenCompose(memory -> suspectOrDismiss(server, loss, memory, fields, client));
        }
        if (startNanos - suspicion.deadlineNanos() >= 0) {
            report(node, server, loss, identity.runId());
        }
        return DONE;
    }

    private CompletableFuture<?> suspectOrDismiss(
            Server server, Loss loss, InfoReply memory, List<String> fields, NodeClient client) {
        if (!memory.has("maxmemory_policy") || EvictionScope.of(memory) == EvictionScope.ALL_KEYS) {
            // The mark may have been evicted. The policy may have changed by the time another router reads the fields.
            return client.execute("HDEL", ReservedKeys.REPLICATION, fields);
        }
        // Redis 7.4 and newer serve other connections while the flushing one waits for the memory to be freed.
        if (memory.number("lazyfree_pending_objects") == 0) {
            server.suspicion = new Suspicion(loss.noticedAt(), nanoClock.getAsLong() + GRACE_PERIOD.toNanos());
        }
        return DONE;
    }

    private void report(Node node, Server server, Loss loss, String runId) {
        server.reported = loss;
        server.reportedRunId = runId;
        countsById.merge(node.id(), 1L, Long::sum);
        LOG.error(
                "node {} at {} has lost its data: {}; see {}",
                node.quotedId(),
                NodeAddress.of(node),
                loss.describe(),
                Runbook.SERVER_RETURNS_EMPTY);
    }

    private boolean isRecent(Loss loss) {
        return clock.get().isBefore(loss.noticedAt().plus(REPORT_DURATION));
    }

    /** Returns the node's latest loss, if it was within the {@link #REPORT_DURATION} and the data was not restored. */
    public synchronized Optional<HealthProblem> problemOf(Node node) {
        return serverOf(node)
                .or(() -> Optional.ofNullable(formerById.get(node.id()))
                        .filter(server -> server.address.equals(ExpectedIdentities.serverOf(node))))
                .filter(server -> !server.restored)
                .map(server -> server.reported)
                .filter(this::isRecent)
                .map(loss -> new HealthProblem(HealthCause.DATA_LOST, node, loss.describe()));
    }

    /** Returns the number of losses that were reported for a node. */
    public synchronized long countOf(Node node) {
        return countsById.getOrDefault(node.id(), 0L);
    }
}
