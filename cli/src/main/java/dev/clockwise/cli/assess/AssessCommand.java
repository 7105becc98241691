package dev.clockwise.cli.assess;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.ShardPrefix;
import dev.clockwise.Topology;
import dev.clockwise.cli.assess.prefix.ChoiceAnalysis;
import dev.clockwise.cli.assess.prefix.PrefixAnalysis;
import dev.clockwise.cli.assess.prefix.ShardingAnalysis;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.PrefixArguments;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.NumericOptions;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.traffic.Coverage;
import dev.clockwise.mover.traffic.LiveMonitor;
import dev.clockwise.mover.traffic.TrafficAnalyzer;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.ClientEntry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code clockwise assess}: predicts which keys of one Redis can be sharded without changing its applications. */
@Command(
        name = "assess",
        description = {
            "Find out which keys of an existing Redis are safe to shard.",
            "Samples the keys of every database, and watches the commands with MONITOR. Writes nothing to the server,"
                    + " and never prints or saves values.",
            "On a busy or nearly full server, MONITOR runs in bursts."
        },
        footer = {
            "  clockwise assess redis://10.0.0.1:6379 --out fleet",
            "  clockwise assess redis://10.0.0.1:6379 --log monitor.log.gz --out fleet",
            "",
            "Exits with 1 if no prefix is safe to shard, a chosen one is unsafe or matches no key, or a sampled command is unsupported. See docs/reference/choosing-keys.md#assessment."
        })
public final class AssessCommand extends ReportCommand {

    @Parameters(
            paramLabel = "ADDRESS",
            arity = "0..1",
            description = "The server, as redis://HOST:PORT or rediss://HOST:PORT.")
    private @Nullable String address;

    @Option(names = "--out", paramLabel = "DIR", description = "Write topology.yaml and server.yaml to this directory.")
    private @Nullable Path directory;

    @Option(names = "--seconds", paramLabel = "N", description = "How long to run MONITOR (default 30).")
    private @Nullable String seconds;

    @Option(
            names = "--log",
            paramLabel = "FILE",
            description = "Read saved MONITOR output instead (- for standard input).")
    private @Nullable Path log;

    @Option(
            names = "--shard",
            paramLabel = "PREFIX",
            description = "Judge this shard prefix instead of proposing some. Repeatable.")
    private List<String> prefixes = List.of();

    @Option(names = "--shard-hex", paramLabel = "HEX", description = "Like --shard, for a binary prefix such as aced.")
    private List<String> hexPrefixes = List.of();

    @Option(names = "--shard-all", description = "Judge a placement that shards every key.")
    private boolean shardAll;

    @Mixin
    private NodeCredentialOptions credentials = new NodeCredentialOptions();

    public AssessCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        if (address == null && (log == null || directory != null)) {
            throw new CliException(
                    log == null
                            ? "nothing to assess: specify redis://HOST:PORT, --log FILE or both"
                            : "--out needs the server's address for the topology: add redis://HOST:PORT");
        }
        if (log != null && seconds != null) {
            throw new CliException("--seconds does not apply to --log: remove it");
        }
        int duration = NumericOptions.parseInt("--seconds", Objects.requireNonNullElse(seconds, "30"), 1, 3600, "30");
        // An application's URL may name a database, but all of them are assessed.
        Node node = Node.of(RouterFiles.NODE_ID)
                .withAddress(address == null ? null : address.replaceFirst("^(rediss?://[^/]+)/\\d+$", "$1"));
        NodeAddress.of(node); // rejects an invalid address
        Topology choice = parseChoice();
        RouterFiles files = directory == null ? null : new RouterFiles(directory, node, credentials);
        AssessReport report = assess(node, duration, choice);
        if (files != null) {
            files.create(report);
        }
        print(
                () -> {
                    report.print(terminal);
                    if (files != null) {
                        files.print(terminal);
                    }
                },
                () -> AssessJson.of(report, files));
        return report.hasProblem() ? ExitCodes.PROBLEM_FOUND : ExitCodes.OK;
    }

    /** Returns the topology that the user has chosen, without its address, or null if prefixes are to be proposed. */
    private @Nullable Topology parseChoice() {
        Set<ShardPrefix> chosen = PrefixArguments.parseShard(prefixes, hexPrefixes);
        if (shardAll && !chosen.isEmpty()) {
            throw new CliException("--shard-all cannot be combined with --shard or --shard-hex: remove one of them");
        }
        return shardAll ? RouterFiles.BASE : chosen.isEmpty() ? null : RouterFiles.sharding(chosen);
    }

    private AssessReport assess(Node node, int duration, @Nullable Topology choice) {
        ShardingAnalysis analysis = choice == null
                ? new PrefixAnalysis(Placement.of(RouterFiles.BASE))
                : new ChoiceAnalysis(Placement.of(choice));
        TrafficAnalyzer traffic;
        ServerSample sample = ServerSample.NONE;
        if (address == null) {
            traffic = TrafficAnalyzer.of(null, analysis::add);
        } else {
            try (NodeClientFactory factory = NodeClientFactory.unfenced(credentials::applyTo);
                    BlockingNodeClient server = new BlockingNodeClient(factory, node, Long.MAX_VALUE)) {
                traffic = TrafficAnalyzer.of(server, analysis::add);
                sample = BusyIndicator.run(
                        terminal, "sampling keys", () -> ServerSample.take(factory, server, analysis, traffic));
            } catch (MoveException e) {
                throw new CliException(
                        e.getMessage() + "; check the address, the login (--nodes-password-file) and its permissions",
                        e);
            }
        }
        Coverage coverage = log == null ? watch(node, duration, traffic) : null;
        if (log != null) {
            KeySource source = new KeySource(log, false);
            source.readMonitorLog(terminal, traffic);
            if (traffic.commands() == 0 && traffic.invalidLines() > 0) {
                throw new CliException(
                        source.name("log") + " contains no MONITOR output: record it with redis-cli monitor > FILE");
            }
        }
        traffic.finish();
        return new AssessReport(analysis.rows(traffic.missedKeysReason()), choice, sample, traffic, coverage);
    }

    private Coverage watch(Node node, int duration, TrafficAnalyzer traffic) {
        terminal.printErr("running MONITOR for " + duration + " s, which slows a busy server; stop it with Ctrl-C");
        // A terminal that Ctrl-S has stopped blocks its writer, which must not be the reader of MONITOR.
        ExecutorService display = Executors.newSingleThreadExecutor();
        try {
            return LiveMonitor.watch(node, credentials::applyTo, traffic, new LiveMonitor.Listener() {
                @Override
                public void onClients(List<ClientEntry> clients) {
                    traffic.requirements().addClients(clients);
                }

                @Override
                public boolean continues(Duration elapsed) {
                    String progress = elapsed.toSeconds() + " of " + duration + " s, "
                            + Formatting.plural(traffic.commands(), "command");
                    display.execute(() -> showProgress(progress));
                    return elapsed.toSeconds() < duration;
                }
            });
        } catch (MoveException e) {
            throw new CliException(
                    e.getMessage() + "; if MONITOR is not available, pass a saved log with --log FILE", e);
        } finally {
            CompletableFuture.runAsync(() -> showProgress(""), display).join();
            display.shutdown();
        }
    }

    private void showProgress(String text) {
        if (terminal.stderrIsTty()) {
            terminal.error().print("\r" + text + "\u001b[K");
            terminal.error().flush();
        }
    }
}
