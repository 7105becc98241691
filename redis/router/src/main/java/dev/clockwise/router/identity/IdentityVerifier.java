package dev.clockwise.router.identity;

import dev.clockwise.Node;
import dev.clockwise.router.identity.Verdict.Status;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Revision;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a server's data belongs to a node, and maintains the {@link Mark} that later decisions depend on. A
 * topology document has no fleet id, so one instance remembers the servers and fleet ids that its process has verified.
 * Thread-safe.
 */
public final class IdentityVerifier {

    /** The last verdict that was recorded for a node at one address, and what the topology expected at that time. */
    private record Observation(Verdict verdict, ExpectedIdentities expected) {}

    private final Instant createdAt;
    private final Map<List<String>, Observation> observations = new HashMap<>();

    /** The fleet ids on verified servers, oldest first.  */
    private final NavigableSet<String> fleetIds = new TreeSet<>();

    /** The node fields that this process has last written or confirmed, by server. */
    private final Map<String, Set<String>> maintainedFields = new HashMap<>();

    private boolean fleetWasMarked;
    private @Nullable ExpectedIdentities latest;

    /** Creates a verifier. The time becomes part of the fleet id, if the fleet has none yet. */
    public IdentityVerifier(Instant now) {
        this.createdAt = now;
    }

    /** Returns whether the node's server is identified by an incarnation rather than a mark. */
    public synchronized boolean isReplicated(Revision revision, Node node) {
        return expected(revision).memberAt(node) != null;
    }

    /**
     * Checks a server, without recording the result.
     *
     * @param requireProof whether to distrust an unmarked server even if no other one was seen for this node
     */
    public synchronized Verdict check(Revision revision, Node node, ServerIdentity identity, boolean requireProof) {
        ExpectedIdentities expected = expected(revision);
        Observation last = observations.get(keyOf(node));
        Member member = expected.memberAt(node);
        if (member != null && IncarnationNames.matchesRunId(member, identity.runId())) {
            return new Verdict(Status.VERIFIED, node, Node.NONE, identity);
        }
        for (Map.Entry<Member, Node> other : expected.members().entrySet()) {
            if (!other.getKey().equals(member) && wasUsedBy(other.getKey(), member, identity)) {
                Status status = isObsolete(other.getKey(), revision, identity) ? Status.VERIFIED : Status.MISPLACED;
                return new Verdict(status, node, other.getValue(), identity);
            }
        }
        if (member != null) {
            boolean proven =
                    identity.isEmpty() || identity.hasLineageOf(member.incarnation()) || continues(last, identity);
            return new Verdict(proven ? Status.VERIFIED : Status.UNVERIFIED, node, Node.NONE, identity);
        }
        return findMarkedOwner(expected, last, node, identity)
                .map(owner -> new Verdict(Status.MISPLACED, node, owner, identity))
                .orElseGet(() -> new Verdict(
                        statusByMark(expected.isMarkedFor(node, identity), last, identity, requireProof),
                        node,
                        Node.NONE,
                        identity));
    }

    private static boolean wasUsedBy(Member other, @Nullable Member own, ServerIdentity identity) {
        return IncarnationNames.matchesRunId(other, identity.runId())
                || (identity.hasLineageOf(other.incarnation())
                        && (own == null || !identity.hasLineageOf(own.incarnation())));
    }

    /**
     * Returns whether another member's former server may be reused. That is the case if it is empty, or if it has kept
     * running while the member was resynced elsewhere, as happens after a stale DNS answer. Data that was loaded from
     * disk is never obsolete, because an operator may have put it there.
     */
    private static boolean isObsolete(Member other, Revision revision, ServerIdentity identity) {
        boolean resyncedElsewhere = identity.hasCurrentIncarnation()
                && other.isInSync()
                && identity.replicationVersion() > 0
                && identity.replicationVersion() < other.since()
                && revision.replication().orElseThrow().outages().isEmpty();
        return !IncarnationNames.matchesRunId(other, identity.runId()) && (identity.isEmpty() || resyncedElsewhere);
    }

