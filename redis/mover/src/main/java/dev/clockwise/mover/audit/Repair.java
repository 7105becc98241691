package dev.clockwise.mover.audit;

import dev.clockwise.inspect.Presence;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.mover.audit.Audit.Server;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.replication.Incarnation;
import dev.clockwise.router.replication.Refill;
import dev.clockwise.router.replication.StepException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the differing keys of an {@link Audit} from their primaries to their replicas, as a write does. So it never overwrites
 * a newer value. Not thread-safe.
 */
public final class Repair {

    private final Nodes nodes;
    private final Membership membership;
    private final Function<Holder, Server> servers;
    private final List<byte[]> keys;
    private long repaired;

    /**
     * How it ended.
     *
     * @param repaired so many keys were copied
     * @param stopped why it ended early; else null
     */
    public record Outcome(long repaired, @Nullable String stopped) {}

    Repair(Nodes nodes, Membership membership, Function<Holder, Server> servers, List<byte[]> keys) {
        this.nodes = nodes;
        this.membership = membership;
        this.servers = servers;
        this.keys = keys;
    }

    /**
     * Checks all servers, asks for consent, checks them again, and copies. Call it once.
     *
     * @param unchanged reports whether the topology is still the one of the audit
     * @param trusted whether to go on where no router confirms the version. A router that contradicts always stops it.
     */
    public Outcome run(BooleanSupplier unchanged, boolean trusted, BooleanSupplier consent) {
        try {
            check(unchanged, trusted);
            if (consent.getAsBoolean()) {
                check(unchanged, trusted);
                copy();
            }
            return new Outcome(repaired, null);
        } catch (MoveException e) {
            return new Outcome(repaired, e.getMessage());
        }
    }

    private List<Holder> live() {
        return membership.holders().stream().filter(Holder::takesWrites).toList();
    }

    /** A repair raises the version at the servers. With that of a draft, they would refuse the routers' writes. */
    private void check(BooleanSupplier unchanged, boolean trusted) {
        long version = membership.version();
        if (!unchanged.getAsBoolean()) {
            throw new MoveException(
                    "the topology has changed since it was read at version " + version + ": run the audit again");
        }
        for (Holder holder : live()) {
            Server server = servers.apply(holder);
            if (server.problem != null) {
                throw new MoveException(
                        holder + " could not be read: run the audit again when it is in sync, or failed over");
            }
            List<Presence> routers = Presence.in(server.client.clients());
            if (routers.isEmpty() && !trusted) {
                throw new MoveException("no router is connected to " + holder + ", so none confirms version " + version
                        + ": if the routers follow this very file or store, add --trust-file");
            }
            routers.stream()
                    .filter(router -> router.version() != version)
                    .findFirst()
                    .ifPresent(router -> {
                        throw new MoveException("router " + router.router() + " serves version " + router.version()
                                + ", and the topology has version " + version
                                + ": name the file or store that it follows, or wait until it has this version");
                    });
        }
    }

    private void copy() {
        live().forEach(holder -> await(() -> Incarnation.verify(link(holder), membership, holder)));
        Refill refill = new Refill(membership, this::link, Refill.Pace.FULL, Refill.OnLoss.KEEP);
        int page = Refill.Pace.FULL.page();
        for (int from = 0; from < keys.size(); from += page) {
            List<byte[]> some = keys.subList(from, Math.min(keys.size(), from + page));
            await(() -> refill.repair(some));
            repaired += some.size();
        }
    }

    private NodeClient link(Holder holder) {
        return servers.apply(holder).client.line().withRawErrors();
    }

    private <T> void await(Supplier<CompletableFuture<T>> step) {
        try {
            nodes.inLoop(step).join();
        } catch (CompletionException e) {
            StepException failed = StepException.of(e);
            throw new MoveException(
                    switch (failed.kind()) {
                        case NEWER ->
                            "a server has seen a version above " + membership.version() + ": run the audit again";
                        case LOST -> failed.text() + ": wait for its refill, or run clockwise recover";
                        default -> failed.text();
                    },
                    e);
        }
    }
}
