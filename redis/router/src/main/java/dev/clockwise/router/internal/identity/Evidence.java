package dev.clockwise.router.internal.identity;

import dev.clockwise.Node;
import dev.clockwise.router.internal.identity.Verdict.Status;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.topology.internal.document.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All that is known about the server at a node's address, and the verdict that follows from it. Immutable.
 *
 * @param lastIncarnation the node's incarnation in the last replicated revision that this router has served, or empty
 * @param fleetHasMarks whether other servers were marked before this process started
 * @param wasInFleet for a router, whether it started with this address; for a command, whether the history has a member
 *     with the server's lineage
 */
record Evidence(
        ExpectedIdentities expected,
        Node node,
        ServerIdentity identity,
        @Nullable Observation last,
        String lastIncarnation,
        List<String> fleetIds,
        boolean fleetHasMarks,
        boolean wasInFleet) {

    /** The last verdict that was recorded for a node at one address, and what the topology expected at that time. */
    record Observation(Verdict verdict, ExpectedIdentities expected) {}

    /** Decides whose data the server has. This is a pure function, and its verdict is final. */
    Verdict decide(Purpose purpose) {
        Member member = expected.memberAt(node);
        if (member != null && IncarnationNames.matchesRunId(member, identity.runId())) {
            return new Verdict(Status.VERIFIED, node, Node.NONE, identity);
        }
        for (Map.Entry<Member, Node> other : expected.members().entrySet()) {
            if (!other.getKey().equals(member) && wasUsedBy(other.getKey(), member)) {
                Status status = isObsolete(other.getKey()) ? Status.VERIFIED : Status.MISPLACED;
                return new Verdict(status, node, other.getValue(), identity);
            }
        }
        Optional<Node> owner = member == null ? findMarkedOwner() : Optional.empty();
        if (owner.isPresent()) {
            return new Verdict(Status.MISPLACED, node, owner.get(), identity);
        }
        Status status = member == null ? statusByMark(purpose) : statusByIncarnation(member);
        boolean unclaimed =
                status == Status.UNVERIFIED && purpose == Purpose.MOVE_TARGET && isJoining() && !isFromAnotherFleet();
        return new Verdict(unclaimed ? Status.UNCLAIMED : status, node, Node.NONE, identity);
    }

    private Status statusByIncarnation(Member member) {
        // A snapshot from before replication has a mark instead of an incarnation.
        return verifiedIf(identity.isEmpty()
                || identity.hasLineageOf(member.incarnation())
                || matchesLastVerified()
                || (hasKnownFleetId() && expected.isMarkedFor(node, identity)));
    }

    private Status statusByMark(Purpose purpose) {
        if (identity.isEmpty()
                // A server that was down when replication ended or was cancelled has an incarnation instead of a mark.
                || identity.hasLineageOf(lastIncarnation)
                || matchesLastVerified()
                || hasKnownFleetId()
                || identity.field(Mark.ACCEPTED).equals(identity.runId())) {
            return Status.VERIFIED;
        }
        if (identity.fields().containsKey(Mark.UNVERIFIED)) {
            return Status.UNVERIFIED;
        }
        boolean undecided = last == null || last.verdict().status() == Status.UNDECIDED || !identity.hasRunId();
        if (undecided && (purpose != Purpose.FLUSH || isSameRun())) {
            return statusWithoutProof(purpose);
        }
        return verifiedIf(isProvenByNodeId());
    }

    /** Node ids such as "cache-1" are not unique, so they suffice only if there is no fleet id to compare. */
    private boolean isProvenByNodeId() {
        return expected.isMarkedFor(node, identity) && fleetIds.isEmpty();
    }

    /** Judges the first server that is seen for a node, if it has keys but no known mark. */
    private Status statusWithoutProof(Purpose purpose) {
        boolean lacksMark = identity.markReadable() && (isReplicated() || fleetHasMarks);
        return switch (purpose) {
            case CONNECT, FLUSH -> Status.UNDECIDED;
            // The mover has checked a joining server.
            case SERVE ->
                verifiedIf(isJoining()
                        || wasVerified()
                        || isProvenByNodeId()
                        || !identity.markReadable()
                        || (wasInFleet && !lacksMark));
            case ACCEPT, MOVE_TARGET -> wasInFleet || lacksMark ? verifiedIf(wasInFleet) : Status.UNDECIDED;
            case MOVE -> verifiedIf(!isFromAnotherFleet());
        };
    }

    private static Status verifiedIf(boolean proven) {
        return proven ? Status.VERIFIED : Status.UNVERIFIED;
    }

    private boolean wasVerified() {
        return last != null && last.verdict().status() == Status.VERIFIED;
    }

    private boolean isJoining() {
        return !Endpoint.of(node).isIn(expected.revision().topology());
    }

    private boolean isReplicated() {
        return expected.revision().replication().isPresent();
    }

    private boolean isFromAnotherFleet() {
        // Version 0 may be from a mover of this fleet that died before it could publish the incarnation.
        return isReplicated() && identity.replicationVersion() > 0 && !wasInFleet;
    }

    private boolean wasUsedBy(Member other, @Nullable Member own) {
        return IncarnationNames.matchesRunId(other, identity.runId())
                || (identity.hasLineageOf(other.incarnation())
                        && (own == null || !identity.hasLineageOf(own.incarnation())));
    }

    /**
     * Returns whether another member's former server may be reused. That is the case if it is empty, or if it has kept
     * running while the member was resynced elsewhere, as happens after a stale DNS answer. Data that was loaded from
     * disk is never obsolete, because an operator may have put it there.
     */
    private boolean isObsolete(Member other) {
        boolean resyncedElsewhere = identity.hasCurrentIncarnation()
                && other.isInSync()
                && identity.replicationVersion() > 0
                && identity.replicationVersion() < other.since()
                && expected.revision().replication().orElseThrow().outages().isEmpty();
        return !IncarnationNames.matchesRunId(other, identity.runId()) && (identity.isEmpty() || resyncedElsewhere);
    }

    /** Returns whether this is the server, or the replicated data, that was last verified for the node. */
    private boolean matchesLastVerified() {
        return last != null
                && wasVerified()
                && (isSameRun()
                        || identity.hasLineageOf(last.verdict().identity().incarnation()));
    }

    private boolean hasKnownFleetId() {
        return identity.fleetIds().stream().anyMatch(fleetIds::contains);
    }

    private boolean isSameRun() {
        return last != null
                && identity.hasRunId()
                && last.verdict().identity().runId().equals(identity.runId());
    }

    /** Returns the node that the server's mark names instead of this node; see {@link Verdict#otherNode}. */
    private Optional<Node> findMarkedOwner() {
        if (expected.isMarkedFor(node, identity) || isSameRun()) {
            return Optional.empty();
        }
        // An empty server at a new address may be a current node's former one that is being reused.
        if (last == null && identity.isEmpty()) {
            return findOwnerInAnyScope().filter(Node::isNone);
        }
        Map<String, Node> others = expected.otherNodesIn(identity, node);
        // If nodes were added or removed while this one was away, its server still has the mark of that time.
        if (last != null && !last.expected().isMarkedFor(node, identity)) {
            others.putAll(last.expected().otherNodesIn(identity, node));
        }
        return others.entrySet().stream()
                .filter(other -> identity.hasBindingField(other.getKey()))
                // A node's joining server may have been marked for it by a canceled move with other node ids.
                .filter(other -> !other.getValue().id().equals(node.id()))
                .flatMap(other ->
                        expected.revision().topology().node(other.getValue().id()).stream())
                .filter(other -> !ExpectedIdentities.serverOf(other).equals(ExpectedIdentities.serverOf(node)))
                .findFirst()
                .or(this::findOwnerInAnyScope);
    }

    /**
     * Returns the other node for which this fleet last used the server, or {@link Node#NONE} if that node is not in the
     * topology. The server of a renamed node looks like that of a removed one. A process that sees the node for the first
     * time therefore relies only on a mark whose scopes include the current one, as a move leaves it.
     */
    private Optional<Node> findOwnerInAnyScope() {
        if (isReplicated() || (last == null && isJoining())) {
            return Optional.empty();
        }
        List<String> ownFleetIds = last == null ? expected.fleetIdsIn(identity) : fleetIds;
        List<String> fields =
                ownFleetIds.stream().flatMap(identity::nodeFieldsOf).sorted().toList();
        List<String> idsAtAddress =
                expected.fieldsAt(node).stream().map(Mark::nodeIdOf).toList();
        if (fields.stream().map(Mark::nodeIdOf).anyMatch(id -> id.equals(node.id()) || idsAtAddress.contains(id))) {
            return Optional.empty();
        }
        // A field that the node's previous server also had may be from before a rename.
        Map<String, String> lastMark =
                last == null ? Map.of() : last.verdict().identity().fields();
        return fields.stream()
                .filter(field -> identity.hasBindingField(field) && !lastMark.containsKey(field))
                .map(field -> expected.revision()
                        .topology()
                        .node(Mark.nodeIdOf(field))
                        .orElse(Node.NONE))
                .findFirst();
    }
}
