package dev.clockwise.mover.audit;

import dev.clockwise.inspect.Presence;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.audit.Audit.Server;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.replication.Incarnation;
import dev.clockwise.router.internal.replication.ReplicationException;
import dev.clockwise.router.internal.replication.Resync;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the differing keys of an {@link Audit} from their primaries to their replicas. It uses the replication
 * protocol, so it never overwrites a newer value. Not thread-safe.
 */
public final class Repair {

    private final NodeClientFactory clientFactory;
    private final Membership membership;
    private final Function<Holder, Server> serverOf;
    private final List<byte[]> keys;
    private long repaired;

    /**
     * The result of a repair.
     *
     * @param repaired the number of keys copied
     * @param stopReason why the repair stopped early, or null
     */
    public record Outcome(long repaired, @Nullable String stopReason) {}

    Repair(
            NodeClientFactory clientFactory,
            Membership membership,
            Function<Holder, Server> serverOf,
            List<byte[]> keys) {
        this.clientFactory = clientFactory;
        this.membership = membership;
        this.serverOf = serverOf;
        this.keys = keys;
    }

    /**
     * Checks all servers, asks for confirmation, checks them again, and copies the keys. May be called only once.
     *
     * @param isTopologyCurrent returns whether the audited topology is still current
     * @param trusted whether to continue if no router confirms the version. A router with a different version always
     *     stops the repair.
     */
    public Outcome run(BooleanSupplier isTopologyCurrent, boolean trusted, BooleanSupplier confirmation) {
        try {
            check(isTopologyCurrent, trusted);
            if (confirmation.getAsBoolean()) {
                check(isTopologyCurrent, trusted);
                copy();
            }
            return new Outcome(repaired, null);
        } catch (MoveException e) {
            return new Outcome(repaired, e.getMessage());
        }
    }

    private List<Holder> writableNodes() {
        return membership.holders().stream().filter(Holder::receivesWrites).toList();
    }

    /**
     * Verifies that the routers use the audited topology version. A repair records that version on the servers, so a
     * version that the routers do not have would lock them out.
     */
    private void check(BooleanSupplier isTopologyCurrent, boolean trusted) {
        long version = membership.version();
        if (!isTopologyCurrent.getAsBoolean()) {
            throw new MoveException(
                    "the topology has changed since it was read at version " + version + ": run the audit again");
        }
        for (Holder holder : writableNodes()) {
            Server server = serverOf.apply(holder);
            if (server.problem != null) {
                throw new MoveException(
                        holder + " could not be read: run the audit again when it is in sync, or failed over");
            }
            List<Presence> routers = Presence.parseAll(server.client.clients());
            if (routers.isEmpty() && !trusted) {
                throw new MoveException("no router is connected to " + holder + ", so none confirms version " + version
                        + ": if the routers use this same file or store, add --trust-file");
            }
            routers.stream()
                    .filter(router -> router.version() != version)
                    .findFirst()
                    .ifPresent(router -> {
                        throw new MoveException(
                                "router " + router.router() + " serves version " + router.version()
                                        + ", but the specified topology is at version " + version
                                        + ": specify the topology file or store that the router uses, or wait until the router has this version");
                    });
        }
    }

    private void copy() {
        writableNodes().forEach(holder -> await(() -> Incarnation.verify(clientFor(holder), membership, holder)));
        Resync resync = new Resync(membership, this::clientFor, Resync.Pacer.UNTHROTTLED, Resync.OnLoss.KEEP);
        int batchSize = Resync.Pacer.UNTHROTTLED.batchSize();
        for (int from = 0; from < keys.size(); from += batchSize) {
            List<byte[]> batch = keys.subList(from, Math.min(keys.size(), from + batchSize));
            await(() -> resync.repair(batch));
            repaired += batch.size();
        }
    }

    private NodeClient clientFor(Holder holder) {
        return serverOf.apply(holder).client.async().withRawErrors();
    }

    private <T> void await(Supplier<CompletableFuture<T>> step) {
        try {
            clientFactory.runOnEventLoop(step).join();
        } catch (CompletionException e) {
            ReplicationException failed = ReplicationException.of(e);
            throw new MoveException(
                    switch (failed.kind()) {
                        case NEWER_VERSION ->
                            "a server has seen a version above " + membership.version() + ": run the audit again";
                        case DATA_LOST -> failed.text() + ": wait for its resync, or run clockwise recover";
                        default -> failed.text();
                    },
                    e);
        }
    }
}
