package dev.clockwise.internal.placement;

import dev.clockwise.Explanation;
import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Topology;
import dev.clockwise.hash.PositionHash;

/** The placement for a {@link KeyedRule}. It needs the whole key for each lookup, so position-based methods throw. */
record KeyedPlacement(Topology topology, PositionHash keyHash, RankedOwnership ownership, Footprint footprint)
        implements InternalPlacement {

    @Override
    public boolean hasPositions() {
        return false;
    }

    @Override
    public Node owner(byte[] bytes, int offset, int length) {
        return ownership.owner(bytes, offset, length);
    }

    @Override
    public Node ownerAt(long position) {
        return ownership.ownerAt(position);
    }

    @Override
    public Node ownerAt(Position position) {
        return ownership.ownerAt(position);
    }

    @Override
    public PreferenceList owners(byte[] bytes, int offset, int length, int copies) {
        return ownership.preferenceList(bytes, offset, length, copies);
    }

    @Override
    public PreferenceList ownersAt(Position position, int copies) {
        return ownership.ownersAt(position, copies);
    }

    @Override
    public Explanation explain(byte[] key, int copies) {
        PreferenceList list = owners(key, copies);
        return new Explanation(
                topology,
                keyHash,
                key,
                null,
                null,
                "the node whose name, hashed with the whole key, ranks first",
                LookupTracer.steps(ownership.candidates(0, key), list),
                list);
    }

    @Override
    public Explanation explainAt(Position position, int copies) {
        throw ownership.positionsUnsupported();
    }

    @Override
    public String toString() {
        return topology.toString();
    }
}