    /** Returns whether this is the server, or the replicated data, that was last verified for the node. */
    private static boolean continues(@Nullable Observation last, ServerIdentity identity) {
        return last != null
                && last.verdict().status() == Status.VERIFIED
                && (isSameRun(last, identity)
                        || identity.hasLineageOf(last.verdict().identity().incarnation()));
    }

    private static boolean isSameRun(@Nullable Observation last, ServerIdentity identity) {
        return last != null
                && identity.hasRunId()
                && last.verdict().identity().runId().equals(identity.runId());
    }

    /** Returns the node at another address that the server's mark names instead of this node. */
    private static Optional<Node> findMarkedOwner(
            ExpectedIdentities expected, @Nullable Observation last, Node node, ServerIdentity identity) {
        // An empty server at a new address is a retired one that is being reused.
        if (expected.isMarkedFor(node, identity) || isSameRun(last, identity) || (last == null && identity.isEmpty())) {
            return Optional.empty();
        }
        Map<String, Node> others = expected.otherNodesIn(identity, node);
        // If nodes were added or removed while this one was away, its server still has the mark of that time.
        if (last != null && !last.expected().isMarkedFor(node, identity)) {
            others.putAll(last.expected().otherNodesIn(identity, node));
        }
        return others.entrySet().stream()
                .filter(other -> identity.hasBindingField(other.getKey()))
                .flatMap(other ->
                        expected.revision().topology().node(other.getValue().id()).stream())
                .filter(other -> !ExpectedIdentities.serverOf(other).equals(ExpectedIdentities.serverOf(node)))
                .findFirst();
    }

    private Status statusByMark(
            boolean namesNode, @Nullable Observation last, ServerIdentity identity, boolean requireProof) {
        if (identity.isEmpty()
                || continues(last, identity)
                || identity.fleetIds().stream().anyMatch(fleetIds::contains)
                || identity.field(Mark.ACCEPTED).equals(identity.runId())) {
            return Status.VERIFIED;
        }
        if (identity.fields().containsKey(Mark.UNVERIFIED)) {
            return Status.UNVERIFIED;
        }
        boolean undecided = last == null || last.verdict().status() == Status.UNMARKED || !identity.hasRunId();
        if (undecided && (!requireProof || isSameRun(last, identity))) {
            return namesNode ? Status.VERIFIED : Status.UNMARKED;
        }
        // Node ids such as "cache-1" are not unique, so they suffice only if there is no fleet id to compare.
        return namesNode && fleetIds.isEmpty() ? Status.VERIFIED : Status.UNVERIFIED;
    }

    /** Records that the server is now used for its node. */
    public synchronized void record(Revision revision, Verdict verdict) {
        ExpectedIdentities expected = expected(revision);
        Observation last = observations.put(keyOf(verdict.node()), new Observation(verdict, expected));
        ServerIdentity identity = verdict.identity();
        if (verdict.status() == Status.VERIFIED && expected.isMarkedFor(verdict.node(), identity)) {
            fleetIds.addAll(identity.fleetIds());
            fleetWasMarked |= last == null
                    && expected.fieldsAt(verdict.node()).stream()
                            .map(identity::field)
                            .anyMatch(Mark.CONFIRMED::equals);
        }
    }

    /** Returns the verdict that was last recorded for the node at its present address. */
    public synchronized Optional<Verdict> lastVerdict(Node node) {
        return Optional.ofNullable(observations.get(keyOf(node))).map(Observation::verdict);
    }

    /** Returns whether routers had marked some server before this process saw it, so that all should have marks. */
    public synchronized boolean fleetWasMarked() {
        return fleetWasMarked;
    }

