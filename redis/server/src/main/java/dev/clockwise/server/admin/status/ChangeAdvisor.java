package dev.clockwise.server.admin.status;

import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Runbook;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the command for a node change that an operator has asked about, given the nodes that are down. Unlike
 * {@link SuggestedCommands}, it may return a command that abandons keys or is refused at present, and then says so.
 */
public final class ChangeAdvisor {

    private static final int MAX_LISTED_NODES = 3;

    /** A command line, and a note on what it loses or why it would be refused. The note may be empty. */
    public record Proposal(String command, String note, boolean abandonsKeys) {}

    private final FleetSnapshot fleet;
    private final FleetStatus status;
    private final Topology before;
    private final List<NodeReport> down;

    public ChangeAdvisor(FleetSnapshot fleet) {
        this.fleet = fleet;
        status = new FleetStatusBuilder(fleet).facts();
        before = fleet.table().topology();
        down = status.nodes().stream().filter(NodeReport::isDown).toList();
    }

    /** Returns whether a node is down and has no replicas to move its keys from. */
    public boolean isDownWithoutReplicas(String id) {
        return status.backend().equals("standalone")
                && isDown(id)
                && status.health().problemsOf(HealthCause.NODE_DOWN).anyMatch(problem -> id.equals(problem.node()));
    }

    /** Assigns the unsharded keys to the first node that is up, if the target topology lacks their node. */
    public Topology withUnshardedNode(Topology target) {
        return target.sharding()
                .filter(sharding -> target.node(sharding.unshardedNode()).isEmpty())
                .flatMap(sharding -> target.nodes().stream()
                        .filter(node -> node.isActive() && !isDown(node.id()))
                        .findFirst()
                        .map(node -> target.withSharding(sharding.withUnshardedNode(node.id()))))
                .orElse(target);
    }

    /**
     * Proposes the removal of a node that {@link #isDownWithoutReplicas}. Its keys are abandoned only if its server has
     * stopped: a silent server may be reachable from elsewhere, and a Sentinel node may have a replica.
     */
    public Proposal removeDownNode(String id, Placement after) {
        Placement current = fleet.table().placement();
        Optional<String> unshardedNode = newUnshardedNode(after.topology());
        boolean needsKeys = Movement.bestMethod(current, after) == Method.COUNTED;
        boolean affectsOthers =
                needsKeys || !Movement.of(current, after).needless().isZero();
        String command = status.target().commandLine("plan")
                + option("remove", id)
                + unshardedNode.map(node -> option("unsharded-node", node)).orElse("")
                + (needsKeys ? " --keys FILE" : "")
                + (affectsOthers || unshardedNode.isPresent() ? " --apply --force" : " --apply");
        String loss = "abandons the keys on " + Headline.formatId(id)
                + (unshardedNode.isPresent() ? ", including all unsharded keys" : "") + ", even if it comes back"
                + (affectsOthers ? ". With this placement, some keys of the other nodes go missing too" : "");
        List<NodeReport> node =
                down.stream().filter(each -> each.id().equals(id)).toList();
        if (node.get(0).connectionRefused() && !node.get(0).hasSentinels()) {
            String alternative = node.get(0).embedded()
                    ? "Its server had no data files, so they are lost already."
                    : "To keep them, bring the node back first.";
            return withStoreNote(command, "This copies nothing. It " + loss + ". " + alternative, true);
        }
        return withStoreNote(
                moveCommand(option("remove", id), after.topology()),
                "A server may still have this node's keys. The move keeps them, but is refused unless the node answers. "
                        + remedyFor(node, "Check its machine and the network.")
                        + " If the node is permanently lost, use plan instead, which " + loss + ": " + command,
                false);
    }

    /** Proposes a move with the given options, each of which has a leading space. */
    public Proposal move(String options, Topology after) {
        String note = fleet.table()
                .revision()
                .replication()
                .map(replication -> replicatedNote(replication, after))
                .orElseGet(this::unreplicatedNote);
        String unsharded = newUnshardedNode(after)
                .map(id -> " All unsharded keys move to " + Headline.formatId(id) + ".")
                .orElse("");
        return withStoreNote(moveCommand(options, after), (note + unsharded).strip(), false);
    }

