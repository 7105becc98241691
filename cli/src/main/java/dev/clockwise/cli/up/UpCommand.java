package dev.clockwise.cli.up;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.log.LogFormat;
import dev.clockwise.cli.log.Logs;
import dev.clockwise.cli.options.LocalUp;
import dev.clockwise.cli.options.Numbers;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.EndSignal;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.Version;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.local.Watchdog;
import dev.clockwise.router.cluster.ClusterSource;
import dev.clockwise.router.command.session.Users;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.server.RedisListener;
import dev.clockwise.server.RedisListenerOptions;
import dev.clockwise.server.admin.Admin;
import dev.clockwise.server.admin.AdminOptions;
import dev.clockwise.server.admin.Served;
import dev.clockwise.server.front.FrontOptions;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.topology.FixedTopologySource;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.json.PublicAddress;
import dev.clockwise.topology.text.Wording;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise up}: a router in front of Redis. */
@Command(
        name = "up",
        description = {
            "Serves Redis clients: sends each command to the node that owns its key, and relays the replies in order.",
            "The nodes are those of a topology, whose addresses are redis://HOST:PORT; a file of it is watched, so that"
                    + " nodes join, leave and move when it is replaced. Without a topology, real Redis servers"
                    + " are started for a demo, and their topology is written to a file that is printed, to be edited.",
            "A node whose address is \"embedded\" gets a server too, which ends with the router. No Redis needs to be"
                    + " installed. CLOCKWISE_REDIS can name the program.",
            "Keys with the same tag, as {u}:1 and {u}:2, have the same node where no topology says otherwise: in the demo,"
                    + " and in the ring of --nodes without --placement."
        },
        footer = {
            "  clockwise up",
            "  clockwise up --open",
            "  clockwise up --traffic",
            "  clockwise up --replicas 2 --traffic",
            "  clockwise up --traffic --celebrity --near-cache",
            "  clockwise up --cluster --traffic",
            "  clockwise up -t topology.yaml --port 6400",
            "  clockwise up --nodes 10.0.0.1:6379,10.0.0.2:6379",
            "  clockwise up -t cluster://10.0.0.1:6379,10.0.0.2:6379",
            "  clockwise up -c server.yaml",
            "",
            "Ends on Ctrl-C or SIGTERM: takes no more clients, and gives those that are there five seconds for replies"
                    + " that they wait for; the exit code is then 143 after SIGTERM, 130 after Ctrl-C. docs/commands.md"
                    + " explains what becomes of each command, docs/admin.md what operators can ask."
        })
public final class UpCommand implements Callable<Integer> {

