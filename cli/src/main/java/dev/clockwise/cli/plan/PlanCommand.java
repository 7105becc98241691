package dev.clockwise.cli.plan;

import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.files.FileTarget;
import dev.clockwise.cli.files.OutputFiles;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.RawOption;
import dev.clockwise.cli.load.LoadForecast;
import dev.clockwise.cli.load.LoadOptions;
import dev.clockwise.cli.options.ClusterOptions;
import dev.clockwise.cli.options.CopiesOption;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Output;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.OldValues;
import dev.clockwise.mover.cluster.SlotTransfer;
import dev.clockwise.mover.cluster.WeightChange;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code clockwise plan}: what a change of the nodes will move, before it is made. */
@Command(
        name = "plan",
        description = {
            "Prints what a change of the nodes moves: from which node to which, exactly, beside the ideal and modulo.",
            "Name two documents, or one topology and its change: of its nodes, or with -t and --placement of the rule"
                    + " that places them. Nothing is changed without --apply.",
            "The verb move makes the same change on Redis nodes, and takes the keys along."
        },
        footer = {
            "  clockwise plan examples/four-caches.yaml examples/five-caches.yaml",
            "  clockwise plan -t examples/weighted.yaml --remove small-1 --weight big-1=3",
            "  clockwise plan --nodes cache-1,cache-2,cache-3 --add cache-4 --keys keys.txt --html plan.html",
            "  clockwise plan -t examples/tokens.yaml --add cache-5 --save next.yaml",
            "  clockwise plan -t examples/modulo.yaml --placement rendezvous --save next.yaml",
            "",
            "Exit code 1 where keys move between nodes that did not change, or no key has an owner any more. Such a"
                    + " plan is not applied. With --apply, exit code 0 means that the file holds the new topology."
        })
public final class PlanCommand extends ReportCommand {

    /** A line for each file that was written. */
    private final List<String> written = new ArrayList<>();

    /** Null unless routers were asked. */
    private @Nullable LoadForecast forecast;

