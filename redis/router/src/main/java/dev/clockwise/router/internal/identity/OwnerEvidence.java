package dev.clockwise.router.internal.identity;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.EditCheck.Versions;
import dev.clockwise.topology.internal.HistoryEntry;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the servers that have answered say about the owners of their keys, and the decision on a document that follows
 * from it. Running routers, starting routers and commands all use {@link #decide}. Immutable.
 */
public final class OwnerEvidence {

    /** Whether routers may serve a document. */
    enum Outcome {
        ADOPT,
        /** The document changes owners, and no command has published that change. */
        REFUSE_EDIT,
        /** The document takes a node off the running server that has its keys, and no command has published that. */
        REFUSE_ADDRESS,
        /** Routers have served other owners under a later version. */
        REFUSE_OUTDATED
    }

    /**
     * The result of {@link #decide}.
     *
     * @param expected the record that the document was compared with; null only if there is none, so that it is adopted
     * @param conclusive whether a server that has not answered is unlikely to change the outcome
     */
    record Decision(Outcome outcome, @Nullable OwnerRecord expected, boolean conclusive) {}

    private final Map<Node, ServerIdentity> answers;
    private final Map<String, ServerIdentity> answersByServer = new HashMap<>();

    OwnerEvidence(Map<Node, ServerIdentity> answers) {
        this.answers = answers;
        answers.forEach((node, identity) -> answersByServer.put(ExpectedIdentities.serverOf(node), identity));
    }

    /** Returns the revision that a manual edit has replaced, if the document is one and the history has it. */
    public static Optional<Revision> predecessorOf(Revision document, Versions history) {
        long version = document.version();
        if (history.since(version).stream()
                .anyMatch(entry -> entry.version() == version && entry.when().isPresent())) {
            return Optional.empty();
        }
        return history.since(0).stream()
                .map(HistoryEntry::revision)
                .filter(revision -> revision.version() < version)
                .max(Comparator.comparingLong(Revision::version));
    }

    /** Returns whether a starting router would refuse to serve the stored document. */
    public boolean refuses(Revision stored, List<HistoryEntry> history) {
        Versions versions = version -> history;
        Revision former = predecessorOf(stored, versions).orElse(null);
        return decide(stored, OwnerRecord.of(stored), former, null, versions).outcome() != Outcome.ADOPT;
    }

    /** Returns whether routers have served the document's version or a later one. */
    boolean hasReached(Revision document) {
        return served(OwnerRecord.of(document))
                .anyMatch(record -> !record.provisional() && record.version() >= document.version());
    }

    /** Returns whether routers have served this fleet, and its newest record has the topology's owners. */
    public boolean areServed(Topology topology) {
        OwnerRecord own = OwnerRecord.of(Revision.of(topology));
        return newest(served(own), own)
                .map(served -> withLaterPublish(served, published(own), own))
                .filter(record -> record.owners().isSameAs(own.owners()))
                .isPresent();
    }

    /**
     * Compares a document with the owners that were last served or, up to its own version, published.
     *
     * @param own the record of the document
     * @param former the revision that the document replaces, if it is known
     * @param serving the record of what a running router serves, which it knows even if no server has that record
     */
    Decision decide(
            Revision document,
            OwnerRecord own,
            @Nullable Revision former,
            @Nullable OwnerRecord serving,
            Versions history) {
        Stream<OwnerRecord> known =
                Stream.ofNullable(serving).filter(record -> record.owners().nodeCount() > 0);
        OwnerRecord served = newest(Stream.concat(served(own), known), own)
                .or(() -> newest(servedUnderOtherIds(own), own))
                .orElse(null);
        boolean allAnswered = document.topology().nodes().stream()
                .filter(Node::isActive)
                .allMatch(node -> answersByServer.containsKey(ExpectedIdentities.serverOf(node)));
        if (served == null || document.replication().isPresent()) { // a replication section must fit its topology
            return new Decision(Outcome.ADOPT, null, allAnswered);
        }
        Stream<OwnerRecord> recorded = served.version() >= own.version()
                ? Stream.of()
                : history.since(served.version() + 1).stream()
                        .filter(entry -> entry.when().isPresent())
                        .map(entry -> OwnerRecord.of(entry.revision()));
        OwnerRecord expected = withLaterPublish(
                served,
                Stream.concat(published(own), recorded).filter(record -> record.version() <= own.version()),
                own);
        boolean keepsOwners = expected.owners().isSameAs(own.owners())
                || (document.topology().isCache()
                        && expected.owners().uncached().equals(own.owners().uncached()));
        Outcome outcome = Outcome.ADOPT;
        if (!keepsOwners && !areAllEmpty(document, former, served)) {
            outcome = expected.version() > own.version() ? Outcome.REFUSE_OUTDATED : Outcome.REFUSE_EDIT;
        } else if (former != null
                && former.version() >= expected.version()
                && findSeparated(document, former).isPresent()) {
            outcome = Outcome.REFUSE_ADDRESS;
        }
        return new Decision(outcome, expected, allAnswered || !served.provisional());
    }

    /**
     * Returns a node whose former server still has its keys, while the document's address leads neither to that server
     * nor to a copy of it.
     */
    Optional<Node> findSeparated(Revision document, Revision former) {
        Topology topology = document.topology();
        return former.topology().nodes().stream()
                .filter(node -> !topology.isCache()
                        || topology.sharding()
                                .filter(sharding -> sharding.unshardedNode().equals(node.id()))
                                .isPresent())
                .filter(node -> node.isActive() && hasRecord(node) && !isEmpty(node))
                .filter(node -> topology.node(node.id())
                        .filter(next -> !hasRecord(next))
                        .isPresent())
                .findFirst();
    }

    private boolean hasRecord(Node node) {
        ServerIdentity identity = answersByServer.get(ExpectedIdentities.serverOf(node));
        return identity != null && OwnerRecord.servedIn(identity, node).isPresent();
    }

    private static OwnerRecord withLaterPublish(OwnerRecord served, Stream<OwnerRecord> published, OwnerRecord own) {
        return newest(published.filter(record -> record.version() > served.version()), own)
                .orElse(served);
    }

    /** Among records of the same precedence, prefers one that has the document's owners. */
    private static Optional<OwnerRecord> newest(Stream<OwnerRecord> records, OwnerRecord own) {
        return records.max(OwnerRecord.PRECEDENCE.thenComparing(
                Comparator.comparing(record -> record.owners().isSameAs(own.owners()))));
    }

    private Stream<OwnerRecord> served(OwnerRecord own) {
        return answers.entrySet().stream()
                .flatMap(answer -> OwnerRecord.servedIn(answer.getValue(), answer.getKey())
                        .filter(record -> !record.isOfOtherFleetThan(own.scope(), answer.getValue()))
                        .stream());
    }

    /** Finds the records from before an edit that renames every node. An independent fleet starts at version 1. */
    private Stream<OwnerRecord> servedUnderOtherIds(OwnerRecord own) {
        return answers.values().stream()
                .filter(identity -> identity.keys() > 0)
                .flatMap(identity -> OwnerRecord.allServedIn(identity)
                        .filter(record ->
                                record.version() < own.version() && !record.isOfOtherFleetThan(own.scope(), identity)));
    }

    private Stream<OwnerRecord> published(OwnerRecord own) {
        return answers.entrySet().stream()
                .flatMap(answer -> OwnerRecord.publishedIn(answer.getValue(), answer.getKey()).values().stream()
                        .filter(record -> !record.isOfOtherFleetThan(own.scope(), answer.getValue())));
    }

    /** The document does not list the nodes that it removes, so the former nodes must be known or counted. */
    private boolean areAllEmpty(Revision document, @Nullable Revision former, OwnerRecord served) {
        List<Node> formerNodes = former != null && Owners.of(former).isSameAs(served.owners())
                ? former.topology().nodes()
                : answers.keySet().stream().filter(this::hasRecord).toList();
        return formerNodes.stream().map(Node::id).distinct().count()
                        >= served.owners().nodeCount()
                && Stream.concat(formerNodes.stream(), document.topology().nodes().stream())
                        .allMatch(this::isEmpty);
    }

    private boolean isEmpty(Node node) {
        ServerIdentity identity = answersByServer.get(ExpectedIdentities.serverOf(node));
        return NodeAddress.EMBEDDED.equals(node.address()) || (identity != null && identity.isEmpty());
    }

    /** Returns whether any server that has answered is known to have keys. */
    boolean hasKeys() {
        return answers.values().stream().anyMatch(identity -> identity.keys() > 0);
    }
}
