package dev.clockwise.router.identity;

import dev.clockwise.Node;
import dev.clockwise.router.connection.NodeClient;
import dev.clockwise.router.identity.Verdict.Status;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Revision;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a server's data belongs to a node. One instance remembers the servers that its process has used, and
 * so notices when one is replaced. Thread-safe.
 */
public final class IdentityVerifier {

    /** The last verdict that was recorded for a node at one address, and what the topology expected at that time. */
    private record Observation(Verdict verdict, ExpectedIdentities expected) {}

    private final FleetIds fleetIds;
    private final Map<List<String>, Observation> observations = new HashMap<>();
    private @Nullable ExpectedIdentities latest;

    /** Creates a verifier. The time becomes part of the fleet id, if the fleet has none yet. */
    public IdentityVerifier(Instant now) {
        this.fleetIds = new FleetIds(now);
    }

    /** Returns whether the node's server is identified by an incarnation rather than a mark. */
    public synchronized boolean isReplicated(Revision revision, Node node) {
        return expected(revision).memberAt(node) != null;
    }

    /**
     * Reads a server's identity in one round trip, without writing anything. What its ACL denies counts as missing.
     *
     * @param runId called after the replies have arrived
     */
    public CompletableFuture<ServerIdentity> read(
            Revision revision, Node node, NodeClient client, Supplier<String> runId) {
        if (!isReplicated(revision, node)) {
            return ServerIdentity.read(client, runId);
        }
        List<String> markFields = new ArrayList<>(fleetIds.all());
        markFields.addAll(expected(revision).fieldsAt(node));
        return ServerIdentity.readReplicated(client, runId, markFields);
    }

    /**
     * Checks a server, without recording the result.
     *
     * @param requireProof whether to distrust an unmarked server even if no other one was seen for this node
     */
    public synchronized Verdict check(Revision revision, Node node, ServerIdentity identity, boolean requireProof) {
        ExpectedIdentities expected = expected(revision);
        Observation last = observations.get(keyOf(node));
        if (requireProof) {
            fleetIds.learnMostCommonCandidates();
        }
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
            // A snapshot from before replication has a mark instead of an incarnation.
            boolean proven = identity.isEmpty()
                    || identity.hasLineageOf(member.incarnation())
                    || matchesLastVerified(last, identity)
                    || (hasKnownFleetId(identity) && expected.isMarkedFor(node, identity));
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

    /**
     * Like {@link #check}, for use after the other servers have been {@linkplain #record recorded}. A server that lacks
     * their fleet id, or is not a member of a replicated fleet, is then unverified rather than undecided, unless
     * {@code mayBeUnmarked} is set.
     */
    public synchronized Verdict checkAgainstOthers(
            Revision revision, Node node, ServerIdentity identity, boolean mayBeUnmarked) {
        fleetIds.learnMostCommonCandidates();
        Verdict verdict = check(revision, node, identity, false);
        boolean lacksProof = revision.replication().isPresent() || fleetIds.hasCandidates();
        return verdict.status() == Status.UNDECIDED && lacksProof && identity.markReadable() && !mayBeUnmarked
                ? verdict.withStatus(Status.UNVERIFIED)
                : verdict;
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
    private static boolean matchesLastVerified(@Nullable Observation last, ServerIdentity identity) {
        return last != null
                && last.verdict().status() == Status.VERIFIED
                && (isSameRun(last, identity)
                        || identity.hasLineageOf(last.verdict().identity().incarnation()));
    }

    private boolean hasKnownFleetId(ServerIdentity identity) {
        return identity.fleetIds().stream().anyMatch(fleetIds::contains);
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
                || matchesLastVerified(last, identity)
                || hasKnownFleetId(identity)
                || identity.field(Mark.ACCEPTED).equals(identity.runId())) {
            return Status.VERIFIED;
        }
        if (identity.fields().containsKey(Mark.UNVERIFIED)) {
            return Status.UNVERIFIED;
        }
        boolean undecided = last == null || last.verdict().status() == Status.UNDECIDED || !identity.hasRunId();
        if (undecided && (!requireProof || isSameRun(last, identity))) {
            return Status.UNDECIDED;
        }
        // Node ids such as "cache-1" are not unique, so they suffice only if there is no fleet id to compare.
        return namesNode && fleetIds.isEmpty() ? Status.VERIFIED : Status.UNVERIFIED;
    }

    /** Records that the server is now used for its node. */
    public synchronized void record(Revision revision, Verdict verdict) {
        ExpectedIdentities expected = expected(revision);
        Observation last = observations.put(keyOf(verdict.node()), new Observation(verdict, expected));
        ServerIdentity identity = verdict.identity();
        List<String> ids = expected.fleetIdsIn(identity);
        if (verdict.status() == Status.VERIFIED) {
            fleetIds.addAll(ids);
        }
        if (last == null
                && verdict.isTrusted()
                && expected.fieldsAt(verdict.node()).stream()
                        .map(identity::field)
                        .anyMatch(Mark.CONFIRMED::equals)) {
            ids.forEach(id -> fleetIds.addCandidate(id, ExpectedIdentities.serverOf(verdict.node())));
        }
    }

    /** Returns the verdict that was last recorded for the node at its present address. */
    public synchronized Optional<Verdict> lastVerdict(Node node) {
        return Optional.ofNullable(observations.get(keyOf(node))).map(Observation::verdict);
    }

    FleetIds fleetIds() {
        return fleetIds;
    }

    /** Forgets the nodes that a revision no longer has at their former addresses. */
    public synchronized void retainNodesOf(Revision revision) {
        ExpectedIdentities expected = expected(revision);
        observations.values().removeIf(last -> !expected.has(last.verdict().node()));
    }

    synchronized ExpectedIdentities expected(Revision revision) {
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
