package dev.clockwise.cli.owner;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.keys.Arguments;
import dev.clockwise.cli.keys.Fields;
import dev.clockwise.cli.keys.KeyBatch;
import dev.clockwise.cli.keys.KeyLines;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.RawOption;
import dev.clockwise.cli.options.CopiesOption;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code clockwise owner}: who owns each key. */
@Command(
        name = "owner",
        description = {
            "Prints the owner of each key: KEY<TAB>OWNER, or KEY<TAB>OWNER,SECOND,… with -n.",
            "Keys are arguments, or lines on standard input. A byte that would break the row is written like \\x09."
        },
        footer = {
            "  clockwise owner --nodes cache-1,cache-2,cache-3 user:42",
            "  clockwise owner -t examples/four-caches.yaml -n 2 < keys.txt",
            "  clockwise owner -t examples/four-caches.yaml --json user:42 user:43",
            "",
            "Exit code 1 where a key has no owner, because no node has a weight above 0."
        })
public final class OwnerCommand implements Callable<Integer> {

    private final Terminal terminal;

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Mixin
    private CopiesOption copies = new CopiesOption();

    @Mixin
    private RawOption raw = new RawOption();

    @Option(names = "--json", description = "One JSON object a line.")
    private boolean json;

    @Option(names = "--at", description = "The arguments are positions (decimal or 0x hexadecimal) instead of keys.")
    private boolean positions;

    @Parameters(paramLabel = "KEY", description = "Keys; none: read from standard input.")
    private List<String> keys = List.of();

    public OwnerCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Placement placement = topology.place(terminal);
        int listed = copies.orReplicasOf(placement.topology());
        warn(placement.topology(), listed);
        try (Answers answers = new Answers(placement, listed)) {
            if (positions) {
                atPositions(placement, listed).forEach(answers::print);
            } else if (keys.isEmpty()) {
                readKeys(answers);
            } else {
                if (keys.equals(List.of("-")) && !raw.isGiven()) {
                    terminal.warn("warning: - is taken as a key: to read standard input, name no key");
                }
                Arguments.forEach(keys, answers);
            }
            return answers.ownerless ? Exit.FOUND : Exit.FINE;
        }
    }

    private List<OwnerReport> atPositions(Placement placement, int listed) {
        if (keys.isEmpty()) {
            throw new Fault("--at needs positions: name them as arguments, such as --at 0x10 99");
        }
        return keys.stream()
                .map(at -> OwnerReport.ofPosition(placement, listed, at))
                .toList();
    }

    private void readKeys(Answers answers) {
        if (terminal.typed()) {
            throw new Fault("no keys: name them as arguments, or give them on standard input, one a line");
        }
        KeyLines.read(KeySource.standardInput(raw), terminal, answers);
    }

    private void warn(Topology topology, int listed) {
        long active = topology.nodes().stream().filter(Node::isActive).count();
        if (active == 0) {
            terminal.warn(TopologyOptions.NO_OWNER);
        } else if (listed > active) {
            terminal.warn("warning: " + Wording.plural(listed, "node") + " a key were asked for, "
                    + Wording.plural(active, "node") + " can be had");
        }
    }

    /** Looks up each key as it comes, and hands the answer to the text or to JSON. */
    private final class Answers implements KeyLines.Sink, AutoCloseable {
        private final Placement placement;
        private final int listed;
        private final OwnerText text = new OwnerText(terminal.out(), Fields.of(raw.isGiven(), terminal.screen()));
        private final @Nullable Json lines = json ? new Json(terminal.out()) : null;
        private final Node[] owners = new Node[KeyBatch.MOST];
        private boolean ownerless;

        Answers(Placement placement, int listed) {
            this.placement = placement;
            this.listed = listed;
        }

        @Override
        public void key(byte[] bytes, int offset, int length) {
            print(OwnerReport.ofKey(placement, listed, bytes, offset, length));
        }

        /** The usual case allocates nothing. All lookups come first, so that their waits for memory overlap. */
        @Override
        public void keys(KeyBatch batch) {
            if (json || listed > 1) {
                KeyLines.Sink.super.keys(batch);
                return;
            }
            for (int i = 0; i < batch.count(); i++) {
                owners[i] = placement.owner(batch.bytes(), batch.offset(i), batch.length(i));
                ownerless |= owners[i].isNone();
            }
            text.print(batch, owners);
        }

        void print(OwnerReport report) {
            ownerless |= report.owners().isEmpty();
            if (lines == null) {
                text.print(report);
            } else {
                lines.object(() -> report.write(lines, placement.keyHash().space()));
            }
        }

        @Override
        public void pause() {
            if (lines != null) {
                lines.flush();
            }
            terminal.out().flush();
        }

        @Override
        public void close() {
            if (lines != null) {
                lines.close();
            }
        }
    }
}
