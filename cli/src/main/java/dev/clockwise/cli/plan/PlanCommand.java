package dev.clockwise.cli.plan;

import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Placement;
import dev.clockwise.cli.files.FileTarget;
import dev.clockwise.cli.files.OutputFiles;
import dev.clockwise.cli.options.Copies;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code clockwise plan}: what a change of the nodes will move, before it is made. */
@Command(
        name = "plan",
        description = {
            "Prints what a change of the nodes moves: from which node to which, exactly, beside the ideal and modulo.",
            "Name two documents, or one topology and its change: of its nodes, or with -t and --placement of the rule"
                    + " that places them. Nothing is changed; --save writes the topology after."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  clockwise plan examples/four-caches.yaml examples/five-caches.yaml",
            "  clockwise plan -t examples/weighted.yaml --remove small-1 --weight big-1=3",
            "  clockwise plan --nodes cache-1,cache-2,cache-3 --add cache-4 --keys keys.txt --html plan.html",
            "  clockwise plan -t examples/tokens.yaml --add cache-5 --save next.yaml",
            "  clockwise plan -t examples/modulo.yaml --placement rendezvous --save next.yaml",
            "",
            "Exit code 1 where keys move between nodes that did not change, or no key has an owner any more."
        })
public final class PlanCommand implements Callable<Integer> {

    private final Terminal terminal;

    @Parameters(paramLabel = "BEFORE AFTER", arity = "0..2", description = "Two topology documents.")
    private List<Path> documents = List.of();

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Mixin
    private ChangeOptions edit = new ChangeOptions();

    @Option(
            names = {"-n", "--copies"},
            paramLabel = "R",
            description = "How many copies a key has (default: the replicas of the topology after).")
    private @Nullable String copies;

    @Option(names = "--keys", paramLabel = "FILE", description = "Count these keys too, one a line.")
    private @Nullable Path keys;

    @Option(
            names = "--cold",
            paramLabel = "FILE",
            description = "Write the keys that move, as KEY<TAB>FROM<TAB>TO; needs --keys.")
    private @Nullable Path cold;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Write a page that shows the movement. The page can save its picture.")
    private @Nullable Path html;

    @Option(
            names = "--save",
            paramLabel = "FILE",
            description = "Write the topology after, with its map where the placement keeps one (JSON if"
                    + " FILE ends in .json).")
    private @Nullable Path save;

    @Option(names = "--json", description = "One JSON document.")
    private boolean json;

    public PlanCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (cold != null && keys == null) {
            throw new Fault("--cold lists which of the user's keys move: name them with --keys FILE");
        }
        NamedTopology before = before();
        NamedTopology after = after(before);
        int listed = copies == null ? after.topology().replicas() : Copies.check(copies);
        Placement placementBefore = TopologyOptions.place(terminal, before.topology());
        Placement placementAfter = TopologyOptions.place(terminal, after.topology());
        try (OutputFiles files = files()) {
            KeyCounts counts = keys == null
                    ? null
                    : KeyCounts.of(keys, files.of("--cold"), terminal, placementBefore, placementAfter);
            Plan plan = Phase.of(terminal, "working out the movement", () -> {
                Movement movement = movement(placementBefore, placementAfter, counts);
                return Plan.of(before, after, movement, listed, counts);
            });
            PlanText text = new PlanText(plan, save != null, terminal);
            write(files, plan, text);
            if (json) {
                PlanJson.print(plan, terminal);
            } else {
                text.print();
            }
            terminal.out().flush();
            return warn(plan);
        }
    }

    private OutputFiles files() {
        List<Path> topologies = new ArrayList<>(documents);
        Stream.of(topology.file()).filter(Objects::nonNull).forEach(topologies::add);
        List<Path> listed = Stream.of(keys).filter(Objects::nonNull).toList();
        List<Path> inputs = Stream.concat(topologies.stream(), listed.stream()).toList();
        Map<String, @Nullable Path> asked = new LinkedHashMap<>();
        asked.put("--cold", cold);
        asked.put("--html", html);
        asked.put("--save", save);
        return new OutputFiles(inputs, asked, List.of("--cold", "--save"));
    }

    private void write(OutputFiles files, Plan plan, PlanText text) {
        FileTarget page = files.of("--html");
        if (page != null) {
            page.write(new PlanPage(plan, text).html());
        }
        FileTarget document = files.of("--save");
        if (document != null && save != null) {
            document.write(TopologyDocument.write(plan.after().topology(), formatOf(save)));
        }
        files.commit();
    }

    private static DocumentFormat formatOf(Path file) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith(".json") ? DocumentFormat.JSON : DocumentFormat.YAML;
    }

    private NamedTopology before() {
        if (documents.isEmpty()) {
            if (edit.isEmpty() && topology.placementAfter() == null) {
                throw new Fault(
                        "no change to plan: name BEFORE and AFTER, or a topology with --add, --remove, --weight,"
                                + " --zone or --address, or a file with --placement");
            }
            return topology.readBefore(terminal);
        }
        if (topology.isGiven() || !edit.isEmpty() || documents.size() != 2) {
            throw new Fault("name either two documents, BEFORE and AFTER, or one topology (-t or --nodes) with --add,"
                    + " --remove, --weight, --zone or --address");
        }
        return read(documents.get(0));
    }

    private NamedTopology read(Path document) {
        return Phase.of(terminal, "reading the topology", () -> TopologyOptions.readFile(document));
    }

    private NamedTopology after(NamedTopology before) {
        return documents.isEmpty() ? edit.of(before, topology.placementAfter(), terminal) : read(documents.get(1));
    }

    /**
     * The most exact movement that can be had: exact on one key hash, expected on two, counted where too many flows.
     */
    private static Movement movement(Placement before, Placement after, @Nullable KeyCounts counts) {
        if (counts != null && Movement.bestMethod(before, after) == Method.COUNTED) {
            return counts.movement();
        }
        return Movement.of(before, after);
    }

    private int warn(Plan plan) {
        String warning = plan.warning();
        if (warning == null) {
            return Exit.FINE;
        }
        terminal.error().println(terminal.errorScreen() ? terminal.warning(warning) : warning);
        return Exit.FOUND;
    }
}
