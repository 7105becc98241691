package dev.clockwise.mover.preflight;

import static dev.clockwise.mover.preflight.PreflightFinding.Level.RISK;
import static dev.clockwise.mover.preflight.PreflightFinding.Level.WARNING;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.RouterDetails;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.mover.traffic.Coverage;
import dev.clockwise.mover.traffic.LiveMonitor;
import dev.clockwise.mover.traffic.Operation;
import dev.clockwise.mover.traffic.Operation.Kind;
import dev.clockwise.mover.traffic.TrafficAnalyzer;
import dev.clockwise.router.internal.resharding.RecentPlacements;
import dev.clockwise.router.internal.route.PatternScope;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.reply.ClientEntry;
import dev.clockwise.wire.internal.reply.ClientName;
import dev.clockwise.wire.internal.reply.MonitorLine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Samples a server's commands before a move that separates keys, and finds those that would stop working. */
public final class TrafficCheck {

    private static final int SAMPLE_SECONDS = 3;
    private static final int IDLE_SECONDS = 1;
    private static final int MAX_EXAMPLES = 3;

    private final Node node;
    private final Placement before;
    private final Placement after;
    private final boolean singleNode;

    /** The process names of routers and movers, by client address. */
    private final Map<String, String> processes = new HashMap<>();

    /** The ids of the connections whose blocked commands are unknown, by client address. */
    private final Map<String, Long> blocked = new ConcurrentHashMap<>();

    private final Set<Long> unblocked = new HashSet<>();
    private final Set<String> splittingRouters = new HashSet<>();
    private final Map<String, String> directClients = new TreeMap<>();
    private final Map<Origin, String> separated = new LinkedHashMap<>();
    private List<String> unseenCommands = List.of();
    private @Nullable String uncheckedReason = "had no commands on keys";

    /** The router is empty for a direct client. */
    private record Origin(String router, Kind kind, String command) {}

    private TrafficCheck(Node node, Placement before, Placement after) {
        this.node = node;
        this.before = before;
        this.after = after;
        this.singleNode = ColocationCheck.activeNodes(before.topology()) == 1;
    }

    /** Adds the findings of a sample to a preflight. Takes a few seconds if the move separates keys. */
    public static Preflight addTo(
            Preflight preflight, Revision current, Topology target, UnaryOperator<NodeOptions> options) {
        if (preflight.hasFinding(PreflightFinding.Level.REFUSED)
                || !ColocationCheck.separatesKeys(current.topology(), target)) {
            return preflight;
        }
        if (current.storedReplicas() > 1) {
            return preflight.withFindings(
                    List.of(
                            new PreflightFinding(
                                    WARNING,
                                    "unchecked",
                                    "replication hides the clients' commands from MONITOR: check yourself that none combines keys that this move separates")));
        }
        Placement before = RecentPlacements.of(current.topology());
        Placement after = RecentPlacements.of(target);
        List<TrafficCheck> checks = current.topology().nodes().stream()
                .filter(Node::isActive)
                .map(node -> new TrafficCheck(node, before, after))
                .toList();
        BlockingNodeClient.forEachConcurrently(checks, check -> check.sample(options));
        Set<String> splitting = checks.stream()
                .flatMap(check -> check.splittingRouters.stream())
                .collect(Collectors.toSet());
        return preflight.withFindings(checks.stream()
                .flatMap(check -> check.findings(preflight, splitting).stream())
                .toList());
    }

    private void sample(UnaryOperator<NodeOptions> options) {
        try (NodeClientFactory factory = NodeClientFactory.unfenced(options);
                BlockingNodeClient server = new BlockingNodeClient(factory, node, Long.MAX_VALUE)) {
            TrafficAnalyzer traffic = TrafficAnalyzer.of(server, this::check);
            Coverage coverage = LiveMonitor.watch(node, options, traffic, new SampleListener(server));
            traffic.finish();
            unseenCommands = traffic.unseenCommands();
            if (coverage.isCutShort()) {
                uncheckedReason = "was only partly sampled (" + coverage.cutShortReason() + ")";
            } else if (traffic.missedKeysReason().isPresent() || !blocked.isEmpty()) {
                uncheckedReason =
                        blocked.isEmpty() ? "was only partly sampled" : "has blocked clients whose keys are unknown";
            }
        } catch (MoveException e) {
            uncheckedReason = "could not be monitored (" + e.getMessage() + ")";
        }
    }

    private final class SampleListener implements LiveMonitor.Listener {
        private final BlockingNodeClient server;

        SampleListener(BlockingNodeClient server) {
            this.server = server;
        }

        @Override
        public void onClients(List<ClientEntry> clients) {
            clients.forEach(client -> identify(client.address(), client.name().toString()));
            clients.stream()
                    .filter(ClientEntry::isWaitingForKeys)
                    .forEach(client -> blocked.put(client.address(), client.id()));
        }

        @Override
        public void onCommand(MonitorLine line) {
            if (CommandId.of(line.command()) == CommandId.CLIENT && line.word(1).equals("SETNAME")) {
                identify(line.client(), line.word(2));
            } else if (line.word(1).equals(NodeClientFactory.FENCE_KEY)) {
                processes.putIfAbsent(line.client(), ""); // Redis 6.2 hides CLIENT, but not the fence check
            }
            blocked.remove(line.client());
        }

