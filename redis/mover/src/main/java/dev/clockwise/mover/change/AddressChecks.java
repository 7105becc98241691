package dev.clockwise.mover.change;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.mover.probe.AddressChangeCheck;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Runbook;
import java.util.ArrayList;
import java.util.List;

/** Keeps a change of addresses from separating nodes from the running servers that have their data. */
final class AddressChecks {
    private static final int MAX_LISTED = 3;

    /** An in-sync node would lose its server, or a server would pass to another node with its keys. */
    static final Check<Separation> SEPARATED_SERVERS =
            new Check<>(AddressChecks::readSeparation, AddressChecks::separatedServers);

    /** A recovery would give up data that is still at a node's former address. */
    static final Check<AddressChangeCheck.LeftBehind> FORMER_SERVERS = new Check<>(
            (change, servers) -> AddressChangeCheck.findLeftBehind(
                    change.source().orElseThrow(),
                    servers.access()::isReachable,
                    servers.access().options()),
            AddressChecks::formerServers);

    /** The nodes that would lose their servers, and whether all affected servers accept connections. */
    record Separation(List<Node> separated, boolean isComplete) {}

    private AddressChecks() {}

    private static Separation readSeparation(Change change, ServerSurvey servers) {
        ServerAccess access = servers.access();
        AddressChangeCheck check = AddressChangeCheck.of(change.current(), change.next());
        return new Separation(
                check.findSeparated(access::isReachable, access.options()),
                check.nodes().stream().allMatch(access::isReachable));
    }

    private static List<Problem> separatedServers(Change change, Separation facts) {
        if (facts.separated.isEmpty()) {
            return Problem.unchecked("could not check whether the former addresses still have the nodes' data", "")
                    .onlyIf(!facts.isComplete);
        }
        return List.of(Problem.found(
                "the new addresses could make the keys of " + Problem.listIds(facts.separated)
                        + " unavailable, because the current servers are still running, and "
                        + (change.next().replication().isPresent()
                                ? "routers do not trust a copy"
                                : "would pass to other nodes"),
                "use clockwise move --replace with empty servers (" + Runbook.REPLACE_SERVER + ")"));
    }

    private static List<Problem> formerServers(Change change, AddressChangeCheck.LeftBehind found) {
        List<Problem> problems = new ArrayList<>(Problem.found(
                        "in-sync data is still at the former address of " + describe(found.running()),
                        "restore those addresses with clockwise plan --address --apply, which loses nothing")
                .onlyIf(!found.running().isEmpty()));
        problems.addAll(Problem.unchecked(
                        "in-sync data may still be at the former address of " + describe(found.unreadable()),
                        "a server there accepts connections but cannot be read, so check its state and credentials without restarting it")
                .onlyIf(!found.unreadable().isEmpty()));
        return problems;
    }

    private static String describe(List<Node> nodes) {
        return Formatting.list(nodes.stream().map(AsyncNodeClient::describe).toList(), MAX_LISTED);
    }
}
