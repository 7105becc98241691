package dev.clockwise.router.internal.identity;

import dev.clockwise.Node;
import dev.clockwise.router.internal.identity.OwnerEvidence.Decision;
import dev.clockwise.router.internal.identity.OwnerEvidence.Outcome;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.EditCheck;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.RefusedEditException;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Refuses a manual edit that would hide keys: collects the {@link OwnerEvidence}, and words the refusal. Thread-safe. */
public final class OwnerCheck implements EditCheck {

    private final String sourceName;
    private final NodeOptions options;
    private final Function<Revision, OwnerRecord> currentRecord;

    /** Creates the check for a source that no router follows yet. */
    public OwnerCheck(String sourceName, NodeOptions options) {
        this(sourceName, options, OwnerRecord::of);
    }

    OwnerCheck(String sourceName, NodeOptions options, Function<Revision, OwnerRecord> currentRecord) {
        this.sourceName = sourceName;
        this.options = options;
        this.currentRecord = currentRecord;
    }

    @Override
    public void check(@Nullable Revision current, Revision candidate, Versions history) {
        if (current == null || !isAdoptedWithoutServers(current, candidate, history)) {
            var unused = decide(current, candidate, history);
        }
    }

    /** The steps of a move must not wait for a query, and a repair must not wait for the server that it removes. */
    private static boolean isAdoptedWithoutServers(Revision current, Revision candidate, Versions history) {
        boolean followsDirectly =
                candidate.version() == current.version() + 1 || candidate.state() != Revision.State.PLAIN;
        return candidate.replication().isPresent()
                || candidate.completes(current)
                || (followsDirectly
                        && (candidate.topology().equals(current.topology())
                                || (Owners.of(candidate).isSameAs(Owners.of(current))
                                        && keepsServers(current, candidate))))
                || history.since(candidate.version()).stream()
                        .anyMatch(entry -> entry.when().isPresent());
    }

    private static boolean keepsServers(Revision current, Revision candidate) {
        return current.topology().nodes().stream()
                .allMatch(node -> candidate.topology().node(node.id()).stream()
                        .allMatch(next -> ExpectedIdentities.serverOf(next).equals(ExpectedIdentities.serverOf(node))));
    }

    /**
     * Asks the servers, and decides. A starting router accepts an outdated document, as it does if the document is
     * fenced out: it does not use the servers that contradict it, and waits for a newer one.
     *
     * @throws RefusedEditException if the document is refused
     */
    Decision decide(@Nullable Revision current, Revision candidate, Versions history) {
        if (candidate.replication().isPresent()) {
            return new Decision(Outcome.ADOPT, null, true);
        }
        Revision former = current;
        OwnerEvidence evidence = survey(candidate, current);
        if (current == null && !evidence.hasReached(candidate)) {
            former = OwnerEvidence.predecessorOf(candidate, history).orElse(null);
            evidence = former == null ? evidence : survey(candidate, former);
        }
        Decision decision = evidence.decide(
                candidate,
                OwnerRecord.of(candidate),
                former,
                current == null ? null : currentRecord.apply(current),
                history);
        if (decision.outcome() == Outcome.ADOPT || (current == null && decision.outcome() == Outcome.REFUSE_OUTDATED)) {
            return decision;
        }
        if (current != null) {
            history.keep(current);
        }
        String problem = decision.outcome() == Outcome.REFUSE_ADDRESS
                ? "takes node "
                        + evidence.findSeparated(candidate, Objects.requireNonNull(former))
                                .orElseThrow()
                                .quotedId()
                        + " off a running server that has its keys"
                : "changes the owners of keys without moving them, and "
                        + (evidence.hasKeys() ? "the servers have keys" : "not all servers are known to be empty");
        throw refusal(candidate, problem, Objects.requireNonNull(decision.expected()), history);
    }

    private OwnerEvidence survey(Revision candidate, @Nullable Revision former) {
        List<Node> nodes = new ArrayList<>(candidate.topology().nodes());
        nodes.addAll(former == null ? List.of() : former.topology().nodes());
        return OwnerSurvey.read(nodes, options);
    }

    private RefusedEditException refusal(Revision edit, String effect, OwnerRecord expected, Versions history) {
        Long rollbackVersion = history.since(expected.version()).stream()
                .filter(entry -> entry.version() != edit.version()
                        && Owners.of(entry.revision()).isSameAs(expected.owners()))
                .map(HistoryEntry::version)
                .findFirst()
                .orElse(null);
        String problem = "version " + edit.version() + " " + effect
                + (edit.topology().isCache() ? " (\"cache: true\" covers neither unsharded keys nor replicas)" : "");
        String remedy = "restore the document of version " + expected.version()
                + (rollbackVersion == null
                        ? ""
                        : ", or run clockwise topology rollback -t " + Formatting.shellQuote(sourceName) + " "
                                + rollbackVersion + " --yes")
                + "; then make the change with a command, as in " + RefusedEditException.GUIDE;
        return new RefusedEditException(sourceName, problem, remedy, rollbackVersion);
    }
}
