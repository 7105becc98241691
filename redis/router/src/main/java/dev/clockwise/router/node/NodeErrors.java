package dev.clockwise.router.node;

import dev.clockwise.Node;

/**
 * The errors of calls that fail at a node. Immutable.
 *
 * @param node the node
 * @param address where it is
 */
record NodeErrors(Node node, NodeAddress address) {

    /** It takes no call, for this reason. */
    Failure notSent(Cause cause) {
        return cause.kind() == Cause.Kind.BUSY
                ? new Failure(
                        Failure.Kind.BUSY,
                        this
                                + " is busy running a script: nothing was sent; wait, or send SCRIPT KILL or FUNCTION KILL")
                : new Failure(Failure.Kind.DOWN, this + " is down (" + cause.text() + "): nothing was sent");
    }

    /** The call's route is older than the node's fence. */
    Failure stale() {
        return new Failure(
                Failure.Kind.STALE,
                "the topology changed while this command waited for " + this + ": nothing was done; send it again");
    }

    /** It was not reached before the call's time was over. */
    Failure unreached() {
        return new Failure(Failure.Kind.UNREACHED, this + " was not reached in time: nothing was sent");
    }

    /** So many calls wait for it, and no more may. */
    Failure overloaded(int waiting) {
        return new Failure(
                Failure.Kind.OVERLOADED,
                this + " has " + waiting + " calls waiting, which is the limit: nothing was sent");
    }

    /** Requests that wait for nodes fill their part of the memory. */
    Failure noRoom(int bytes) {
        return new Failure(
                Failure.Kind.OVERLOADED,
                "the router has no room for " + bytes + " more bytes on their way to " + this
                        + ": nothing was sent; send it again later, or raise -Xmx");
    }

    /** This happened after the call may have left. */
    Failure unknown(String what) {
        return new Failure(Failure.Kind.UNKNOWN, this + " " + what + ": nobody knows whether this was done");
    }

    @Override
    public String toString() {
        return "node " + node.quotedId() + " at " + address;
    }
}
