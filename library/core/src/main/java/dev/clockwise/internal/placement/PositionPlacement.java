package dev.clockwise.internal.placement;

import dev.clockwise.Explanation;
import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.hash.PositionHash;
import org.jspecify.annotations.Nullable;

/** The standard {@link Placement} implementation: it hashes a key to a position and looks up that position's owner. */
public final class PositionPlacement implements InternalPlacement {

    private final Topology topology;
    private final PositionHash keyHash;
    private final Ownership ownership;
    /** The ownership for analysis. Lookups use {@link #ownership}, which gives the same owners. */
    private final Ownership reportedOwnership;

    private final Footprint footprint;
    private final LookupTracer tracer;
    private final @Nullable PrecomputedLists precomputedLists;

    /** The ownership cast to {@link Partition}, or null if it is not one. */
    private final @Nullable Partition partition;

    private final boolean fitsInLong;
    /** The size of the space, or 0 if it is 2^64 or more. */
    private final long modulus;

    public PositionPlacement(
            Topology topology, PositionHash keyHash, Ownership ownership, Footprint footprint, LookupTracer tracer) {
        this(topology, keyHash, ownership, footprint, tracer, null);
    }

    private PositionPlacement(
            Topology topology,
            PositionHash keyHash,
            Ownership ownership,
            Footprint footprint,
            LookupTracer tracer,
            @Nullable PrecomputedLists precomputedLists) {
        this.topology = topology;
        this.keyHash = keyHash;
        this.ownership = ownership;
        this.reportedOwnership = EnumeratedArcs.ifSmall(ownership, keyHash);
        this.footprint = footprint;
        this.tracer = tracer;
        this.precomputedLists = precomputedLists;
        this.partition = ownership instanceof Partition ownerPartition ? ownerPartition : null;
        Space space = keyHash.space();
        this.fitsInLong = space.isNarrow();
        this.modulus = fitsInLong ? space.size().longValue() : 0;
    }

    @Override
    public Topology topology() {
        return topology;
    }

    @Override
    public PositionHash keyHash() {
        return keyHash;
    }

    @Override
    public Ownership ownership() {
        return reportedOwnership;
    }

    @Override
    public Footprint footprint() {
        return precomputedLists == null
                ? footprint
                : new Footprint(footprint.points(), footprint.bytes() + precomputedLists.bytes());
    }

    @Override
    public Node owner(byte[] bytes, int offset, int length) {
        return fitsInLong
                ? ownership.ownerAt(keyHash.positionAsLong(bytes, offset, length))
                : ownership.ownerAt(keyHash.position(bytes, offset, length));
    }

    @Override
    public int ownerNumber(byte[] bytes, int offset, int length) {
        return fitsInLong
                ? ownership.ownerNumberAt(keyHash.positionAsLong(bytes, offset, length))
                : InternalPlacement.super.ownerNumber(bytes, offset, length);
    }

    @Override
    public Node ownerAt(long position) {
        return ownership.ownerAt(modulus == 0 ? position : Long.remainderUnsigned(position, modulus));
    }

    @Override
    public Node ownerAt(Position position) {
        return fitsInLong && position.high() == 0
                ? ownerAt(position.low())
                : ownership.ownerAt(wrapIntoSpace(position));
    }

    @Override
    public PreferenceList owners(byte[] bytes, int offset, int length, int copies) {
        if (partition != null && precomputedLists != null && precomputedLists.covers(copies)) {
            return precomputedLists.list(cellOf(partition, bytes, offset, length), copies);
        }
        return fitsInLong
                ? ownership.ownersAt(keyHash.positionAsLong(bytes, offset, length), copies)
                : ownership.ownersAt(keyHash.position(bytes, offset, length), copies);
    }

    @Override
    public PreferenceList ownersAt(Position position, int copies) {
        if (partition != null && precomputedLists != null && precomputedLists.covers(copies)) {
            return precomputedLists.list(partition.cellAt(wrapIntoSpace(position)), copies);
        }
        return ownership.ownersAt(wrapIntoSpace(position), copies);
    }

    @Override
    public int owners(byte[] bytes, int offset, int length, Node[] result) {
        if (partition == null) {
            return InternalPlacement.super.owners(bytes, offset, length, result);
        }
        return writeList(partition, cellOf(partition, bytes, offset, length), result);
    }

    private int cellOf(Partition ownerPartition, byte[] bytes, int offset, int length) {
        return fitsInLong
                ? ownerPartition.cellAt(keyHash.positionAsLong(bytes, offset, length))
                : ownerPartition.cellAt(keyHash.position(bytes, offset, length));
    }

    @Override
    public int ownersAt(long position, Node[] result) {
        if (partition == null) {
            return InternalPlacement.super.ownersAt(position, result);
        }
        return writeList(
                partition,
                partition.cellAt(modulus == 0 ? position : Long.remainderUnsigned(position, modulus)),
                result);
    }

    private int writeList(Partition ownerPartition, int cell, Node[] result) {
        return precomputedLists != null && precomputedLists.covers(result.length)
                ? precomputedLists.read(cell, result)
                : ownerPartition.owners(cell, result);
    }

    @Override
    public Placement withLists(int copies) {
        return partition == null
                ? InternalPlacement.super.withLists(copies)
                : new PositionPlacement(
                        topology, keyHash, ownership, footprint, tracer, new PrecomputedLists(partition, copies));
    }

    @Override
    public Placement changedTo(Topology changed) {
        Placement next = InternalPlacement.super.changedTo(changed);
        return precomputedLists == null ? next : next.withLists(precomputedLists.copies());
    }

    @Override
    public Explanation explain(byte[] key, int copies) {
        return explain(key, keyHash.digest(key, 0, key.length), keyHash.position(key, 0, key.length), copies);
    }

    @Override
    public Explanation explainAt(Position position, int copies) {
        return explain(null, null, wrapIntoSpace(position), copies);
    }

    private Explanation explain(byte @Nullable [] key, byte @Nullable [] digest, Position position, int copies) {
        PreferenceList list = ownersAt(position, copies);
        return new Explanation(
                topology, keyHash, key, digest, position, tracer.description(), tracer.steps(position, list), list);
    }

    private Position wrapIntoSpace(Position position) {
        Space space = keyHash.space();
        return space.contains(position) ? position : space.wrap(position.toBigInteger());
    }

    @Override
    public String toString() {
        return topology + (precomputedLists == null ? "" : ", lists of " + precomputedLists.copies() + " kept");
    }
}
