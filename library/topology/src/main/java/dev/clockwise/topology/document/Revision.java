package dev.clockwise.topology.document;

import dev.clockwise.Topology;
import dev.clockwise.topology.text.Wording;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.zip.CRC32;

/**
 * All that one topology document says. Immutable.
 *
 * @param version rises with every publish; the epoch of the topology rises only with who owns what
 * @param topology who owns the keys now
 * @param state how far a move has come
 * @param next who owns the keys after the move; present unless the state is plain
 * @param deadline from when anybody may end the hold; present while holding, and while keys are held
 * @param held the {@linkplain #digest digests} of big keys whose writes must wait while they are copied; sorted
 * @param replication which nodes are in sync; empty if each key is stored at its owner only
 */
public record Revision(
        long version,
        Topology topology,
        State state,
        Optional<Topology> next,
        Optional<Instant> deadline,
        List<Long> held,
        Optional<Replication> replication) {

    /** How far a move has come. */
    public enum State {
        /** No keys move. */
        PLAIN,
        /** Keys are copied to their next owners. Their present owners serve them. */
        COPYING,
        /** Commands for the keys that move must wait for the switch. */
        HOLDING;

        /** The state as documents spell it. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Refuses parts that do not fit together. */
    public Revision {
        if (version < 0) {
            throw new IllegalArgumentException("version must be 0 or more (was " + version + ")");
        }
        requireField("next", state, state != State.PLAIN, next.isPresent());
        held = held.isEmpty() ? List.of() : List.copyOf(new TreeSet<>(held));
        if (state != State.COPYING) {
            requireField("held", state, false, !held.isEmpty());
        }
        requireField("deadline", state, state == State.HOLDING || !held.isEmpty(), deadline.isPresent());
        if (next.isPresent() && next.get().epoch() <= topology.epoch()) {
            throw new IllegalArgumentException("the epoch of next must be above " + topology.epoch() + " (was "
                    + next.get().epoch() + "): raise it");
        }
    }

    /** A revision that is not replicated. */
    public Revision(
            long version,
            Topology topology,
            State state,
            Optional<Topology> next,
            Optional<Instant> deadline,
            List<Long> held) {
        this(version, topology, state, next, deadline, held, Optional.empty());
    }

    private static void requireField(String field, State state, boolean needed, boolean present) {
        if (needed != present) {
            throw new IllegalArgumentException("state " + state.word() + (needed ? " must have " : " must not have ")
                    + field + (needed ? ": add it" : ": remove it") + ", or change the state");
        }
    }

    /** A plain revision whose version is the epoch, as in a document that names no version. */
    public static Revision of(Topology topology) {
        return of(topology.epoch(), topology);
    }

    /** A plain revision. */
    public static Revision of(long version, Topology topology) {
        return new Revision(version, topology, State.PLAIN, Optional.empty(), Optional.empty(), List.of());
    }

    /**
     * The plain revision that follows this one. The epoch of {@code changed} is ignored: the present epoch stays if the
     * placement fingerprint stays, and else rises by one. Replication stays as it is.
     */
    public Revision then(Topology changed) {
        boolean sameOwners = changed.placementFingerprint().equals(topology.placementFingerprint());
        return of(nextVersion(), changed.withEpoch(sameOwners ? topology.epoch() : topology.nextEpoch()))
                .withReplication(replication.flatMap(Replication::withoutMove));
    }

    /** The plain revision that follows this one with other states of its nodes. It ends a move without a switch. */
    public Revision thenMembers(Replication section) {
        return then(topology).withReplication(section.withoutMove());
    }

    /** The plain revision that follows this holding one, and switches to the next topology. */
    public Revision thenSwitched() {
        Topology after = next.orElseThrow();
        return then(after).withReplication(replication.flatMap(section -> section.switchedTo(after, nextVersion())));
    }

    /** The revision that follows this one and begins to copy keys to their owners in {@code target}. */
    public Revision thenCopying(Topology target) {
        Optional<Topology> after = Optional.of(target.withEpoch(topology.nextEpoch()));
        return new Revision(nextVersion(), topology, State.COPYING, after, Optional.empty(), List.of(), replication);
    }

    /** The revision that follows this copying one and holds the writes of some keys: at least one, and only these. */
    public Revision thenPausing(Collection<byte[]> keys, Instant until) {
        List<Long> digests = keys.stream().map(Revision::digest).toList();
        return new Revision(nextVersion(), topology, State.COPYING, next, Optional.of(until), digests, replication);
    }

    /** What a document names a held key by: the CRC-32 of all its bytes. Another key with that digest only waits too. */
    public static long digest(byte[] key) {
        CRC32 sum = new CRC32();
        sum.update(key);
        return sum.getValue();
    }

    /** Whether {@link #held} names a key. */
    public boolean isHeld(byte[] key) {
        return !held.isEmpty() && Collections.binarySearch(held, digest(key)) >= 0;
    }

    /** The revision that follows this copying one and holds the keys that move. */
    public Revision thenHolding(Instant until) {
        return new Revision(nextVersion(), topology, State.HOLDING, next, Optional.of(until), List.of(), replication);
    }

    /** Whether this revision is the switch of the move that {@code previous} holds. */
    public boolean completes(Revision previous) {
        return state == State.PLAIN
                && previous.state == State.HOLDING
                && storedReplicas() == previous.nextStoredReplicas()
                && previous.next.orElseThrow().withEpoch(topology.epoch()).equals(topology);
    }

    /** The same under another version. */
    public Revision withVersion(long other) {
        return new Revision(other, topology, state, next, deadline, held, replication);
    }

    /** The same with another topology. */
    public Revision withTopology(Topology other) {
        return new Revision(version, other, state, next, deadline, held, replication);
    }

    /** The same with another section, or with none. */
    public Revision withReplication(Optional<Replication> other) {
        return new Revision(version, topology, state, next, deadline, held, other);
    }

    /** On how many nodes routers store each key. That is 1 without replication, whatever the topology says. */
    public int storedReplicas() {
        return replication.map(Replication::replicas).orElse(1);
    }

    /** The same after the move that is under way. */
    public int nextStoredReplicas() {
        return replication.isPresent() && next.isPresent() ? next.get().replicas() : storedReplicas();
    }

    /** Whether the replication section describes this topology, or there is none. */
    public boolean replicationFits() {
        return replication.map(section -> section.describes(topology, next)).orElse(true);
    }

    /**
     * Refuses a replicated revision whose placement was changed without a move. A node that lacks keys would serve them.
     *
     * @throws IllegalArgumentException if the section describes another topology
     */
    public void requireReplicationFits() {
        if (!replicationFits()) {
            throw new IllegalArgumentException("this topology is replicated, so only a move may change its nodes,"
                    + " weights, zones, placement or replicas: use clockwise move");
        }
    }

    /**
     * Refuses to end replication without a move. A node that is out of sync would serve old values.
     *
     * @throws IllegalArgumentException if this revision lacks the section of the one before it
     */
    public void requireReplicationKept(Revision before) {
        if (before.storedReplicas() > 1 && replication.isEmpty() && !completes(before)) {
            throw new IllegalArgumentException("version " + before.version() + " is replicated, and version " + version
                    + " lacks its replication section: keep the section, or run clockwise move --replicas 1");
        }
    }

    private long nextVersion() {
        if (version == Long.MAX_VALUE) {
            throw new IllegalStateException("a topology at the last version, " + version + ", cannot change: "
                    + Wording.startLower("version") + "; the topology is unchanged");
        }
        return version + 1;
    }
}
