package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.reply.ClientEntry;
import dev.clockwise.wire.reply.ClientName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Shuts out the connections that act under an older version: first the fence, then the list, then the kills. */
final class FenceBarrier {
    private static final int LISTED = 3;
    private static final String WHY_BEHIND =
            "it is suspended, cannot reach the store, or follows another copy of the file";

    private final Servers servers;
    private final Document document;
    private final Waits waits;
    private final Tally tally;
    private final MoveOptions options;

    /** A connection of a router or a mover, as the server of {@code line} lists it. */
    private record Client(AsyncNodeClient line, long id, String name, long version, boolean isRouter) {}

    FenceBarrier(Job job, Servers servers) {
        this.servers = servers;
        this.document = job.document();
        this.waits = job.waits();
        this.tally = job.tally();
        this.options = job.options();
    }

    /** Comes before a server is touched. A move that the routers cannot follow would leave the keys out of their reach. */
    void requireRouters(long begun) {
        require(
                awaitRouters(
                        patienceForStart(),
                        routers -> obstacle(routers, begun).isEmpty() && mayShutOut(behind(routers, begun))),
                begun);
    }

    private Duration patienceForStart() {
        return options.patience().multipliedBy(3);
    }

    private void require(List<Client> routers, long begun) {
        obstacle(routers, begun).ifPresent(why -> {
            throw MoveException.retryable(why);
        });
        Set<String> late = behind(routers, begun);
        if (!mayShutOut(late)) {
            throw new MoveException(
                    "router " + Wording.list(List.copyOf(late), LISTED) + " has not followed to version " + begun
                            + " (" + WHY_BEHIND
                            + "), and the switch would put it out of service: repair or stop it, or add --force");
        }
    }

    private boolean mayShutOut(Set<String> routers) {
        return routers.isEmpty() || options.forced();
    }

    /** A router connects to all targets when it hears of a move. Those that have not heard of it are shut out later. */
    private Optional<String> obstacle(List<Client> routers, long begun) {
        Set<String> absent = behind(routers, begun);
        Set<String> following = names(routers);
        following.removeAll(absent);
        if (following.isEmpty() && !absent.isEmpty()) {
            return Optional.of("no router follows this topology (" + Wording.list(List.copyOf(absent), LISTED)
                    + " did not hear of the move): name the very file or store that the routers follow");
        }
        for (AsyncNodeClient target : servers.targets()) {
            Set<String> outside = new TreeSet<>(following);
            outside.removeAll(names(
                    routers.stream().filter(each -> each.line().equals(target)).toList()));
            if (!outside.isEmpty()) {
                return Optional.of("router " + Wording.list(List.copyOf(outside), LISTED) + " has no connection to "
                        + Nodes.place(target.node()) + ": see its log, and check the address, the firewall and TLS");
            }
        }
        return Optional.empty();
    }

    private static Set<String> names(List<Client> clients) {
        return clients.stream().map(Client::name).collect(Collectors.toCollection(TreeSet::new));
    }

    /** M2. */
    void againstMovers(long version) {
        raiseFences(servers.targets(), version);
        kill(list(servers.targets()), client -> !client.isRouter() && client.version() < version);
    }

    /**
     * M6. It does not wait for the routers that have not even reached the version {@code begun}. Without force, it does
     * nothing and returns false if a router has not heard of the hold.
     */
    boolean againstRouters(long version, long begun) {
        return seal(version, version, begun);
    }

    /** Raises the fences, and ends the connections of routers below {@code version}. */
    private boolean seal(long fence, long version, long begun) {
        long start = waits.nanoTime();
        Predicate<List<Client>> confirmed = routers -> allConfirm(routers, version, begun);
        if (!mayShutOut(behind(awaitRouters(options.patience(), confirmed), version))) {
            return false;
        }
        raiseFences(servers.all(), fence);
        // A new connection may have slipped in before the fence. It gets the rest of the time.
        List<Client> routers = awaitRouters(options.patience().minus(waits.since(start)), confirmed);
        for (String router : kill(routers, client -> client.version() < version)) {
            tally.note("router " + router + " did not confirm the hold in time, so its late connections were closed");
        }
        return true;
    }

    private static boolean allConfirm(List<Client> routers, long version, long begun) {
        Set<String> absent = behind(routers, begun);
        for (Client each : routers) {
            if (each.version() < version && !absent.contains(each.name())) {
                return false;
            }
        }
        return true;
    }

    /** Waits some time until each router that has reached {@code begun} has heard of a later version too. */
    void awaitHeard(long version, long begun) {
        awaitRouters(options.patience(), routers -> behind(routers, begun).containsAll(behind(routers, version)));
    }

    /**
     * Waits until the routers are prepared for the move, and reports those that do not follow. Then it rehearses M6
     * against nobody. The first run of code is slow, and the first fence of a server needs the store.
     */
    void prepareHold(long begun) {
        List<Client> last = awaitRouters(
                patienceForStart(),
                routers -> behind(routers, begun).isEmpty()
                        && obstacle(routers, begun).isEmpty());
        require(last, begun);
        for (String router : behind(last, begun)) {
            tally.note("router " + router + " has not followed to version " + begun
                    + ", and is shut out until it does: " + WHY_BEHIND);
        }
        seal(begun, 0, begun);
    }

    /** The routers that have no connection of this version. */
    private static Set<String> behind(List<Client> routers, long version) {
        Set<String> names = names(routers);
        routers.stream().filter(each -> each.version() >= version).forEach(each -> names.remove(each.name()));
        return names;
    }

    /** Lists the connections of routers until they are as wanted, or the time is over. It asks less often as time passes. */
    private List<Client> awaitRouters(Duration patience, Predicate<List<Client>> wanted) {
        long start = waits.nanoTime();
        while (true) {
            List<Client> routers =
                    list(servers.all()).stream().filter(Client::isRouter).toList();
            routers.forEach(this::requireSameDocument);
            if (wanted.test(routers) || waits.since(start).compareTo(patience) >= 0) {
                return routers;
            }
            waits.pause(waits.since(start).dividedBy(8).plusNanos(500_000));
        }
    }

    private void raiseFences(List<AsyncNodeClient> lines, long version) {
        waits.each(lines, line -> line.raiseFence(version));
    }

    /** Returns the names of those that it has killed. */
    private Set<String> kill(List<Client> clients, Predicate<Client> late) {
        List<Client> doomed = clients.stream().filter(late).toList();
        waits.each(doomed, client -> client.line().ask("CLIENT", "KILL", "ID", client.id()));
        return names(doomed);
    }

    /** A router that is ahead of the store would seem to confirm every hold. */
    private void requireSameDocument(Client router) {
        if (router.version() > document.own().version()) {
            document.read();
            document.requireStill(document.own());
            throw new MoveException("router " + router.name() + " has version " + router.version()
                    + ", so it follows another document: give all routers one source");
        }
    }

    private List<Client> list(List<AsyncNodeClient> lines) {
        List<List<ClientEntry>> lists = waits.each(lines, AsyncNodeClient::clients);
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            for (ClientEntry entry : lists.get(i)) {
                ClientName name = entry.name();
                // Subscriptions and presence records have no version. They carry no keys.
                if (name.hasVersion()) {
                    clients.add(new Client(lines.get(i), entry.id(), name.owner(), name.version(), !name.isMover()));
                }
            }
        }
        return clients;
    }
}
