package dev.clockwise.router.identity;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.topology.EditCheck.Versions;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.document.Revision;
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

    /** What a running router serves, which it knows even if no server has a record. */
    record Serving(OwnerRecord record, List<Node> nodes) {}

    private final Map<Node, ServerIdentity> answers;
    private final Map<String, ServerIdentity> answersByServer = new HashMap<>();

    OwnerEvidence(Map<Node, ServerIdentity> answers) {
        this.answers = answers;
        answers.forEach((node, identity) -> answersByServer.put(ExpectedIdentities.serverOf(node), identity));
    }

    /** Returns whether a starting router would refuse to serve the stored document. */
    public boolean refuses(Revision stored, List<HistoryEntry> history) {
        return decide(stored, null, version -> history).outcome() != Outcome.ADOPT;
    }

    /** Returns whether routers have served this fleet, and its newest record has the topology's owners. */
    public boolean areServed(Topology topology) {
        OwnerRecord own = OwnerRecord.of(Revision.of(topology));
        return newest(served(own), own)
                .map(served -> withLaterPublish(served, published(own), own))
                .filter(record -> record.owners().isSameAs(own.owners()))
                .isPresent();
    }

    /** Compares a document with the owners that were last served or, up to its own version, published. */
    Decision decide(Revision document, @Nullable Serving serving, Versions history) {
        OwnerRecord own = OwnerRecord.of(document);
        Stream<OwnerRecord> known = Stream.ofNullable(serving)
                .map(Serving::record)
                .filter(record -> record.owners().nodeCount() > 0);
        OwnerRecord served = newest(Stream.concat(served(own), known), own).orElse(null);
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
        boolean allowed = expected.owners().isSameAs(own.owners())
                || (document.topology().isCache()
                        && expected.owners().uncached().equals(own.owners().uncached()))
                || areAllEmpty(document, serving, served);
        Outcome refusal = expected.version() > own.version() ? Outcome.REFUSE_OUTDATED : Outcome.REFUSE_EDIT;
        return new Decision(allowed ? Outcome.ADOPT : refusal, expected, allAnswered || !served.provisional());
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

    private Stream<OwnerRecord> published(OwnerRecord own) {
        return answers.entrySet().stream()
                .flatMap(answer -> OwnerRecord.publishedIn(answer.getValue(), answer.getKey()).values().stream()
                        .filter(record -> !record.isOfOtherFleetThan(own.scope(), answer.getValue())));
    }

    /** The document does not list the nodes that it removes, so the former nodes must be known or counted. */
    private boolean areAllEmpty(Revision document, @Nullable Serving serving, OwnerRecord served) {
        List<Node> withRecord = answers.entrySet().stream()
                .filter(answer ->
                        OwnerRecord.servedIn(answer.getValue(), answer.getKey()).isPresent())
                .map(Map.Entry::getKey)
                .toList();
        List<Node> former =
                serving != null && serving.record().owners().isSameAs(served.owners()) ? serving.nodes() : withRecord;
        return former.stream().map(Node::id).distinct().count()
                        >= served.owners().nodeCount()
                && Stream.concat(former.stream(), document.topology().nodes().stream())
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