        @Override
        public boolean continues(Duration elapsed) {
            resendBlockedCommands(server);
            return elapsed.toSeconds() < (uncheckedReason == null ? SAMPLE_SECONDS : IDLE_SECONDS);
        }
    }

    /** MONITOR does not show a command that is already blocked. Only a router resends it if it is unblocked. */
    private void resendBlockedCommands(BlockingNodeClient server) {
        blocked.forEach((address, id) -> {
            if (!processes.getOrDefault(address, "").isEmpty() && unblocked.add(id)) {
                CompletableFuture<?> unused =
                        server.async().execute("CLIENT", "UNBLOCK", id, "ERROR").thenRun(() -> blocked.remove(address));
            }
        });
    }

    private void identify(String address, String name) {
        if (ClientName.isClockwise(name)) {
            String process = name.split(",", 2)[0];
            processes.put(address, process);
            if (RouterDetails.parse(name)
                    .filter(RouterDetails::splitsTransactions)
                    .isPresent()) {
                splittingRouters.add(process);
            }
        }
    }

    private void check(Operation operation) {
        String process = processes.getOrDefault(operation.client(), "");
        if (process.startsWith(ClientName.MOVER_PREFIX)
                || CommandId.of(operation.command()) == CommandId.MEMORY_USAGE) {
            return;
        }
        uncheckedReason = null;
        if (!processes.containsKey(operation.client()) && directClients.size() < MAX_EXAMPLES) {
            directClients.putIfAbsent(
                    operation.client().replaceFirst(":\\d+$", ""),
                    operation.client() + " (" + operation.command() + ")");
        }
        if ((singleNode || isServed(operation, before)) && !isServed(operation, after)) {
            separated.computeIfAbsent(
                    new Origin(process, operation.kind(), operation.command()),
                    unused -> operation.example(after)
                            + describePrefix(operation)
                            + (operation.kind() == Kind.PARTIAL ? " (not fully analyzed)" : ""));
        }
    }

    /** Routers also refuse a pattern if a key that it matches could follow a hash tag to another node. */
    private static boolean isServed(Operation operation, Placement placement) {
        return operation.worksUnder(placement)
                && !(operation.kind() == Kind.PATTERN
                        && PatternScope.mayFollowLaterTag(placement, operation.patternStart()));
    }

    /** Names the shard prefix if the example, which omits ids, does not show it. */
    private String describePrefix(Operation operation) {
        return operation.keys().stream()
                .flatMap(key ->
                        InternalPlacement.of(after).shardPrefixesOf(key.getBytes(StandardCharsets.ISO_8859_1)).stream())
                .filter(prefix -> !operation.example(after).contains(prefix.toString()))
                .findFirst()
                .map(prefix -> " (prefix " + prefix + ")")
                .orElse("");
    }

    private List<PreflightFinding> findings(Preflight known, Set<String> splitting) {
        Set<String> failing = new TreeSet<>();
        Set<String> batches = new TreeSet<>();
        Set<String> notAtomic = new TreeSet<>();
        separated.forEach((origin, example) -> {
            boolean splits = origin.router.isEmpty() ? !splitting.isEmpty() : splitting.contains(origin.router);
            if (!origin.kind.isBatch()) {
                (splits && origin.kind == Kind.TRANSACTION ? notAtomic : failing).add(example);
            } else if (!splits) {
                batches.add(example);
            }
        });
        String remedy =
                ": keep these keys unsharded (--unshard PREFIX), or give them a common hash tag; see docs/reference/choosing-keys.md#assessment";
        List<PreflightFinding> findings = new ArrayList<>();
        findings.addAll(
                report(RISK, "traffic", " runs ", failing, ", which would fail or miss keys on other nodes" + remedy));
        findings.addAll(
                report(
                        RISK,
                        "traffic",
                        " runs ",
                        batches,
                        ", which would fail with CROSSNODE: restart the routers with \"transactions: split\", or keep these keys unsharded"));
        findings.addAll(
                report(RISK, "traffic", " runs ", notAtomic, ", which would be split and no longer atomic" + remedy));
        findings.addAll(report(
                RISK,
                "traffic",
                " ran ",
                unseenCommands,
                " while MONITOR was not running, so their keys are unknown: retry when the server has more free memory"
                        + " or less traffic, or check yourself that they combine no keys that this move separates"));
        if (known.findings().stream()
                .noneMatch(finding ->
                        finding.name().equals("clients") && finding.nodes().contains(node.id()))) {
            findings.addAll(report(
                    RISK,
                    "clients",
                    " has clients that bypass the routers, ",
                    directClients.values(),
                    ": stop them, or they lose the keys that move"));
        }
        findings.addAll(report(
                WARNING,
                "unchecked",
                " ",
                Stream.ofNullable(uncheckedReason).toList(),
                ", so multi-key commands, scripts, transactions and briefly connected clients were not checked"));
        return findings;
    }

    private List<PreflightFinding> report(
            PreflightFinding.Level level, String name, String verb, Collection<String> examples, String problem) {
        return examples.isEmpty()
                ? List.of()
                : List.of(PreflightFinding.ofNode(
                        level,
                        name,
                        node.id(),
                        ServerFacts.name(node) + verb + Formatting.list(List.copyOf(examples), MAX_EXAMPLES),
                        problem));
    }
}
