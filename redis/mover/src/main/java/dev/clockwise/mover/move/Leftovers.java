package dev.clockwise.mover.move;

import dev.clockwise.Topology;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.mover.audit.Removal;
import dev.clockwise.mover.copy.Sides;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.document.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;

/**
 * M9: removes the keys that a move has left at servers that do not own them. After a switch these are the originals, and
 * after a cancel the copies.
 *
 * <p>At the end the fence of each such server is raised above the versions of the move. So a later mover sees where the work
 * is unfinished. In doubt the keys stay, and a {@link MoveException} reports why.
 */
final class Leftovers {
    private static final int MAX_ATTEMPTS = 3;
    private static final int MAX_RESTARTS = 20;
    private static final String FORCE = ": check that before you use --force";

    private final Job job;
    private final Document document;
    private final Waits waits;
    private final Revision last;
    private final boolean switched;
    private final Topology present;
    private final MovingKeys leaving;

    /**
     * What the operator answers for.
     *
     * @param named the servers of these topologies belong to the fleet
     * @param forced so do all others, and the new owners have lost nothing
     */
    record Trust(List<Topology> named, boolean forced) {
        static Trust in(Topology... named) {
            return new Trust(List.of(named), false);
        }

        private boolean covers(AsyncNodeClient line) {
            String server = MovingKeys.server(line.node());
            return forced
                    || named.stream()
                            .flatMap(topology -> topology.nodes().stream())
                            .anyMatch(node -> MovingKeys.server(node).equals(server));
        }
    }

    /** {@code last} is the last document of the move that is not plain. */
    private Leftovers(Job job, Revision last, boolean switched) {
        Topology next = last.next().orElseThrow();
        this.job = job;
        this.document = job.document();
        this.waits = job.waits();
        this.last = last;
        this.switched = switched;
        this.present = switched ? next : last.topology();
        MovingKeys moving =
                MovingKeys.of(last.topology(), next).withCopies(last.storedReplicas(), last.nextStoredReplicas());
        this.leaving = switched ? moving : moving.reversed();
    }

    /** Removes the originals of a move that has switched just now. Without known keys, the targets save first. */
    static void removeOriginals(Job job, Revision hold, KnownKeys known) {
        new Leftovers(job, hold, true).remove(known, fence -> true, Trust.in(hold.topology()));
    }

    /**
     * Removes the copies of a move that was cancelled just now. If another mover has made them, the server's fence must show
     * that. Else this may be a document that no router follows, and the "copies" are the routers' keys.
     */
    static void removeCopies(Job job, Revision last) {
        LongPredicate copiedTo = fence -> job.tally().hasTouchedServers() || Nodes.isFenceOfAMove(job.source(), fence);
        new Leftovers(job, last, false)
                .remove(KnownKeys.NONE, copiedTo, Trust.in(last.next().orElseThrow()));
    }

    /** Finishes the removal after the last move, if the topology has not changed since. */
    static void finishEarlier(Job job, Revision plain, Trust trust) {
        Optional<Revision> earlier = Optional.of(plain);
        while (earlier.filter(each -> serves(each, plain.topology())).isPresent()) {
            earlier = job.document().entry(earlier.orElseThrow().version() - 1).map(HistoryEntry::revision);
        }
        earlier.filter(last -> plain.completes(last)
                        || (LastMove.same(last.topology(), plain.topology())
                                && last.storedReplicas() == plain.storedReplicas()))
                .map(last -> new Leftovers(job, last, plain.completes(last)))
                .ifPresent(left -> left.remove(KnownKeys.NONE, left.versionsOfMove(), trust));
    }

    static boolean serves(Revision revision, Topology topology) {
        return revision.state() == Revision.State.PLAIN && LastMove.same(revision.topology(), topology);
    }

    private LongPredicate versionsOfMove() {
        long version = last.version();
        while (document.entry(version - 1)
                .flatMap(entry -> entry.revision().next())
                .isPresent()) {
            version--;
        }
        long first = version;
        return fence -> fence >= first && fence <= last.version();
    }

    private void remove(KnownKeys known, LongPredicate unfinished, Trust trust) {
        if (!leaving.isReplicated()) {
            Removal.requireNoCopies(present);
        }
        Sides sides = Sides.of(leaving).inSyncBy(last);
        for (int tries = 1, restarts = 0; ; ) {
            Revision plain = document.read();
            if (!serves(plain, present) || plain.storedReplicas() != leaving.copiesAfter()) {
                throw new MoveException(document.changed(plain));
            }
            try (Servers servers = new Servers(job, plain, sides.inSyncBy(plain))) {
                new Pass(servers, plain, trust, tries == MAX_ATTEMPTS).run(known, unfinished);
                return;
            } catch (MoveException e) {
                // Routers publish a version for each step of a failover or a return. A pass that one of those ends is
                // not a failed attempt.
                boolean superseded = plain.replication().isPresent()
                        && !document.isStill(plain)
                        && !waits.isStopped()
                        && restarts++ < MAX_RESTARTS;
                if (!superseded && (!e.isRetryable() || tries++ == MAX_ATTEMPTS)) {
                    throw e;
                }
                waits.backOff(superseded ? restarts : tries - 1);
            }
        }
    }

