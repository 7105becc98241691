package dev.clockwise.cli.plan;

import dev.clockwise.Flow;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.OldValues;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.topology.text.Wording;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** {@code --ask}: asks the nodes that gain keys whether they hold some of them already. */
public final class AskOption {
    private static final int KNOCK_MILLIS = 300;
    private static final int MOST_NODES = 64;
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.[0-9]+){3}|::1");

    @Option(
            names = "--ask",
            paramLabel = "NODES",
            defaultValue = "${CLOCKWISE_ASK:-all}",
            description =
                    "Which Redis nodes may be asked for old values of keys that they gain: all, loopback or none (default: the variable CLOCKWISE_ASK, or all).")
    private String which = "all";

    /** Asks the nodes that this option allows. */
    public OldValues oldValues(Movement movement, long version) {
        if (!List.of("all", "loopback", "none").contains(which)) {
            throw new Fault("--ask must be all, loopback or none (was " + Wording.quoted(which)
                    + "): give one of them; nothing was written");
        }
        List<Node> gaining = movement.flows().stream()
                .map(Flow::to)
                .distinct()
                .filter(this::mayAsk)
                .toList();
        // Plain sockets come first: a plan for nodes that are out of reach need not start the router's machinery.
        Map<Node, CompletableFuture<Boolean>> knocks = new LinkedHashMap<>();
        gaining.stream().limit(MOST_NODES).forEach(node -> knocks.put(node, knock(NodeAddress.of(node))));
        knocks.values().removeIf(knock -> !knock.join());
        OldValues old = knocks.isEmpty()
                ? OldValues.NONE
                : OldValues.ask(List.copyOf(knocks.keySet()), movement.before(), movement.after(), version);
        return new OldValues(
                old.found(),
                gaining.stream()
                        .filter(node ->
                                !knocks.containsKey(node) || old.unchecked().contains(node.id()))
                        .map(Node::id)
                        .sorted(Node.ID_ORDER)
                        .toList());
    }

    private boolean mayAsk(Node node) {
        if (which.equals("none") || node.address() == null) {
            return false;
        }
        try {
            NodeAddress address = NodeAddress.of(node);
            // Sentinels can name any host.
            return which.equals("all")
                    || (address.group() == null
                            && LOOPBACK.matcher(address.host()).matches());
        } catch (IllegalArgumentException noRedis) {
            return false;
        }
    }

    /** Whether something listens. It has a thread of its own, because the lookup of a name has no timeout. */
    private static CompletableFuture<Boolean> knock(NodeAddress address) {
        if (LOOPBACK.matcher(address.host()).matches()) {
            return CompletableFuture.completedFuture(listens(address));
        }
        return CompletableFuture.supplyAsync(
                        () -> listens(address), task -> new Thread(task, "clockwise-knock").start())
                .completeOnTimeout(false, KNOCK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static boolean listens(NodeAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), KNOCK_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Reports what was found, on standard error. */
    public static void report(OldValues old, boolean applied, Terminal terminal) {
        old.found().forEach(each -> terminal.warn("warning: " + each.sentence()));
        if (!old.found().isEmpty()) {
            terminal.report(
                    applied
                            ? "note: the change is applied, so these values are served: docs/audit.md explains what to do"
                            : "note: if their present owners have lost these keys, they are the only copies: keep them. If not, run"
                                    + " clockwise audit --remove before the change, and empty a server that joins (docs/audit.md)");
        }
        if (!old.unchecked().isEmpty()) {
            terminal.report("note: could not check " + Wording.list(old.unchecked(), 3) + " for old values");
        }
    }
}
