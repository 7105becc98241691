package dev.clockwise.mover.change;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.mover.probe.PublishCheck;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Checks that the routers and servers can serve the databases of a topology that is published without a move. */
final class DatabaseCountChecks {
    private static final Check.Probe<Facts> FACTS = DatabaseCountChecks::read;

    /** A router or a server does not support the database count. */
    static final Check<Facts> UNSERVABLE = new Check<>(
            FACTS,
            (change, facts) -> Stream.concat(
                            facts.result.serverRefusals().stream(), facts.result.routerRefusals().stream())
                    .map(text -> Problem.found(text, ""))
                    .toList());

    /** An added database has keys on servers that do not own them. */
    static final Check<Facts> MISPLACED_KEYS = new Check<>(FACTS, (change, facts) -> {
        List<Problem> problems = new ArrayList<>();
        facts.result.risks().forEach(text -> problems.add(Problem.found(text, "")));
        facts.result.unchecked().forEach(text -> problems.add(Problem.unchecked(text, "try again")));
        problems.addAll(
                Problem.note("did not check " + Formatting.plural(facts.notAsked, "node") + " for missing databases")
                        .onlyIf(facts.notAsked > 0));
        return problems;
    });

    record Facts(PublishCheck.Result result, int notAsked) {}

    private DatabaseCountChecks() {}

    private static Facts read(Change change, ServerSurvey servers) {
        // A store that is behind does not show what the routers serve, and they may already serve the document.
        Topology before = change.kind() != Change.Kind.RESTORE
                ? change.before()
                : change.source().isPresent() || servers.seen(change.next()).confirms(change.next())
                        ? change.after()
                        : Topology.of();
        PublishCheck check = new PublishCheck(before, change.after());
        List<Node> needed = check.nodesToAsk();
        List<Node> allowed = needed.stream().filter(servers.access()::allows).toList();
        return new Facts(check.run(allowed, servers.access().options()), needed.size() - allowed.size());
    }
}
