package dev.clockwise.server.admin.status;

import dev.clockwise.ShardPrefix;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.topology.internal.document.ShardingFormat;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which commands may be suggested for a fleet. A command must be able to succeed in the state that the router
 * reports, and must not destroy data that would survive by waiting or by starting a stopped server. Each method returns
 * a command line, or an empty string if that is not certain.
 */
public record SuggestedCommands(FleetStatus status) {

    /** Returns the placeholder for a new server's address, with TLS if the given address has it. */
    static String addressLike(@Nullable String address) {
        return address != null && address.regionMatches(true, 0, "rediss://", 0, 9)
                ? "rediss://HOST:PORT"
                : "redis://HOST:PORT";
    }

    /** Returns whether a suggested command is safe regardless of what other routers report. */
    public static boolean needsNoAgreement(String command) {
        return command.startsWith("clockwise check ") || command.startsWith("clockwise topology rollback ");
    }

    /**
     * Suggests a replacement if the node has been failed over, and all other copies are reachable and in sync. The caller
     * must rule out that another router reaches the node.
     */
    String replace(NodeReport down) {
        boolean safe = status.move() == null
                && !status.health().has(HealthCause.NO_IN_SYNC_COPY)
                && allNodes(node -> node.id().equals(down.id())
                        ? node.isFailedOver() && node.isDown()
                        : node.isUp() && node.isInSync());
        return publishIf(safe, "move", ChangeAdvisor.option("replace", down.id() + "=" + addressLike(down.address())));
    }

    /** Suggests new, empty servers for embedded nodes whose keys no longer exist. */
    String renewEmbedded(List<NodeReport> lost) {
        String options = lost.stream()
                .map(node -> ChangeAdvisor.option("address", node.id() + "=embedded"))
                .collect(Collectors.joining());
        return publishIf(status.move() == null, "plan", options + " --apply");
    }

    String recover() {
        return publishIf(needsRecovery(), "recover", "");
    }

    /**
     * Returns whether keys stay unavailable although every node is reachable. While a node that has not restarted is
     * still rejoining, it may have their last copy.
     */
    boolean needsRecovery() {
        return status.health().has(HealthCause.NO_IN_SYNC_COPY)
                && allNodes(node -> node.isUp() || node.isFlushed())
                && (allNodes(NodeReport::isInSync)
                        || status.nodes().stream().anyMatch(node -> node.isFlushed() && node.isInSync()));
    }

    /** Suggests canceling the move if its servers are reachable, because that deletes the copies made so far. */
    String cancelMove() {
        return publishIf(allNodes(node -> node.isUp() || node.isFailedOver()), "move", " --cancel");
    }

    /** Suggests serving more databases. The command itself checks that their keys are on their owners. */
    String raiseDatabases(int count) {
        return publishIf(canMove(), "move", " --databases " + count);
    }

    /** Suggests one move that unshards all of the prefixes, if there are any. */
    public String unshard(Stream<ShardPrefix> prefixes) {
        String options =
                ShardingFormat.unshardOptions(prefixes.distinct().sorted().toList());
        return publishIf(canMove() && !options.isEmpty(), "move", " " + options);
    }

    private boolean canMove() {
        return allNodes(NodeReport::isUp) && status.move() == null;
    }

    /** Suggests republishing the owners that were served before an edit that the router refuses. */
    String undoEdit() {
        return commandIf(
                status.rollbackVersion() != null, "topology rollback", " " + status.rollbackVersion() + " --yes");
    }

    String listRouters() {
        return publishIf(allNodes(NodeReport::isUp), "topology routers", "");
    }

    /** Suggests {@code check} if a seed is reachable. */
    String checkCluster() {
        return commandIf(Stream.of(status.topology().split("[/@,?]", -1)).anyMatch(status::reaches), "check", "");
    }

    private boolean allNodes(Predicate<NodeReport> condition) {
        return status.nodes().stream().allMatch(condition);
    }

    private String publishIf(boolean safe, String subcommand, String options) {
        return commandIf(safe && status.canUseStore(), subcommand, options);
    }

    private String commandIf(boolean safe, String subcommand, String options) {
        return safe && !status.topology().isEmpty() ? status.target().commandLine(subcommand) + options : "";
    }
}