    /** Null unless the slots of a Redis Cluster are planned. */
    private @Nullable List<SlotTransfer> slots;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "BEFORE AFTER", arity = "0..2", description = "Two topology documents.")
    private List<TopologyName> documents = List.of();

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Mixin
    private ChangeOptions edit = new ChangeOptions();

    @Mixin
    private CopiesOption copies = new CopiesOption();

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "Count these keys too, one a line; - for standard input.")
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
            description = "Write the new topology, with its map where the placement keeps one (JSON if"
                    + " FILE ends in .json).")
    private @Nullable Path save;

    @Mixin
    private ApplyOptions apply = new ApplyOptions();

    @Mixin
    private AskOption ask = new AskOption();

    @Mixin
    private LoadOptions routers = new LoadOptions();

    @Mixin
    private RawOption raw = new RawOption();

    public PlanCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        if (cold != null && keys == null) {
            throw new Fault("--cold lists which of the user's keys move: name them with --keys FILE");
        }
        if (documents.isEmpty()) {
            topology.defaultToLocal(terminal);
        }
        if (isCluster()) {
            ClusterOptions.refuseOtherChanges(spec);
            ClusterOptions.refuse(
                    spec, "a slot cannot change its owner without its keys: use clockwise move", "--apply");
        }
        NamedTopology before = before();
        NamedTopology after = after(before);
        if (isCluster() && before.topology().rule().equals(after.topology().rule())) {
            slots = SlotTransfer.between(before.topology(), after.topology());
        }
        apply.check(origin(), before.revision(), after);
        try {
            PlanReport report = planAndWrite(before, after);
            print(report);
            AskOption.report(report.oldValues(), apply.allows(report), terminal);
            pointToMove(before.revision(), after.topology(), report);
            return finish(report);
        } catch (Fault e) {
            written.forEach(terminal::report); // the user must learn what has happened before the fault
            throw e;
        }
    }

    private void pointToMove(Revision before, Topology after, PlanReport report) {
        if (apply.isGiven()) {
            return;
        }
        if (before.state() != Revision.State.PLAIN) {
            terminal.report("note: a move is under way (version " + before.version() + " is "
                    + before.state().word() + "); this plan starts from the owners before it");
        } else if (!json
                && (after.replicas() == 1 || before.storedReplicas() > 1)
                && (!report.flows().isEmpty()
                        || report.changesCopies()
                        || report.changes().ofAddressesOnly())
                && (isCluster()
                        || after.nodes().stream()
                                .anyMatch(node ->
                                        String.valueOf(node.address()).matches("(?i)rediss?(-sentinel)?://.*")))) {
            terminal.printEvenUnread(() -> terminal.line(
                    Styled.dim("To make this change under traffic and take the keys along, use clockwise move.")));
        }
    }

    /** Writes all files before anything is printed, so a closed pipe cannot stop a change halfway. */
    private PlanReport planAndWrite(NamedTopology before, NamedTopology after) {
        int asked = copies.orReplicasOf(after.topology());
        CopyChange.Counts stored = CopyChange.Counts.of(before.revision(), after.revision());
        CopyChange.Counts listed = asked == stored.after() ? stored : new CopyChange.Counts(asked, asked, false);
        Placement from = TopologyOptions.place(terminal, before.topology());
        Placement to = TopologyOptions.place(terminal, after.topology());
        try (OutputFiles files = files()) {
            KeyCounts counts =
                    keys == null ? null : KeyCounts.of(KeySource.of(keys, raw), files.of("--cold"), terminal, from, to);
            Movement movement = Phase.of(terminal, "working out the movement", () -> movement(from, to, counts));
            if (routers.isGiven()) {
                forecast = LoadForecast.of(routers.measure(before.topology(), terminal), movement);
            }
            PlanReport.Changes changes = new TopologyChanges(before, after).report(save != null || apply.isGiven());
            PlanAnalysis analysis = new PlanAnalysis(movement, counts, changes);
            // A replica holds the keys that it may come to own. In a cluster, move looks for old values.
            OldValues old = stored.stored() || isCluster() || documents.stream().anyMatch(TopologyName::isCluster)
                    ? OldValues.NONE
                    : Phase.of(
                            terminal,
                            "asking the nodes",
                            () -> ask.oldValues(movement, before.revision().version()));
            PlanReport report =
                    Phase.of(terminal, "adding up shares", () -> analysis.report(before, after, listed, old));
            writeDrafts(files, report, movement, after.revision());
            if (apply.allows(report)) {
                apply.apply(
                        Objects.requireNonNull(origin()),
                        before.revision(),
                        after.revision(),
                        Publisher.command(spec),
                        written::add);
            }
            files.commit();
            wrote(cold, Wording.plural(counts == null ? 0 : counts.moved(), "cold key"));
            wrote(html, "the page");
            wrote(save, "the topology of version " + after.revision().version());
            return report;
        }
    }

    private void wrote(@Nullable Path file, String what) {
        if (file != null) {
            written.add("wrote " + what + " to " + file);
        }
    }

    private void print(PlanReport report) {
        try {
            if (json) {
                Json.write(terminal.out(), out -> PlanJson.write(report, forecast, slots, out));
                terminal.out().flush();
                written.forEach(terminal::report);
            } else {
                if (slots != null) {
                    SlotRanges.print(slots, terminal);
                }
                new PlanText(report, terminal).print();
                if (forecast != null) {
                    terminal.line();
                    forecast.print(terminal);
                }
                written.forEach(terminal::line);
                terminal.out().flush();
            }
        } catch (Output.ReaderGone e) {
            written.forEach(terminal::report); // and the exit code still reports whether the plan was applied
        }
    }

    /** Prints the warning, if there is one, and gives the exit code. */
    private int finish(PlanReport report) {
        if (report.warning() == null) {
            return Exit.FINE;
        }
        terminal.warn(report.warning());
        if (apply.allows(report)) {
            return Exit.FINE;
        }
        if (apply.isGiven()) {
            terminal.warn(
                    "not applied because of this warning: add --force to accept it; " + origin() + " is unchanged");
        }
        return Exit.FOUND;
    }

    /** Where the topology before comes from; null for {@code --nodes}. */
    private @Nullable TopologyName origin() {
        return documents.isEmpty() ? topology.name() : documents.get(0);
    }

    private boolean isCluster() {
        TopologyName origin = origin();
        return origin != null && origin.isCluster();
    }

    private OutputFiles files() {
        TopologyName name = origin();
        Path origin = name == null ? null : name.file();
        if (save != null && origin != null && OutputFiles.isSame(origin, save)) {
            throw new Fault("--save names " + save + ", which is read: use --apply to change it; nothing was written");
        }
        List<Path> inputs = new ArrayList<>();
        documents.forEach(document -> inputs.addAll(document.files()));
        Stream.of(origin, keys).filter(Objects::nonNull).forEach(inputs::add);
        Map<String, @Nullable Path> asked = new LinkedHashMap<>();
        asked.put("--cold", cold);
        asked.put("--html", html);
        asked.put("--save", save);
        return new OutputFiles(inputs, asked, List.of("--cold", "--save"));
    }

    private void writeDrafts(OutputFiles files, PlanReport report, Movement movement, Revision after) {
        FileTarget page = files.of("--html");
        if (page != null) {
            page.write(new PlanPage(report).html(movement));
        }
        FileTarget document = files.of("--save");
        if (document != null && save != null) {
            document.write(TopologyDocument.write(after, OutputFiles.formatOf(save)));
        }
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

    private NamedTopology read(TopologyName document) {
        return Phase.of(terminal, "reading the topology", () -> NamedTopology.read(document));
    }

    private NamedTopology after(NamedTopology before) {
        if (documents.isEmpty() && isCluster()) {
            WeightChange change = edit.ofCluster();
            change.servers().stream()
                    .filter(server -> !change.added().containsKey(server)
                            && before.topology().node(server).isEmpty())
                    .forEach(server -> terminal.report("note: " + server + " is no primary of the cluster"));
            return new NamedTopology(before.name(), before.revision().then(change.applyTo(before.topology())));
        }
        return documents.isEmpty() ? edit.of(before, topology.placementAfter(), terminal) : read(documents.get(1));
    }

    /** The movement by the best method. */
    private static Movement movement(Placement before, Placement after, @Nullable KeyCounts counts) {
        if (counts != null && Movement.bestMethod(before, after) == Method.COUNTED) {
            return counts.movement();
        }
        try {
            return Movement.of(before, after);
        } catch (IllegalArgumentException mustCount) {
            throw new IllegalArgumentException(mustCount.getMessage() + ", with --keys FILE", mustCount);
        }
    }
}