    /** One try, on connections of its own. Here the sources hold the leftovers, and the targets own these keys. */
    private final class Pass {
        private final Servers servers;
        private final Revision plain;
        private final Trust trust;
        private final boolean lastTry;
        private final Map<AsyncNodeClient, MoveException> silent;

        /** Why some servers keep their leftovers. */
        private final List<String> spared = new ArrayList<>();

        Pass(Servers servers, Revision plain, Trust trust, boolean lastTry) {
            this.servers = servers;
            this.plain = plain;
            this.trust = trust;
            this.lastTry = lastTry;
            this.silent = servers.silent();
        }

        void run(KnownKeys known, LongPredicate unfinished) {
            List<AsyncNodeClient> holders = servers.sources().stream()
                    .filter(line -> answers(line) && isToBeSwept(line, unfinished))
                    .toList();
            boolean onlyCopies = switched && leaving.copiesAfter() == 1;
            // This comes first. Whoever forces for another reason must have heard of a loss.
            if (onlyCopies && !(holders.isEmpty() && spared.isEmpty())) {
                requireSafeCopy();
            }
            if (!holders.isEmpty()) {
                servers.requireApart(silent.keySet());
                if (onlyCopies && known.equals(KnownKeys.NONE)) {
                    waits.meanwhile(servers::keepAlive);
                    new Durability(job).ensure(holders, servers.targets());
                }
                if (switched) {
                    waits.meanwhile(servers::keepAlive);
                    new TargetReplicas(
                                    job,
                                    servers.targets().stream()
                                            .filter(line -> !silent.containsKey(line))
                                            .toList())
                            .await();
                }
                sweep(holders, known);
            }
            if (!spared.isEmpty()) {
                throw new MoveException(spared.get(0));
            }
        }

        /** A server outside the fleet may have been stopped on purpose. */
        private boolean answers(AsyncNodeClient holder) {
            MoveException silence = silent.get(holder);
            if (silence != null && trust.covers(holder)) {
                spare(silence);
            }
            return silence == null;
        }

        private boolean isToBeSwept(AsyncNodeClient holder, LongPredicate unfinished) {
            long fence = waits.await(holder.fence());
            if (!unfinished.test(fence)) {
                return false;
            }
            if (!trust.covers(holder)) { // another fleet can have the same fence
                spared.add(Nodes.place(holder.node()) + " is not in the fleet and may have another use now" + FORCE);
                return false;
            }
            // A silent owner may be this very server. But a move raises no fence before it has found its servers apart.
            Optional<MoveException> silence =
                    silenceOfAnOwner().filter(any -> !versionsOfMove().test(fence));
            silence.ifPresent(this::spare);
            return silence.isEmpty();
        }

        private Optional<MoveException> silenceOfAnOwner() {
            return servers.targets().stream()
                    .filter(silent::containsKey)
                    .findFirst()
                    .map(silent::get);
        }

        private void spare(MoveException silence) {
            if (silence.isRetryable() && !lastTry) {
                throw silence;
            }
            spared.add(String.valueOf(silence.getMessage()));
        }

        /** A restart and a flush end the fence of the hold. Whoever writes it again knows a later version. */
        private void requireSafeCopy() {
            silenceOfAnOwner().ifPresent(silence -> {
                job.tally().keepOriginals();
                throw silence;
            });
            for (AsyncNodeClient owner : servers.targets()) {
                if (!trust.forced() && !waits.await(owner.hasFenceOfThisRun(last.version()))) {
                    job.tally().keepOriginals();
                    throw new MoveException("node " + owner.node().quotedId()
                            + " seems to have been restarted, flushed or failed over" + FORCE);
                }
            }
        }

        private void sweep(List<AsyncNodeClient> holders, KnownKeys known) {
            job.tally().step(Step.REMOVE);
            List<AsyncNodeClient> owners = switched ? servers.targets() : List.of();
            waits.each(owners, line -> line.ask("PING"));
            document.read(); // Whoever wants to change the topology from now on sees these connections.
            AtomicLong deleted = new AtomicLong();
            waits.meanwhile(() -> {
                job.tally().removed(deleted.getAndSet(0));
                document.requireStill(plain);
                servers.keepAlive();
            });
            try {
                servers.sweep(holders, leaving, known, plain, batch -> {
                    deleted.addAndGet(batch);
                    owners.forEach(Leftovers::requireUnbroken);
                });
            } finally {
                job.tally().removed(deleted.getAndSet(0));
            }
            // While originals are left, their owners keep the fence of the hold.
            waits.each(
                    holders.stream()
                            .filter(line -> spared.isEmpty() || !owners.contains(line))
                            .toList(),
                    line -> line.raiseFence(plain.version()));
        }
    }

    private static void requireUnbroken(AsyncNodeClient owner) {
        if (owner.isBroken()) {
            throw MoveException.retryable(
                    "the connection to node " + owner.node().quotedId() + " was lost");
        }
    }
}