    private String moveCommand(String options, Topology after) {
        return status.target().commandLine("move")
                + options
                + newUnshardedNode(after)
                        .map(id -> option("unsharded-node", id))
                        .orElse("");
    }

    private Optional<String> newUnshardedNode(Topology after) {
        return after.sharding()
                .filter(sharding -> !before.sharding().equals(Optional.of(sharding)))
                .map(Sharding::unshardedNode);
    }

    /** Formats an option for a shell, with a leading space. */
    public static String option(String name, String value) {
        return " --" + name + (value.startsWith("-") ? "=" : " ") + Formatting.shellQuote(value);
    }

    private Proposal withStoreNote(String command, String note, boolean abandonsKeys) {
        return new Proposal(
                command,
                status.canUseStore() || status.clusterAway()
                        ? note
                        : ("This needs the topology store, which this router cannot use now. " + note).strip(),
                abandonsKeys);
    }

    private String unreplicatedNote() {
        if (down.isEmpty()) {
            return "";
        }
        return describeDown() + ", and a move is refused unless all its servers answer. "
                + (status.backend().equals("standalone")
                        ? remedyFor(down, "First bring back or remove each node that is down.")
                        : "First wait for a failover, or see docs/reference/redis-cluster.md#repairs.");
    }

    /** Follows the conditions under which the mover's preflight check accepts nodes that are out of sync. */
    private String replicatedNote(Replication replication, Topology after) {
        if (replication.mayLackCopies(before) || status.health().has(HealthCause.NO_IN_SYNC_COPY)) {
            return "Some keys have no in-sync copy, so this move is refused. First see " + Runbook.ALL_COPIES_LOST
                    + ".";
        }
        if (down.stream().anyMatch(NodeReport::isInSync)) {
            return describeDown() + ", and this move is refused until the failover.";
        }
        List<Member> members = after.nodes().stream()
                .filter(Node::isActive)
                .map(node -> Member.inSync(node.id(), "any", 0))
                .toList();
        List<Member> skipped = members.stream()
                .filter(member -> replication
                        .member(member.id())
                        .filter(current -> !current.isInSync())
                        .isPresent())
                .toList();
        String skippedIds = listIds(skipped.stream().map(Member::id).toList());
        if (!skipped.isEmpty()
                && Replication.of(after, after.replicas(), members).mayHoldAllCopies(after, skipped)) {
            return "This move is refused, because some keys could have no in-sync copy. First bring back or replace "
                    + skippedIds + ".";
        }
        if (members.size() < after.replicas()) {
            return "This move is refused without --force, because each key would have only "
                    + Formatting.copies(members.size()) + ".";
        }
        if (!skipped.isEmpty()) {
            return "The move skips " + skippedIds
                    + ", which will need a full resync. Until then, keys have fewer copies than"
                    + " configured, possibly only one.";
        }
        return down.isEmpty() ? "" : describeDown() + ". The missing copies are rebuilt from replicas.";
    }

    /** Prefers the advice for Sentinel nodes, whose primary must not be started before the failover. */
    private String remedyFor(List<NodeReport> nodes, String remedy) {
        return status.kind()
                .failoverAdvice(nodes, remedy, new SuggestedCommands(status))
                .map(Headline.Advice::text)
                .orElse(remedy);
    }

    private boolean isDown(String id) {
        return down.stream().anyMatch(node -> node.id().equals(id));
    }

    private String describeDown() {
        return listIds(down.stream().map(NodeReport::id).toList()) + (down.size() == 1 ? " is down" : " are down");
    }

    private static String listIds(List<String> ids) {
        return Formatting.list(ids.stream().map(Headline::formatId).toList(), MAX_LISTED_NODES);
    }
}
