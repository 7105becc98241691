package dev.clockwise.mover.identity;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.inspect.client.Survey;
import dev.clockwise.router.internal.identity.IdentityProblem;
import dev.clockwise.router.internal.identity.IdentityVerifier;
import dev.clockwise.router.internal.identity.Purpose;
import dev.clockwise.router.internal.identity.Verdict;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Applies an {@link IdentityVerifier} to the connections of a command, such as a move or an audit.
 *
 * @param history reads the topology's history, which identifies the former members of a replicated fleet
 */
public record ServerIdentities(IdentityVerifier verifier, Revision revision, Supplier<List<HistoryEntry>> history) {

    /** The time in which a running router restores a mark that was flushed or evicted. */
    private static final long RESTORE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Checks one server, and records it if it is trusted. Writes nothing. */
    public CompletableFuture<Verdict> check(AsyncNodeClient client) {
        return client.infoField("server", "run_id")
                .thenCompose(runId -> verifier.read(revision, client.node(), client, () -> runId))
                .thenApply(identity -> {
                    Verdict verdict = verifier.check(revision, client.node(), identity, false, Purpose.CONNECT);
                    if (verdict.isTrusted()) {
                        verifier.record(revision, verdict);
                    }
                    return verdict;
                });
    }

    /** Checks the servers together, so that a node without a mark is not trusted if the others have marks. Blocks. */
    public Survey<Verdict> checkAll(NodeClientFactory factory, List<AsyncNodeClient> clients, Purpose purpose) {
        Map<Node, AsyncNodeClient> byNode = new LinkedHashMap<>();
        clients.forEach(client -> byNode.put(client.node(), client));
        Function<Node, AsyncNodeClient> clientOf = node -> Objects.requireNonNull(byNode.get(node));
        Survey<Verdict> survey = checkEach(byNode.keySet(), clientOf);
        Map<Node, Verdict> verdicts = new LinkedHashMap<>(survey.answers());
        if (verdicts.values().stream()
                .anyMatch(first -> first.isTrusted()
                        && isInTopology(first)
                        && !decide(first, purpose).isTrusted())) {
            factory.delay(RESTORE_WAIT_NANOS).join();
            verdicts.putAll(checkEach(verdicts.keySet(), clientOf).answers());
        }
        verdicts.replaceAll((node, first) -> decide(first, purpose));
        return new Survey<>(verdicts, survey.failures());
    }

    /** Returns the verdict for a purpose on a server that {@link #check} has read. Blocks if it needs the history. */
    public Verdict decide(Verdict first, Purpose purpose) {
        boolean wasMember = first.status() != Verdict.Status.VERIFIED && wasMember(first);
        return verifier.check(revision, first.node(), first.identity(), wasMember, purpose);
    }

    private boolean wasMember(Verdict verdict) {
        return revision.replication().isPresent()
                && !verdict.identity().incarnation().isEmpty()
                && history.get().stream()
                        .flatMap(entry -> entry.revision().replication().stream())
                        .flatMap(state -> Stream.concat(state.members().stream(), state.next().stream()))
                        .anyMatch(member -> verdict.identity().hasLineageOf(member.incarnation()));
    }

    public Survey<Verdict> checkEach(Collection<Node> nodes, Function<Node, AsyncNodeClient> clientOf) {
        Survey<Verdict> verdicts = Survey.collect(nodes, node -> check(clientOf.apply(node)));
        verifier.learnFleetIds();
        return verdicts;
    }

    /** Describes why some of the servers are not trusted, and what to do. */
    public String describe(Collection<Verdict> verdicts) {
        List<Verdict> untrusted =
                verdicts.stream().filter(verdict -> !verdict.isTrusted()).toList();
        List<IdentityProblem> problems =
                untrusted.stream().map(IdentityProblem::of).toList();
        return untrusted.stream().allMatch(this::isInTopology)
                ? IdentityProblem.explain(problems)
                : IdentityProblem.summarize(problems)
                        + ". Check the addresses, or use an empty server as the move's target";
    }

    /** Returns whether the server is in the current topology, and not only the target of its move. */
    private boolean isInTopology(Verdict verdict) {
        return Endpoint.of(verdict.node()).isIn(revision.topology());
    }
}
