package dev.clockwise.cli.owner;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.keys.KeyArguments;
import dev.clockwise.cli.keys.KeyBatch;
import dev.clockwise.cli.keys.KeyReader;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.KeyTypeWarning;
import dev.clockwise.cli.keys.RawOption;
import dev.clockwise.cli.keys.TsvEscaping;
import dev.clockwise.cli.options.CopiesOption;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.server.json.Json;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code clockwise owner}: prints the node that owns each key. */
@Command(
        name = "owner",
        description = {
            "Print the node that owns each key.",
            "Reads keys from the arguments or, one per line, from standard input. Prints KEY<TAB>OWNER,"
                    + " or KEY<TAB>OWNER,SECOND,… with -n. Bytes that would break a row are escaped, as in \\x09."
        },
        footer = {
            "  clockwise owner --nodes cache-1,cache-2,cache-3 user:42",
            "  clockwise owner -t examples/four-caches.yaml -n 2 < keys.txt",
            "  clockwise owner -t examples/four-caches.yaml --json user:42 user:43",
            "",
            "Exits with 1 if a key has no owner because no node has a weight above 0."
        })
public final class OwnerCommand implements Callable<Integer> {

    private final Terminal terminal;

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Mixin
    private CopiesOption copies = new CopiesOption();

    @Mixin
    private RawOption raw = new RawOption();

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Option(
            names = "--at",
            description = "Treat the arguments as hash positions (decimal, or hexadecimal with 0x) instead of keys.")
    private boolean argumentsArePositions;

    @Parameters(paramLabel = "KEY", description = "The keys to look up (default: read from standard input).")
    private List<String> keys = List.of();

    public OwnerCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Placement placement = topology.buildPlacement(terminal);
        int nodesPerKey = copies.orReplicasOf(placement.topology());
        warnIfTooFewNodes(placement.topology(), nodesPerKey);
        OwnerPrinter printer = new OwnerPrinter(placement, nodesPerKey);
        if (argumentsArePositions) {
            lookUpPositions(placement, nodesPerKey).forEach(printer::print);
        } else if (keys.isEmpty()) {
            readKeys(printer);
        } else {
            if (keys.equals(List.of("-")) && !raw.isGiven()) {
                terminal.warn("warning: \"-\" is treated as a key: to read standard input, omit the key arguments");
            }
            topology.hashTagWarning().checkArguments(keys, terminal);
            KeyArguments.forEach(keys, printer);
        }
        return printer.sawKeyWithoutOwner ? ExitCodes.PROBLEM_FOUND : ExitCodes.OK;
    }

    private List<OwnerReport> lookUpPositions(Placement placement, int nodesPerKey) {
        if (keys.isEmpty()) {
            throw new CliException("--at requires positions as arguments, such as --at 0x10 99");
        }
        return keys.stream()
                .map(argument -> OwnerReport.ofPosition(placement, nodesPerKey, argument))
                .toList();
    }

    private void readKeys(OwnerPrinter printer) {
        if (terminal.stdinIsTty()) {
            throw new CliException("no keys: pass them as arguments or on standard input, one per line");
        }
        KeyReader.read(KeySource.standardInput(raw).withWarning(topology.hashTagWarning()), terminal, printer);
    }

    private void warnIfTooFewNodes(Topology topology, int nodesPerKey) {
        long active = topology.nodes().stream().filter(Node::isActive).count();
        if (active == 0) {
            terminal.warn(TopologyOptions.NO_OWNER_WARNING);
        } else if (nodesPerKey > active) {
            terminal.warn("warning: requested " + Formatting.plural(nodesPerKey, "node") + " per key, but only "
                    + Formatting.plural(active, "node") + " can be used");
        }
    }

    /** Looks up keys as they arrive and prints their owners as text or JSON. */
    private final class OwnerPrinter implements KeyReader.Sink {
        private final Placement placement;
        private final int nodesPerKey;
        private final OwnerText textPrinter =
                new OwnerText(terminal.out(), TsvEscaping.of(raw.isGiven(), terminal.stdoutIsTty()));

        private final Node[] owners = new Node[KeyBatch.MAX_KEYS];
        private final @Nullable Consumer<Record> jsonLines = json ? Json.lines(terminal.out()) : null;
        private final KeyTypeWarning keyTypeWarning;
        private boolean sawKeyWithoutOwner;

        OwnerPrinter(Placement placement, int nodesPerKey) {
            this.placement = placement;
            this.nodesPerKey = nodesPerKey;
            this.keyTypeWarning = new KeyTypeWarning(placement, terminal);
        }

        @Override
        public void accept(byte[] bytes, int offset, int length) {
            keyTypeWarning.accept(bytes, offset, length);
            print(OwnerReport.ofKey(placement, nodesPerKey, bytes, offset, length));
        }

        /**
         * Prints the owners of a batch of keys. Text output with one owner per key takes an allocation-free path, which
         * does all lookups before printing so that their CPU cache misses overlap.
         */
        @Override
        public void acceptBatch(KeyBatch batch) {
            if (json || nodesPerKey > 1) {
                KeyReader.Sink.super.acceptBatch(batch);
                return;
            }
            keyTypeWarning.acceptBatch(batch);
            for (int i = 0; i < batch.count(); i++) {
                owners[i] = placement.advanced().owner(batch.bytes(), batch.offset(i), batch.length(i));
                sawKeyWithoutOwner |= owners[i].isNone();
            }
            textPrinter.print(batch, owners);
        }

        void print(OwnerReport report) {
            sawKeyWithoutOwner |= report.owners().isEmpty();
            if (jsonLines != null) {
                jsonLines.accept(report.toJson(placement.advanced().keyHash().space()));
            } else {
                textPrinter.print(report);
            }
        }

        @Override
        public boolean isInteractive() {
            return true;
        }

        @Override
        public void onIdle() {

            terminal.out().flush();
        }
    }
}
