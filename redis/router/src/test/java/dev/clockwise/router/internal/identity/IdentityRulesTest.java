package dev.clockwise.router.internal.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.identity.Verdict.Status;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Tests the verdict for each purpose against a table. Unless a row says otherwise, node a has unmarked keys. */
class IdentityRulesTest {

    private static final Node A = Node.of("a").withAddress("redis://a.invalid");
    private static final Node B = Node.of("b").withAddress("redis://b.invalid");
    private static final Node TARGET = Node.of("c").withAddress("redis://c.invalid");
    private static final Topology TOPOLOGY = Topology.of(A, B);

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(files = "src/test/resources/identity-verdicts.txt", delimiter = '|')
    void verdictDependsOnEvidenceAndPurpose(String facts, String verdicts) {
        assertThat(Stream.of(Purpose.values()).map(purpose -> new Scenario(facts).decide(purpose)))
                .containsExactly(verdicts.split(" +", -1));
    }

    private static String incarnation(String id) {
        return IncarnationNames.next("run-" + id, "", new Random(id.hashCode()));
    }

    private static final class Scenario {
        final IdentityVerifier verifier = new IdentityVerifier(Instant.EPOCH);
        final Map<String, String> fields = new HashMap<>();
        Revision revision = Revision.of(9, TOPOLOGY);
        final String scope = new ExpectedIdentities(revision).scopes();
        Node node = A;
        String runId = "new";
        long keys = 5;
        boolean readable = true;
        boolean initial = true;
        boolean formerMember;

        Scenario(String facts) {
            Stream.of(facts.split(" ", -1)).forEach(this::add);
        }

        void add(String fact) {
            switch (fact) {
                case "new-fleet" -> {}
                case "marked-fleet" -> record(B, Status.UNDECIDED, mark("ours", "b"));
                case "replicated" -> {
                    Topology topology = TOPOLOGY.withReplicas(2);
                    List<Member> members = Stream.of("a", "b")
                            .map(id -> Member.inSync(id, incarnation(id), 5))
                            .toList();
                    revision =
                            Revision.of(9, topology).withReplication(Optional.of(Replication.of(topology, 2, members)));
                }
                case "replication-ended" -> {
                    verifier.onRevisionServed(revision);
                    revision = Revision.of(10, TOPOLOGY);
                    verifier.onRevisionServed(revision);
                }
                case "target" -> {
                    node = TARGET;
                    initial = false;
                    revision = revision.thenCopying(revision.topology().plus(TARGET));
                }
                case "target-for-a" -> {
                    node = A.withAddress("redis://new.invalid");
                    initial = false;
                    revision = revision.thenCopying(Topology.of(node, TARGET));
                }
                case "added-later" -> initial = false;
                case "former-member" -> formerMember = true;
                case "was-verified" -> record(A, Status.VERIFIED, Map.of());
                case "was-undecided" -> record(A, Status.UNDECIDED, Map.of());
                case "was-unverified" -> record(A, Status.UNVERIFIED, Map.of());
                case "run-a", "run-b" -> runId = fact;
                case "empty" -> keys = 0;
                case "mark-denied" -> readable = false;
                case "mark-a" -> fields.putAll(mark("ours", "a"));
                case "mark-b" -> fields.putAll(mark("ours", "b"));
                case "foreign-mark-a" -> fields.putAll(mark("theirs", "a"));
                case "former-mark-a", "former-mark-b", "former-mark-x" ->
                    fields.putAll(formerMark(fact.substring(fact.length() - 1)));
                case "shared-a" ->
                    fields.putAll(Map.of(
                            Mark.FLEET_PREFIX + "theirs", "other", Mark.nodeField("other", "a"), Mark.CONFIRMED));
                case "moved-out" -> fields.put(Mark.FLEET_PREFIX + "ours", scope + " former");
                case "was-marked" -> record(A, Status.VERIFIED, mark("ours", "a"));
                case "was-renamed" -> record(A, Status.VERIFIED, formerMark("x"));
                case "provisional-b" -> fields.put(Mark.nodeField(scope, "b"), runId);
                case "flagged" -> fields.put(Mark.UNVERIFIED, "1");
                case "accepted" -> fields.put(Mark.ACCEPTED, runId);
                case "accepted-earlier" -> fields.put(Mark.ACCEPTED, "earlier");
                case "data-a", "data-b", "data-x" ->
                    fields.putAll(Map.of("incarnation", incarnation(fact.substring(5)), "version", "3"));
                case "unpublished" -> fields.put("version", "0");
                case "kept-running" ->
                    fields.compute(
                            "incarnation",
                            (field, old) -> IncarnationNames.next(runId, String.valueOf(old), new Random(1)));
                default -> throw new IllegalArgumentException(fact);
            }
        }

        Map<String, String> mark(String fleet, String id) {
            return Map.of(Mark.FLEET_PREFIX + fleet, scope, Mark.nodeField(scope, id), Mark.CONFIRMED);
        }

        /** Returns a mark from a time when the fleet had other node ids. */
        Map<String, String> formerMark(String id) {
            return Map.of(Mark.FLEET_PREFIX + "ours", "former", Mark.nodeField("former", id), Mark.CONFIRMED);
        }

        void record(Node seen, Status status, Map<String, String> mark) {
            verifier.record(
                    revision,
                    new Verdict(status, seen, Node.NONE, new ServerIdentity("run-" + seen.id(), 5, mark, true)));
        }

        String decide(Purpose purpose) {
            if (purpose != Purpose.CONNECT && purpose != Purpose.MOVE) {
                verifier.learnFleetIds();
            }
            ServerIdentity identity = new ServerIdentity(runId, keys, fields, readable);
            // Checks for other purposes must not affect the answer.
            Stream.of(Purpose.values()).forEach(other -> verifier.check(revision, node, identity, true, other));
            return verifier.check(revision, node, identity, purpose == Purpose.SERVE ? initial : formerMember, purpose)
                    .status()
                    .name();
        }
    }
}
