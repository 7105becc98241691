package dev.clockwise.bench.contender;

import java.util.List;

/** Base class for third-party rings that are given the full node list on every change. */
abstract class ListContender<N> implements Contender {
    final Members<N> members;

    ListContender(Members<N> members) {
        this.members = members;
    }

    /** Applies a new node list. Returns either a new instance or this one, modified in place. */
    abstract Contender update(List<N> nodes);

    @Override
    public Contender addNode() {
        return update(members.afterJoin());
    }

    @Override
    public Contender removeNode() {
        return update(members.afterLeave());
    }

    @Override
    public Object[] nodes() {
        return members.afterJoin().toArray();
    }

    @Override
    public long pointCount() {
        return (long) Points.PER_NODE * members.nodes().size();
    }
}
