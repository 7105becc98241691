package dev.clockwise.cli.up;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.log.LogFormat;
import dev.clockwise.cli.log.Logs;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.NumericOptions;
import dev.clockwise.cli.options.RouterRegistration;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ShutdownSignal;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.Version;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.local.Watchdog;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.internal.command.session.Authenticator;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.server.RedisListener;
import dev.clockwise.server.RedisListenerOptions;
import dev.clockwise.server.admin.AdminContext;
import dev.clockwise.server.admin.AdminServer;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.admin.status.CommandTarget;
import dev.clockwise.server.front.ClientOptions;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.FixedTopologySource;
import dev.clockwise.topology.internal.Stores;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.RedactedAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise up}: runs the Redis router. */
@Command(
        name = "up",
        description = {
            "Start the Redis router, or a demo with embedded servers.",
            "The router forwards each command to the node that owns its key. Nodes come from a topology,"
                    + " with addresses such as redis://HOST:PORT, and changes to the topology take effect while"
                    + " the router runs. Without a topology, it starts local Redis servers and prints the path of"
                    + " a topology file for clockwise move.",
            "A local server is also started for any node whose address is \"embedded\", and stops with"
                    + " the router. Redis does not need to be installed; set CLOCKWISE_REDIS to use your own executable.",
            "In the demo, and with --nodes unless --placement is given, keys with the same hash tag,"
                    + " such as {u}:1 and {u}:2, are placed on the same node."
        },
        footer = {
            "  clockwise up",
            "  clockwise up --open",
            "  clockwise up --traffic",
            "  clockwise up --reroute --traffic",
            "  clockwise up --replicas 2 --traffic",
            "  clockwise up --traffic --celebrity --near-cache",
            "  clockwise up --cluster --traffic",
            "  clockwise up --empty-cluster --traffic",
            "  clockwise up -t topology.yaml --port 6400",
            "  clockwise up --nodes 10.0.0.1:6379,10.0.0.2:6379",
            "  clockwise up -t cluster://10.0.0.1:6379,10.0.0.2:6379",
            "  clockwise up -c server.yaml",
            "",
            "On Ctrl-C or SIGTERM, the router stops accepting connections, waits up to five seconds for"
                    + " pending replies, and exits with 130 or 143 respectively. See docs/reference/redis-commands.md for the"
                    + " supported Redis commands and docs/reference/admin-api.md for the admin API."
        })
public final class UpCommand implements Callable<Integer> {

    private static final int DEFAULT_PORT = 7379;
    private static final int DEFAULT_DEMO_NODES = 4;

    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