    private static final int PORT = 7379;
    private static final int NODES = 4;

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final Terminal terminal;

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description =
                    "Serve the clusters of this server document (docs/server-document.md), which replaces the other options.")
    private @Nullable Path config;

    @Option(
            names = "--embedded",
            paramLabel = "N",
            description =
                    "Start N Redis servers instead of reading a topology; they forget all at the end (default 4).")
    private @Nullable String embedded;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Store each key on N nodes, which must all be embedded. A server that dies is then restarted"
                    + " and refilled. For other nodes, use clockwise move --replicas N.")
    private @Nullable String replicas;

    @Option(
            names = "--cluster",
            description =
                    "Start a Redis Cluster for the demo: three primaries, or as many as --embedded says, each with a replica."
                            + " For your own cluster, use -t cluster://HOST:PORT.")
    private boolean cluster;

    @Option(names = "--port", paramLabel = "P", description = "Where to listen; 0 for any free port (default 7379).")
    private @Nullable String port;

    @Option(
            names = "--threads",
            paramLabel = "T",
            description = "How many threads serve (default: as many as there are processors, at most 8).")
    private @Nullable String threads;

    @Option(
            names = "--admin-port",
            paramLabel = "P",
            description = "Where the page, health and metrics are served by HTTP; 0 for any free port, off for"
                    + " nowhere (default 7070).")
    private @Nullable String adminPort;

    @Option(
            names = "--log",
            paramLabel = "FORMAT",
            description = "How events are written to standard error, one a line: text or json (default text).")
    private String log = "text";

    @Option(names = "--open", description = "Open the page in a browser. The variable BROWSER can name the program.")
    private boolean open;

    @Option(
            names = "--traffic",
            description =
                    "Read and write 1,000 keys all the time, and print the misses. They are named clockwise-traffic:N, and expire after a day.")
    private boolean traffic;

    @Option(
            names = "--celebrity",
            description = "Add one key to --traffic that is read up to 10,000 times a second. clockwise hot finds it.")
    private boolean celebrity;

    @Option(
            names = "--near-cache",
            description = "Answer reads of hot keys from the router's memory. An answer may be up to 100 ms old.")
    private boolean nearCache;

    @Option(
            names = "--show-keys",
            description =
                    "Let the admin name the busiest keys, as it does in the demo. Otherwise it gives only their digests.")
    private boolean showKeys;

    @Option(
            names = "--allow-slowlog",
            description = "Let every client run SLOWLOG, which shows the arguments of other clients' commands.")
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

    @SuppressWarnings("try") // the log and the traffic are only to be open meanwhile
    private int serve() throws IOException, InterruptedException {
        LogFormat format = LogFormat.named(log);
        if (format == null) {
            throw new Fault("--log must be text or json (was \"" + log + "\"): give one of them");
        }
        ReplicasOption asked = replicas == null ? null : ReplicasOption.parse(replicas);
        if (celebrity && !traffic) {
            throw new Fault("--celebrity needs --traffic: add it; nothing was started");
        }
        if (cluster && (config != null || asked != null || topology.isGiven())) {
            throw new Fault(
                    "--cluster starts a cluster with its own replicas: leave out -c, -t, --nodes and --replicas, or name"
                            + " your cluster with -t cluster://HOST:PORT alone; nothing was started");
        }
        if (config != null) {
            if (allowSlowlog) {
                throw new Fault(
                        "--allow-slowlog does not go with -c: give a cluster slowlogUsers; nothing was started");
            }
            if (nearCache || showKeys) {
                throw new Fault("--near-cache and --show-keys do not go with -c: give a cluster nearCache: {} or"
                        + " hotKeys: { names: shown }; nothing was started");
            }
            if (asked != null) {
                throw new Fault("--replicas does not go with -c: leave it out, and run clockwise move --replicas "
                        + asked.count() + " for each cluster's topology; nothing was started");
            }
            if (traffic) {
                throw new Fault(
                        "--traffic does not go with -c, whose clusters may need a login: use -t; nothing was started");
            }
            if (embedded != null || port != null || threads != null || adminPort != null || topology.isGiven()) {
                throw new Fault(
                        "-c names a document that says which nodes are served, where and by how many threads: leave out"
                                + " -t, --nodes, --embedded, --port, --threads and --admin-port, or -c");
            }
            return new ServedDocument(terminal, config, format).serve(open);
        }
        if (embedded != null && topology.namesNodes()) {
            throw new Fault("--embedded and a topology name two sets of nodes: give one of them");
        }
        int at = port == null ? PORT : Numbers.whole("--port", port, 0, 65_535, "7379");
        int processors = Math.min(8, Runtime.getRuntime().availableProcessors());
        int loops = threads == null ? processors : Numbers.whole("--threads", threads, 1, 256, "4");
        AdminOptions operators = "off".equals(adminPort)
                ? null
                : AdminOptions.loopback(
                        adminPort == null
                                ? AdminOptions.PORT
                                : Numbers.whole("--admin-port", adminPort, 0, 65_535, "7070, or off"));
        if (open && operators == null) {
            throw new Fault(
                    "--open needs the admin, which serves the page (was --admin-port off): leave one of them out; nothing was started");
        }
        try (EndSignal signal = new EndSignal(); // closed last, so that the log is written before the end
                Logs logs = Logs.start(terminal.error(), format, System::nanoTime);
                DemoTopology inside = inside();
                DemoCluster demo = demoCluster();
                TopologySource source = demo == null ? source(inside, asked) : ClusterSource.open(demo.name());
                RedisListener listener =
                        RedisListener.start(source, options(at, loops).withHotKeys(hotKeys()));
                Admin admin = admin(operators, listener, source);
                Watchdog registration = LocalUp.register(admin, List.of(servedName(source)))) {
            listener.startPresence();
            PageAddress.report(terminal, admin, open);
            report(listener, admin, source, inside, demo);
            try (Traffic client = traffic ? new Traffic(listener.address(), source::current, terminal) : null;
                    Celebrity fans = celebrity ? new Celebrity(listener.address(), terminal) : null) {
                signal.await();
            }
            listener.drain(PATIENCE);
        } catch (IOException e) {
            throw new Fault(e.getMessage() + "; nothing was started", e);
        }
        return Exit.FINE;
    }

    /** Returns the name by which other verbs can open the topology; empty for nodes given inline. */
    private String servedName(TopologySource source) {
        TopologyName given = topology.name();
        return given != null ? given.withSecrets() : topology.namesNodes() ? "" : source.name();
    }

    private static @Nullable Admin admin(
            @Nullable AdminOptions options, RedisListener listener, TopologySource source) {
        if (options == null) {
            return null;
        }
        try {
            return Admin.start(
                    options, Served.by(List.of(listener), Version.NUMBER), EmbeddingSource.hasServers(source));
        } catch (IOException e) {
            throw new Fault(e.getMessage() + " (--admin-port 0), or --admin-port off; nothing was started", e);
        }
    }

    private RedisListenerOptions options(int port, int threads) {
        return new RedisListenerOptions(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                        threads,
                        FleetOptions.of(NodeOptions.of(
                                "clockwise-" + ProcessHandle.current().pid())))
                .withFront(FrontOptions.OPEN.withSlowlogUsers(allowSlowlog ? List.of(Users.DEFAULT_USER) : List.of()));
    }

    private HotKeyOptions hotKeys() {
        HotKeyOptions options =
                showKeys || !topology.namesNodes() ? HotKeyOptions.DEFAULT.withNamesShown() : HotKeyOptions.DEFAULT;
        return nearCache ? options.withNearCache() : options;
    }

    /** The topology of the demo; null where the user names one. */
    private @Nullable DemoTopology inside() throws IOException {
        return topology.namesNodes() || cluster
                ? null
                : new DemoTopology(
                        embedded == null ? NODES : Numbers.whole("--embedded", embedded, 1, EmbeddedServers.MOST, "4"));
    }

    private @Nullable DemoCluster demoCluster() throws IOException, InterruptedException {
        return cluster
                ? new DemoCluster(
                        embedded == null
                                ? DemoCluster.FEWEST
                                : Numbers.whole("--embedded", embedded, DemoCluster.FEWEST, DemoCluster.MOST, "3"))
                : null;
    }

    private TopologySource source(@Nullable DemoTopology inside, @Nullable ReplicasOption asked) {
        TopologyName name = inside == null
                ? topology.name()
                : new TopologyName(inside.file().toString());
        if (asked != null) {
            if (name == null || !Stores.isFile(name.withSecrets())) {
                throw asked.notEmbedded("only a file or the demo has such nodes");
            }
            return EmbeddingSource.open(Path.of(name.withSecrets()), asked);
        }
        if (name == null) {
            return new FixedTopologySource(topology.readInlineTagged(terminal));
        }
        return EmbeddingSource.named(name.withSecrets());
    }

    private void report(
            RedisListener listener,
            @Nullable Admin admin,
            TopologySource source,
            @Nullable DemoTopology inside,
            @Nullable DemoCluster demo)
            throws IOException, InterruptedException {
        Topology now = source.current().topology();
        int at = listener.address().getPort();
        terminal.line("serving Redis clients on 127.0.0.1:" + at + ": "
                + Wording.plural(now.nodes().size(), "node") + ", " + kind(source) + replicas(source.current())
                + ", version " + source.current().version());
        if (demo != null) {
            demo.report(terminal);
        }
        for (Node node : demo == null ? now.nodes() : List.<Node>of()) {
            OptionalLong pid = source instanceof EmbeddingSource own ? own.pid(node) : OptionalLong.empty();
            terminal.line("  " + Wording.id(node) + " at " + shownAddress(node)
                    + (pid.isPresent() ? ", embedded " + RedisBinary.chosen() + ", process " + pid.getAsLong() : ""));
        }
        if (inside != null) {
            terminal.line("topology in " + inside.file()
                    + (replicas == null
                            ? ": the router follows your edits if you raise epoch and version"
                            : ": it is replicated, so change it with clockwise move"));
        }
        if (admin != null) {
            terminal.line(adminLine(admin, ""));
        }
        terminal.line("try:");
        terminal.line("  redis-cli -p " + at + " set user:42 hello");
        terminal.line("  redis-cli -p " + at + " mget user:42 user:43");
        terminal.line("  redis-benchmark -p " + at + " -t set,get -P 16 -q");
        if (inside != null) {
            terminal.line("  clockwise move --add node-" + (now.nodes().size() + 1));
        }
        if (demo != null) {
            demo.suggest(terminal);
        }
        if (admin != null) {
            terminal.line("  clockwise status");
        }
        if (celebrity) {
            terminal.line("  clockwise hot");
        }
        if (replicas != null && source instanceof EmbeddingSource own) {
            own.pid(now.nodes().get(0)).ifPresent(pid -> terminal.line("  kill -9 " + pid));
        }
        terminal.out().flush();
    }

    /** What a line calls the placement. */
    static String kind(TopologySource source) {
        return source instanceof ClusterSource
                ? "Redis Cluster"
                : source.current().topology().rule().type();
    }

    /** The part of a line that names the replicas; empty without replication. */
    static String replicas(Revision revision) {
        return revision.storedReplicas() == 1 ? "" : ", " + revision.storedReplicas() + " replicas";
    }

    /**
     * Where operators ask, in a line.
     *
     * @param cluster what is to be added to a query, so that it names a cluster; empty if it need not
     */
    static String adminLine(Admin admin, String cluster) {
        return "admin on " + admin.url() + ": /health /ready /metrics /explain?key=user:42" + cluster + " /topology"
                + (cluster.isEmpty() ? "" : "?" + cluster.substring(1));
    }

    /** Where a node is, without the password in its address. */
    private static String shownAddress(Node node) {
        String address = PublicAddress.of(node);
        return (address == null ? node.id() : address);
    }
}
