package dev.clockwise.server.admin;

import static dev.clockwise.server.admin.Headline.cause;
import static dev.clockwise.server.admin.Headline.command;
import static dev.clockwise.server.admin.Headline.rows;
import static dev.clockwise.server.admin.Headline.who;

import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.server.admin.FleetFacts.Row;
import dev.clockwise.server.admin.Headline.Level;
import dev.clockwise.topology.text.Wording;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The headline about nodes that are down: what that means for their keys, and the remedy. */
final class Outage {

    private Outage() {}

    static Optional<Headline> of(FleetFacts fleet) {
        List<Row> down = rows(fleet, row -> row.isDown() && !row.isReturning());
        if (!down.isEmpty()) {
            return Optional.of(of(fleet, down));
        }
        if (fleet.seen().clusterDown()) {
            return Optional.of(clusterDown(fleet, "The cluster is down", null));
        }
        return fleet.unavailable() == 0 ? Optional.empty() : Optional.of(lost(fleet, "No copy is in sync", "", null));
    }

    private static Headline of(FleetFacts fleet, List<Row> down) {
        Row first = down.stream()
                .min(Comparator.comparing(row -> row.figures().since()))
                .orElseThrow();
        String who = who(down, "is down", "are down");
        Instant since = first.figures().since();
        String share = Wording.percent(down.stream().mapToDouble(Row::share).sum());
        if (fleet.seen().clusterDown()) {
            return clusterDown(fleet, who, since);
        }
        if (fleet.unavailable() > 0) {
            return lost(fleet, who, cause(first), since);
        }
        if (fleet.table().revision().storedReplicas() > 1) {
            return replicated(fleet, who, first, share);
        }
        if (fleet.cluster().fleet().options().policy() == FailurePolicy.REROUTE
                && down.size() < fleet.table().active().size()) {
            return new Headline(
                    Level.WARNING,
                    "down",
                    who + ". " + share + " of keys are cold.",
                    cause(first) + "Other nodes stand in without its data. Start it again, or give it an empty server.",
                    since,
                    replacement(fleet, first));
        }
        String title = who + ". " + share + " of keys fail.";
        if (fleet.table().isCluster()) {
            return failing(
                    title,
                    cause(first)
                            + "The cluster promotes its replica after cluster-node-timeout. Without one, start it again.",
                    since,
                    command(fleet.cluster(), "check"));
        }
        if (NodeAddress.of(first.node()).group() != null) {
            return failing(
                    title,
                    cause(first) + "Its Sentinels should promote a replica. If they do not, see their logs.",
                    since,
                    "");
        }
        return failing(
                title,
                cause(first) + "Start its server again. If its data is lost, "
                        + (fleet.table().isMoving() ? "cancel the move first." : "give it an empty one."),
                since,
                replacement(fleet, first));
    }

    private static Headline failing(String title, String text, @Nullable Instant since, String command) {
        return new Headline(Level.FAILING, "down", title, text, since, command);
    }

    private static Headline replicated(FleetFacts fleet, String who, Row first, String share) {
        String blocked = fleet.cluster().router().replication().problem();
        String problem = blocked != null
                ? "A repair is blocked: " + blocked + "."
                : fleet.lacksQuorum() ? "A write needs minInSync copies in sync. Start it again." : null;
        Instant since = first.figures().since();
        String replace = command(fleet.cluster(), "move") + " --replace " + newAddress(first);
        return problem != null
                ? failing(who + ". Writes may fail.", cause(first) + "Replicas serve reads. " + problem, since, replace)
                : new Headline(
                        Level.WARNING,
                        "down",
                        who + ". Replicas serve.",
                        cause(first) + "Replicas have its " + share
                                + " of the keys. Start it again, and it is refilled. Or replace it.",
                        since,
                        replace);
    }

    private static Headline clusterDown(FleetFacts fleet, String what, @Nullable Instant since) {
        return failing(
                what + ". All keys fail.",
                "The cluster serves no slot while it lacks a majority, or under cluster-require-full-coverage an owner."
                        + " Start the nodes again, or wait for the failover.",
                since,
                command(fleet.cluster(), "check"));
    }

    private static Headline lost(FleetFacts fleet, String what, String cause, @Nullable Instant since) {
        return failing(
                what + ". " + Wording.percent(fleet.unavailable()) + " of keys fail.",
                cause + "These keys have no in-sync copy. Start the servers again. If their data is lost, recover.",
                since,
                command(fleet.cluster(), "recover"));
    }

    /** No plan is applied during a move. */
    private static String replacement(FleetFacts fleet, Row row) {
        return fleet.table().isMoving()
                ? command(fleet.cluster(), "move") + " --cancel"
                : command(fleet.cluster(), "plan") + " --address " + newAddress(row) + " --apply";
    }

    private static String newAddress(Row row) {
        return Wording.shell(row.node().id() + "=redis://HOST:PORT");
    }
}