    private final Terminal terminal;

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Read the configuration from this server document (docs/reference/configuration.md). Can be"
                    + " combined only with --log and --open.")
    private @Nullable Path config;

    @Option(
            names = "--embedded",
            paramLabel = "N",
            description = "Start N local Redis servers instead of reading a topology. Their data is discarded"
                    + " on exit (default 4).")
    private @Nullable String embedded;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description =
                    "Store each key on N nodes. Applies only to servers that this command starts; a server that dies is restarted and"
                            + " resynced. For external servers, use clockwise move --replicas N.")
    private @Nullable String replicas;

    @Option(
            names = "--reroute",
            description = "While a node is down, send each of its keys to the next node instead of returning errors."
                    + " That node does not have the data, so use this only for a cache. Supports one database."
                    + " Sets policy: reroute; see docs/reference/configuration.md#reroute.")
    private boolean reroute;

    @Option(
            names = "--cluster",
            description = "Start a demo Redis Cluster with three primaries (or --embedded N), each with one"
                    + " replica. For an existing cluster, use -t cluster://HOST:PORT.")
    private boolean cluster;

    @Option(
            names = "--empty-cluster",
            description =
                    "With the demo, also start an empty Redis Cluster, and print the command that moves all keys into it.")
    private boolean emptyCluster;

    @Option(
            names = "--port",
            paramLabel = "P",
            description = "Loopback port for Redis clients; 0 picks a free port (default 7379).")
    private @Nullable String port;

    @Option(
            names = "--threads",
            paramLabel = "T",
            description = "Number of event loop threads (default: the number of processors, at most 8).")
    private @Nullable String threads;

    @Option(
            names = "--admin-port",
            paramLabel = "P",
            description = "HTTP port for the web page, health checks and metrics; 0 picks a free port, and \"off\""
                    + " disables the endpoint (default 7070).")
    private @Nullable String adminPort;

    @Option(
            names = "--log",
            paramLabel = "FORMAT",
            description = "Log format on standard error: text or json (default text).")
    private String log = "text";

    @Option(names = "--open", description = "Open the web page in a browser. Set BROWSER to choose the browser.")
    private boolean open;

    @Option(
            names = "--traffic",
            description = "Continuously read and write 1,000 test keys and report misses. The keys are named"
                    + " clockwise-traffic:N and expire after a day.")
    private boolean traffic;

    @Option(
            names = "--celebrity",
            description = "With --traffic, add a hot key that is read up to 10,000 times per second. Use clockwise hot"
                    + " to find it.")
    private boolean celebrity;

    @Option(
            names = "--near-cache",
            description = "Serve reads of hot keys from the router's memory. Values may be up to 100 ms stale.")
    private boolean nearCache;

    @Mixin
    private ReadPolicyOptions reads = new ReadPolicyOptions();

    @Mixin
    private NodeCredentialOptions credentials = new NodeCredentialOptions();

    @Option(
            names = "--show-keys",
            description = "Show the names of the busiest keys in the admin API instead of their digests."
                    + " Always on in the demo.")
    private boolean showKeys;

    @Option(
            names = "--allow-slowlog",
            description = "Allow all clients to run SLOWLOG, which reveals the arguments of other clients' commands.")
    private boolean allowSlowlog;

    public UpCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try {
            return serve();
        } catch (DocumentException e) {
            throw TopologyOptions.withImportAdvice(e);
        }
    }

    @SuppressWarnings("try") // some try-with-resources variables are never referenced
    private int serve() throws IOException, InterruptedException {
        LogFormat format = LogFormat.named(log);
        if (format == null) {
            throw new CliException("--log must be text or json (was \"" + log + "\")");
        }
        ReplicasOption replication = replicas == null ? null : ReplicasOption.parse(replicas);
        if (celebrity && !traffic) {
            throw new CliException("--celebrity requires --traffic; nothing was started");
        }
        if (cluster && (config != null || replication != null || topology.isGiven())) {
            throw new CliException("--cluster starts a demo cluster and cannot be combined with -c, -t, --nodes or"
                    + " --replicas: for an existing cluster, use only -t cluster://HOST:PORT; nothing was started");
        }
        if (emptyCluster && (cluster || config != null || replication != null || topology.isGiven())) {
            throw new CliException(
                    "--empty-cluster extends the standalone demo and cannot be combined with --cluster, -c, -t, --nodes or --replicas; nothing was started");
        }
        if (reroute) {
            rejectConflictsWithReroute();
        }
        if (config != null) {
            if (reads.isGiven()) {
                throw new CliException(
                        "--read-from and --zone cannot be combined with -c: set readPolicy in the server document; nothing was started");
            }
            if (allowSlowlog) {
                throw new CliException("--allow-slowlog cannot be combined with -c: set slowlogUsers in the server"
                        + " document; nothing was started");
            }
            if (nearCache || showKeys) {
                throw new CliException("--near-cache and --show-keys cannot be combined with -c: set \"nearCache: {}\""
                        + " or \"hotKeys: { names: shown }\" in the server document; nothing was started");
            }
            if (replication != null) {
                throw new CliException(
                        "--replicas cannot be combined with -c: omit it, and run clockwise move --replicas "
                                + replication.count() + " for each topology; nothing was started");
            }
            if (traffic) {
                throw new CliException("--traffic cannot be combined with -c, because its listeners may require"
                        + " authentication: use -t; nothing was started");
            }
            if (embedded != null || port != null || threads != null || adminPort != null || topology.isGiven()) {
                throw new CliException("-c cannot be combined with -t, --nodes, --embedded, --port, --threads or"
                        + " --admin-port: configure these in the server document");
            }
            if (!credentials.toArguments().isEmpty()) {
                throw new CliException(
                        "-c cannot be combined with the --nodes-* and --sentinel-* options: set them under \"nodes\" in the server document");
            }
            return new ServerDocumentRunner(terminal, config, format).serve(open);
        }
        if (embedded != null && topology.hasTopology()) {
            throw new CliException("--embedded cannot be combined with -t or --nodes");
        }
        ReadPolicy readPolicy = reads.toPolicy();
        int listenPort = port == null ? DEFAULT_PORT : NumericOptions.parseInt("--port", port, 0, 65_535, "7379");
        int defaultThreads = Math.min(8, Runtime.getRuntime().availableProcessors());
        int threadCount = threads == null ? defaultThreads : NumericOptions.parseInt("--threads", threads, 1, 256, "4");
        AdminOptions adminOptions = "off".equals(adminPort)
                ? null
                : AdminOptions.loopback(
                        adminPort == null
                                ? AdminOptions.DEFAULT_PORT
                                : NumericOptions.parseInt("--admin-port", adminPort, 0, 65_535, "7070, or off"));
        if (open && adminOptions == null) {
            throw new CliException(
                    "--open requires the admin endpoint, which --admin-port off disables; nothing was started");
        }
        try (ShutdownSignal signal = new ShutdownSignal(); // closed last, so that the log is flushed before exit
                Logs logs = Logs.start(terminal.error(), format, System::nanoTime);
                DemoTopology demoTopology = createDemoTopology();
                DemoCluster demoCluster = startDemoCluster();
                TopologySource source = demoCluster == null || emptyCluster
                        ? openSource(demoTopology, replication)
                        : ClusterSource.open(demoCluster.url());
                RedisListener listener = RedisListener.start(
                        source,
                        listenerOptions(listenPort, threadCount, readPolicy).withHotKeys(hotKeyOptions()));
                AdminServer admin = startAdmin(adminOptions, listener, source);
                Watchdog registration = RouterRegistration.register(admin, List.of(servedLocation(source)))) {
            listener.startAnnouncingPresence();
            WebPageLauncher.announce(terminal, admin, open);
            printStartupSummary(listener, admin, source, demoTopology, demoCluster);
            try (DemoTraffic client = traffic
                            ? new DemoTraffic(
                                    listener.address(), () -> listener.fleet().table(), terminal)
                            : null;
                    HotKeyTraffic hotKeyClient = celebrity ? new HotKeyTraffic(listener.address(), terminal) : null) {
                signal.await();
            }
            listener.drain(DRAIN_TIMEOUT);
        } catch (IOException e) {
            throw new CliException(e.getMessage() + "; nothing was started", e);
        }
        return ExitCodes.OK;
    }

    private void rejectConflictsWithReroute() {
        TopologyLocation location = topology.location();
        String conflict;
        if (config != null) {
            conflict = "-c: set \"policy: reroute\" in the server document";
        } else if (replicas != null) {
            conflict = "--replicas, where replicas take over for a node that is down: choose one of them";
        } else if (cluster || emptyCluster || (location != null && location.isCluster())) {
            conflict = "a Redis Cluster, whose nodes serve only their own slots: omit --reroute";
        } else if (!reads.toPolicy().equals(ReadPolicy.PRIMARY)) {
            conflict = "--read-from, because it is for nodes without replicas: choose one of them";
        } else {
            return;
        }
        throw new CliException("--reroute cannot be combined with " + conflict + "; nothing was started");
    }

    /** Returns the location from which other subcommands can open the topology, or an empty string for inline nodes. */
    private String servedLocation(TopologySource source) {
        TopologyLocation location = topology.location();
        return location != null ? location.withSecrets() : topology.hasTopology() ? "" : source.name();
    }

    private @Nullable AdminServer startAdmin(
            @Nullable AdminOptions options, RedisListener listener, TopologySource source) {
        if (options == null) {
            return null;
        }
        try {
            Map<String, CommandTarget> targets = Map.of(
                    listener.clusterName(),
                    RouterRegistration.commandTarget(servedLocation(source), credentials.toArguments()));
            return AdminServer.start(
                    options,
                    AdminContext.of(List.of(listener), Version.NUMBER, targets),
                    EmbeddingSource.hasServers(source));
        } catch (IOException e) {
            throw new CliException(
                    e.getMessage() + " (--admin-port 0), or use --admin-port off; nothing was started", e);
        }
    }

    private RedisListenerOptions listenerOptions(int port, int threads, ReadPolicy readPolicy) {
        return new RedisListenerOptions(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                        threads,
                        FleetOptions.of(credentials.applyTo(NodeOptions.of(
                                        "clockwise-" + ProcessHandle.current().pid())))
                                .withPolicy(reroute ? FailurePolicy.REROUTE : FailurePolicy.FAIL_FAST)
                                .withReadPolicy(readPolicy))
                .withClients(ClientOptions.OPEN.withSlowlogUsers(
                        allowSlowlog ? List.of(Authenticator.DEFAULT_USER) : List.of()));
    }

    private HotKeyOptions hotKeyOptions() {
        HotKeyOptions options =
                showKeys || !topology.hasTopology() ? HotKeyOptions.DEFAULT.withNamesShown() : HotKeyOptions.DEFAULT;
        return nearCache ? options.withNearCache() : options;
    }

    /** Creates the demo topology, or returns null if the user specified a topology or {@code --cluster}. */
    private @Nullable DemoTopology createDemoTopology() throws IOException {
        return topology.hasTopology() || cluster
                ? null
                : new DemoTopology(
                        embedded == null
                                ? DEFAULT_DEMO_NODES
                                : NumericOptions.parseInt("--embedded", embedded, 1, EmbeddedServers.MAX_SERVERS, "4"),
                        replicas == null && !emptyCluster && !reroute ? EmbeddedServers.DEFAULT_DATABASES : 1);
    }

    private @Nullable DemoCluster startDemoCluster() throws IOException, InterruptedException {
        return cluster || emptyCluster
                ? new DemoCluster(
                        embedded == null || emptyCluster
                                ? DemoCluster.MIN_PRIMARIES
                                : NumericOptions.parseInt(
                                        "--embedded",
                                        embedded,
                                        DemoCluster.MIN_PRIMARIES,
                                        DemoCluster.MAX_PRIMARIES,
                                        "3"))
                : null;
    }

    private TopologySource openSource(@Nullable DemoTopology demoTopology, @Nullable ReplicasOption replication) {
        TopologyLocation location = demoTopology == null
                ? topology.location()
                : new TopologyLocation(demoTopology.file().toString());
        NodeOptions nodes = credentials.applyTo(NodeOptions.of("clockwise-up"));
        if (replication != null) {
            if (location == null || !Stores.isFile(location.withSecrets())) {
                throw replication.notEmbeddedError("only a topology file or the demo can have embedded nodes");
            }
            return EmbeddingSource.open(Path.of(location.withSecrets()), replication, nodes);
        }
        if (location == null) {
            return new FixedTopologySource(topology.readInlineWithHashTags(terminal));
        }
        return location.isCluster()
                ? ClusterSource.open(location.withSecrets(), credentials::applyTo)
                : EmbeddingSource.openByName(location.withSecrets(), nodes);
    }

    private void printStartupSummary(
            RedisListener listener,
            @Nullable AdminServer admin,
            TopologySource source,
            @Nullable DemoTopology demoTopology,
            @Nullable DemoCluster demoCluster)
            throws IOException, InterruptedException {
        Topology current = listener.fleet().table().topology();
        int listenPort = listener.address().getPort();
        terminal.println("serving Redis clients on 127.0.0.1:" + listenPort + ": "
                + Formatting.plural(current.nodes().size(), "node") + ", " + placementName(source)
                + replicasSuffix(source.current())
                + ", version " + source.current().version());
        for (Node node : cluster ? List.<Node>of() : current.nodes()) {
            OptionalLong pid = source instanceof EmbeddingSource embedding ? embedding.pid(node) : OptionalLong.empty();
            terminal.println("  " + Formatting.id(node) + " at " + displayAddress(node)
                    + (pid.isPresent() ? ", embedded " + RedisBinary.selected() + ", process " + pid.getAsLong() : ""));
        }
        if (demoCluster != null) {
            demoCluster.printServers(terminal);
        }
        if (demoTopology != null) {
            terminal.println("topology in " + demoTopology.file()
                    + (replicas == null
                            ? ": change it with clockwise move, because an edit that changes owners is refused"
                            : ": it is replicated, so change it with clockwise move"));
        }
        if (admin != null) {
            terminal.println(adminLine(admin, ""));
        }
        terminal.println("try:");
        terminal.println("  redis-cli -p " + listenPort + " set user:42 hello");
        terminal.println("  redis-cli -p " + listenPort + " mget user:42 user:43");
        terminal.println("  redis-benchmark -p " + listenPort + " -t set,get -P 16 -q");
        if (demoTopology != null) {
            terminal.println("  clockwise move --add node-" + (current.nodes().size() + 1));
        }
        if (demoCluster != null && demoTopology != null) {
            terminal.println("  clockwise move "
                    + Formatting.shellQuote(demoTopology.file().toString()) + " " + demoCluster.url());
        } else if (demoCluster != null) {
            demoCluster.printExampleCommands(terminal);
        }
        if (admin != null) {
            terminal.println("  clockwise status");
        }
        if (celebrity) {
            terminal.println("  clockwise hot");
        }
        if (source instanceof EmbeddingSource embedding) {
            printCrashCommands(embedding, current.nodes().get(0));
        }
        terminal.out().flush();
    }

    /** Prints how to crash a node's server, if the router was asked to survive that. */
    private void printCrashCommands(EmbeddingSource source, Node node) {
        source.pid(node).ifPresent(pid -> {
            if (replicas != null) {
                terminal.println("  kill -9 " + pid);
            } else if (reroute) {
                terminal.println(
                        "to crash " + Formatting.id(node) + ", so that each of its keys goes to the next node:");
                terminal.println("  kill -9 " + pid);
                terminal.println("to give it a new, empty server afterward:");
                terminal.println(
                        "  clockwise plan --address " + Formatting.shellQuote(node.id() + "=embedded") + " --apply");
            }
        });
    }

    static String placementName(TopologySource source) {
        return source instanceof ClusterSource
                        || ClusterReference.isCluster(source.current().topology())
                ? "Redis Cluster"
                : source.current().topology().rule().type();
    }

    /** Returns the replication factor for the startup message, or an empty string without replication. */
    static String replicasSuffix(Revision revision) {
        return revision.storedReplicas() == 1 ? "" : ", " + revision.storedReplicas() + " replicas";
    }

    /**
     * Returns the startup line that lists the admin endpoints.
     *
     * @param clusterParameter a query parameter such as {@code &cluster=NAME}, or empty if there is only one fleet
     */
    static String adminLine(AdminServer admin, String clusterParameter) {
        return "admin on " + admin.url() + ": /health /ready /metrics /explain?key=user:42" + clusterParameter
                + " /topology" + (clusterParameter.isEmpty() ? "" : "?" + clusterParameter.substring(1));
    }

    /** Returns the node's address without credentials. */
    private static String displayAddress(Node node) {
        String address = RedactedAddress.of(node);
        return (address == null ? node.id() : address);
    }
}