    /**
     * Brings an unreplicated server's mark up to date. Sends nothing if it already is.
     *
     * @param client must report error replies as {@link NodeClient.CommandFailure}
     * @param confirm whether the mark shall keep other nodes away from the server
     * @return a future with false if the server's ACL denies the update
     */
    public CompletableFuture<Boolean> updateMark(
            Revision revision, Verdict verdict, NodeClient client, boolean confirm) {
        if (!verdict.identity().markReadable()) {
            return CompletableFuture.completedFuture(false);
        }
        return markFor(revision, verdict, confirm)
                .write(client)
                .handle((done, error) -> error == null
                        || !ServerIdentity.isDenial(
                                NodeClient.CommandFailure.of(error).error()));
    }

    /**
     * Marks an unreplicated server for its node, whatever data it has.
     *
     * @param client must report error replies as {@link NodeClient.CommandFailure}
     */
    public CompletableFuture<?> accept(Revision revision, Verdict verdict, NodeClient client) {
        return acceptedMarkFor(revision, verdict).write(client);
    }

    private synchronized Mark acceptedMarkFor(Revision revision, Verdict verdict) {
        ServerIdentity identity = verdict.identity();
        Mark mark = markFor(revision, verdict.withStatus(Status.VERIFIED), true);
        mark.set(Mark.ACCEPTED, identity.runId());
        removeOtherFleets(mark, identity);
        expected(revision).otherNodesIn(identity, verdict.node()).forEach((field, other) -> {
            if (!isSameRun(observations.get(keyOf(other)), identity)) {
                mark.remove(field);
            }
        });
        return mark;
    }

    private synchronized Mark markFor(Revision revision, Verdict verdict, boolean confirm) {
        ServerIdentity identity = verdict.identity();
        Mark mark = new Mark(identity);
        if (!verdict.isTrusted()) {
            mark.set(Mark.UNVERIFIED, "1");
            return mark;
        }
        mark.remove(Mark.UNVERIFIED);
        if (fleetIds.isEmpty()) {
            fleetIds.add(Mark.FLEET_PREFIX + createdAt.toEpochMilli() + "-" + identity.runId());
        }
        mark.set(fleetIds.first(), "1");
        if (identity.isEmpty()) {
            removeOtherFleets(mark, identity);
        }
        Set<String> fields = expected(revision).fieldsAt(verdict.node());
        for (String field : fields) {
            if (confirm) {
                mark.set(field, Mark.CONFIRMED);
            } else {
                mark.setIfAbsent(field, identity.runId());
            }
        }
        Set<String> former = maintainedFields.put(ExpectedIdentities.serverOf(verdict.node()), fields);
        if (former != null) {
            former.stream().filter(field -> !fields.contains(field)).forEach(mark::remove);
        }
        // Remove nodes that are known to be on another server, if they cannot have data here that is worth protecting.
        expected(revision).otherNodesIn(identity, verdict.node()).forEach((field, other) -> {
            Observation elsewhere = observations.get(keyOf(other));
            if (elsewhere != null
                    && !isSameRun(elsewhere, identity)
                    && (identity.isEmpty() || (confirm && !identity.hasBindingField(field)))) {
                mark.remove(field);
            }
        });
        return mark;
    }

    /** Keeps this fleet from learning the id of the server's former fleet, and then trusting all of its servers. */
    private void removeOtherFleets(Mark mark, ServerIdentity identity) {
        identity.fleetIds().stream().filter(id -> !fleetIds.contains(id)).forEach(mark::remove);
    }

    /** Forgets the nodes that a revision no longer has at their former addresses. */
    public synchronized void retainNodesOf(Revision revision) {
        ExpectedIdentities expected = expected(revision);
        observations.values().removeIf(last -> !expected.has(last.verdict().node()));
        maintainedFields.keySet().retainAll(expected.servers());
    }

    private ExpectedIdentities expected(Revision revision) {
        if (latest == null || !latest.revision().equals(revision)) {
            latest = new ExpectedIdentities(revision);
        }
        return latest;
    }

    /** Returns the id and the address without credentials, which may change while the server stays the same. */
    private static List<String> keyOf(Node node) {
        return List.of(node.id(), ExpectedIdentities.serverOf(node));
    }
}
