package dev.clockwise.bench.contender;

import java.util.List;

/** A peer's ring, which is given the whole list of its nodes after each change. */
abstract class ListContender<N> implements Contender {
    final Members<N> members;

    ListContender(Members<N> members) {
        this.members = members;
    }

    /** Returns the contender after a change to these nodes, which may be this one. */
    abstract Contender update(List<N> nodes);

    @Override
    public Contender joined() {
        return update(members.more());
    }

    @Override
    public Contender left() {
        return update(members.less());
    }

    @Override
    public Object[] nodes() {
        return members.more().toArray();
    }

    @Override
    public long points() {
        return (long) Points.PER_NODE * members.nodes().size();
    }
}
