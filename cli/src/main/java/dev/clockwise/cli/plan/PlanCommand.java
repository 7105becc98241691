package dev.clockwise.cli.plan;

import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.change.TopologyChanges;
import dev.clockwise.cli.files.AtomicOutputFile;
import dev.clockwise.cli.files.OutputFiles;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.RawOption;
import dev.clockwise.cli.load.LoadForecast;
import dev.clockwise.cli.load.LoadOptions;
import dev.clockwise.cli.options.ClusterOptions;
import dev.clockwise.cli.options.CopiesOption;
import dev.clockwise.cli.options.MoveCommandLine;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.RecordedCommand;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.Output;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.StaleValues;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.mover.cluster.SlotTransfer;
import dev.clockwise.mover.cluster.WeightChange;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.router.internal.resharding.RenamedNodes;
import dev.clockwise.server.json.Json;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.text.Formatting;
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

/** {@code clockwise plan}: previews the key movement of a topology change. */
@Command(
        name = "plan",
        abbreviateSynopsis = true,
        description = {
            "Preview which keys a topology change would move.",
            "Shows the movement between each pair of nodes, compared with the ideal and with modulo"
                    + " hashing. Specify two topology documents, or one topology and a change to its nodes or"
                    + " placement. The topology is not modified unless you pass --apply.",
            "To make the change on live Redis nodes and migrate the keys, use clockwise move."
        },
        footer = {
            "  clockwise plan examples/four-caches.yaml examples/five-caches.yaml",
            "  clockwise plan -t examples/weighted.yaml --remove small-1 --weight big-1=3",
            "  clockwise plan --nodes cache-1,cache-2,cache-3 --add cache-4 --keys keys.txt --html plan.html",
            "  clockwise plan -t examples/tokens.yaml --add cache-5 --save next.yaml",
            "  clockwise plan -t examples/modulo.yaml --placement rendezvous --save next.yaml",
            "",
            "Exits with 1 if keys would move between unchanged nodes, or replicas would be concentrated on a node"
                    + " or placed on one without a zone (applying such a change requires"
                    + " --force) or if no node would own keys (such a change cannot be applied). With --apply,"
                    + " exit code 0 means that the new topology is stored."
        })
public final class PlanCommand extends ReportCommand {

    /** Messages about the files and the topology that were written, printed after the report. */
    private final List<String> resultMessages = new ArrayList<>();

    /** The load forecast; null without {@code --admin}. */
    private @Nullable LoadForecast forecast;

    /** The slot transfers; null unless the topology is a Redis Cluster. */
    private @Nullable List<SlotTransfer> slotTransfers;

    private boolean refersToCluster;
    private boolean applied;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            paramLabel = "BEFORE AFTER",
            arity = "0..2",
            description = "The topology documents before and after the change.")
    private List<TopologyLocation> documents = List.of();

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Mixin
    private ChangeOptions changeOptions = new ChangeOptions();

    @Mixin
    private DatabasesOption databases = new DatabasesOption();

    @Mixin
    private CopiesOption copies = new CopiesOption();

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "Also count the keys in this file, one per line (- for standard input).")
    private @Nullable Path keyFile;

    @Option(
            names = "--cold",
            paramLabel = "FILE",
            description = "Write the keys that move to this file, as KEY<TAB>FROM<TAB>TO. Requires --keys.")
    private @Nullable Path movedKeysFile;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            description = "Write an HTML page that visualizes the movement and can export it as an image.")
    private @Nullable Path htmlFile;

    @Option(
            names = "--save",
            paramLabel = "FILE",
            description =
                    "Write the new topology, including any assigned points or slots (as JSON if FILE ends in .json).")
    private @Nullable Path saveFile;

    @Mixin
    private ApplyOptions applyOptions = new ApplyOptions();

    @Mixin
    private AskOption askOption = new AskOption();

    @Mixin
    private LoadOptions loadOptions = new LoadOptions();

    @Mixin
    private RawOption raw = new RawOption();

    public PlanCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        if (movedKeysFile != null && keyFile == null) {
            throw new CliException("--cold requires --keys FILE");
        }
        if (documents.isEmpty()) {
            topology.defaultToLocal(terminal);
        }
        rejectOptionsUnsupportedByCluster();
        NamedTopology before = readBefore();
        rejectOptionsUnsupportedByCluster(); // the document may refer to a cluster

        NamedTopology after = withDatabases(before, resolveAfter(before));
        if (isCluster() && before.topology().rule().equals(after.topology().rule())) {
            slotTransfers = SlotTransfer.between(before.topology(), after.topology());
        }
        applyOptions.validate(currentLocation(), after);
        try {
            PlanReport report = planAndWrite(before, after);
            print(report);
            AskOption.report(report.staleValues(), applied, terminal);
            suggestMove(before.revision(), after.topology(), report);
            return finish(report);
        } catch (CliException e) {
            resultMessages.forEach(terminal::printErr); // report the files written before the failure
            throw e;
        }
    }

    private void rejectOptionsUnsupportedByCluster() {
        if (isCluster()) {
            ClusterOptions.rejectUnsupportedChanges(spec);
            ClusterOptions.reject(
                    spec, "a slot cannot change owner without migrating its keys: use clockwise move", "--apply");
        }
    }

    private void suggestMove(Revision before, Topology after, PlanReport report) {
        if (applyOptions.isGiven()) {
            return;
        }
        if (before.state() != Revision.State.PLAIN) {
            terminal.printErr("note: a move is in progress (version " + before.version() + " has state \""
                    + before.state().word() + "\"); this plan starts from the topology before that move");
        } else if (!json
                && (after.replicas() == 1 || before.storedReplicas() > 1)
                && (!report.flows().isEmpty()
                        || report.changesCopies()
                        || report.unsharded().mayChangeOwner()
                        || report.changes().addressesOnly())
                && (isCluster()
                        || after.nodes().stream()
                                .anyMatch(node ->
                                        String.valueOf(node.address()).matches("(?i)rediss?(-sentinel)?://.*")))) {
            terminal.printIgnoringBrokenPipe(() -> terminal.println(
                    Styled.dim("To make this change online and migrate the keys, use clockwise move.")));
        }
    }

    /**
     * Computes the plan, writes the output files and applies the change if requested. This runs before the report is
     * printed, so a closed pipe cannot stop a change halfway.
     */
    private PlanReport planAndWrite(NamedTopology before, NamedTopology after) {
        int requestedCopies = copies.orReplicasOf(after.topology());
        CopyChange.ReplicationFactors factors = CopyChange.ReplicationFactors.of(before.revision(), after.revision());
        CopyChange.ReplicationFactors reportedFactors = requestedCopies == factors.after()
                ? factors
                : new CopyChange.ReplicationFactors(requestedCopies, requestedCopies, false);
        Placement from = TopologyOptions.buildPlacement(
                terminal, () -> InternalPlacement.forAllLists(before.topology(), reportedFactors.before()));
        Placement to = TopologyOptions.buildPlacement(terminal, () -> from.changedTo(after.topology()));
        try (OutputFiles files = openOutputFiles()) {
            MovedKeyCounts counts = keyFile == null
                    ? null
                    : MovedKeyCounts.of(
                            KeySource.of(keyFile, raw).withWarning(topology.hashTagWarning()),
                            files.writerFor("--cold"),
                            terminal,
                            from,
                            to);
            Movement byId =
                    BusyIndicator.run(terminal, "computing the movement", () -> computeMovement(from, to, counts));
            if (loadOptions.isGiven()) {
                forecast = LoadForecast.of(loadOptions.measure(before.topology(), terminal), byId);
            }
            Movement movement = byId.withRenamed(RenamedNodes.of(before.topology(), after.topology()));
            TopologyChanges.Changes changes =
                    new TopologyChanges(before, after).report(saveFile != null || applyOptions.isGiven());
            PlanAnalysis analysis = new PlanAnalysis(movement, counts, changes);
            // Skip the stale value check with replication, because replicas legitimately store keys that they may later
            // own. Also skip it for Redis Cluster, because the move command runs its own check.
            StaleValues staleValues = factors.stored()
                            || refersToCluster
                            || isCluster()
                            || documents.stream().anyMatch(TopologyLocation::isCluster)
                    ? StaleValues.NONE
                    : BusyIndicator.run(
                            terminal,
                            "querying the nodes",
                            () -> askOption.findStaleValues(
                                    movement, before.revision().version()));
            PlanReport report = BusyIndicator.run(
                    terminal, "computing shares", () -> analysis.report(before, after, reportedFactors, staleValues));
            writeOutputs(files, report, movement, after.revision());
            applied = applyOptions.isGiven()
                    && applyOptions.apply(
                            toRequest(before, after), report.warning(), terminal::warn, resultMessages::add);
            files.commit();
            recordWritten(movedKeysFile, Formatting.plural(counts == null ? 0 : counts.written(), "moved key"));
            recordWritten(htmlFile, "the page");
            recordWritten(saveFile, "topology version " + after.revision().version());
            return report;
        }
    }

    private ApplyOptions.Request toRequest(NamedTopology before, NamedTopology after) {
        TopologyLocation location = Objects.requireNonNull(currentLocation());
        NodeCredentialOptions credentials = askOption.credentials();
        return new ApplyOptions.Request(
                location,
                before.revision(),
                after,
                askOption.access(),
                RecordedCommand.of(spec),
                MoveCommandLine.commands(
                        location,
                        credentials,
                        () -> documents.isEmpty()
                                ? MoveCommandLine.withChangeOf(spec, location, credentials)
                                : MoveCommandLine.toDocument(location, credentials, documents.get(1))));
    }

    private void recordWritten(@Nullable Path file, String description) {
        if (file != null) {
            resultMessages.add("wrote " + description + " to " + file);
        }
    }

    private void print(PlanReport report) {
        try {
            if (json) {
                Json.write(
                        terminal.out(),
                        new PlanJson.Document(
                                slotTransfers == null ? null : SlotRanges.toJson(slotTransfers),
                                PlanJson.of(report),
                                forecast == null ? null : forecast.toJson()));
                terminal.out().flush();
                resultMessages.forEach(terminal::printErr);
            } else {
                if (slotTransfers != null) {
                    SlotRanges.print(slotTransfers, terminal);
                }
                new PlanText(report, terminal).print();
                if (forecast != null) {
                    terminal.println();
                    forecast.print(terminal);
                }
                resultMessages.forEach(terminal::println);
                terminal.out().flush();
            }
        } catch (Output.BrokenPipeException e) {
            resultMessages.forEach(
                    terminal::printErr); // continue, so that the exit code still shows whether the plan was applied
        }
    }

    /** Prints the warning, if any, and returns the exit code. */
    private int finish(PlanReport report) {
        if (report.warning() == null) {
            return ExitCodes.OK;
        }
        terminal.warn(report.warning());
        if (applied) {
            return ExitCodes.OK;
        }
        if (applyOptions.isGiven()) {
            terminal.warn("not applied because of this warning: add --force to accept it; " + currentLocation()
                    + " is unchanged");
        }
        return ExitCodes.PROBLEM_FOUND;
    }

    /** Returns the location of the current topology, or null for {@code --nodes}. */
    private @Nullable TopologyLocation currentLocation() {
        return documents.isEmpty() ? topology.location() : documents.get(0);
    }

    private boolean isCluster() {
        TopologyLocation location = currentLocation();
        return location != null && location.isCluster();
    }

    private OutputFiles openOutputFiles() {
        TopologyLocation location = currentLocation();
        Path topologyFile = location == null ? null : location.file();
        if (saveFile != null && topologyFile != null && OutputFiles.isSameFile(topologyFile, saveFile)) {
            throw new CliException("--save would overwrite the input file " + saveFile
                    + ": use --apply to modify it; nothing was written");
        }
        List<Path> inputs = new ArrayList<>();
        documents.forEach(document -> inputs.addAll(document.files()));
        Stream.of(topologyFile, keyFile).filter(Objects::nonNull).forEach(inputs::add);
        Map<String, @Nullable Path> filesByOption = new LinkedHashMap<>();
        filesByOption.put("--cold", movedKeysFile);
        filesByOption.put("--html", htmlFile);
        filesByOption.put("--save", saveFile);
        return new OutputFiles(inputs, filesByOption, List.of("--cold", "--save"));
    }

    private void writeOutputs(OutputFiles files, PlanReport report, Movement movement, Revision after) {
        AtomicOutputFile page = files.writerFor("--html");
        if (page != null) {
            page.write(new PlanPage(report).html(movement));
        }
        AtomicOutputFile document = files.writerFor("--save");
        if (document != null && saveFile != null) {
            document.write(TopologyDocument.write(after, OutputFiles.formatOf(saveFile)));
        }
    }

    private NamedTopology readBefore() {
        if (documents.isEmpty()) {
            if (changeOptions.isEmpty() && !databases.isGiven() && topology.targetPlacement() == null) {
                throw new CliException("no change to plan: specify BEFORE and AFTER, or a topology with --add,"
                        + " --remove, --weight, --zone or --address, or -t with --placement or --databases");
            }
            topology.setCredentials(askOption.credentials());
            return topology.readBeforeChange(terminal);
        }
        if (topology.isGiven() || !changeOptions.isEmpty() || documents.size() != 2) {
            throw new CliException(
                    "specify either two documents, BEFORE and AFTER, or one topology (-t or --nodes) with --add,"
                            + " --remove, --weight, --zone or --address");
        }
        return read(documents.get(0));
    }

    private NamedTopology read(TopologyLocation document) {
        NamedTopology read = BusyIndicator.run(
                terminal, "reading the topology", () -> NamedTopology.read(document, askOption.credentials()));
        boolean needsSlots =
                htmlFile != null || keyFile != null || documents.stream().anyMatch(TopologyLocation::isCluster);
        refersToCluster |= ClusterReference.isCluster(read.topology());
        // A document that is written must keep its reference to the cluster.
        return needsSlots && !applyOptions.isGiven() && saveFile == null
                ? read.withClusterResolved(askOption.credentials())
                : read;
    }

    private NamedTopology withDatabases(NamedTopology before, NamedTopology after) {
        Topology target = databases.applyTo(after.topology());
        if (target.equals(after.topology())) {
            return after;
        }
        return new NamedTopology(
                after.name(),
                documents.isEmpty()
                        ? before.revision().then(target)
                        : after.revision().withTopology(target));
    }

    private NamedTopology resolveAfter(NamedTopology before) {
        if (documents.isEmpty() && isCluster()) {
            WeightChange change = changeOptions.toClusterChange();
            change.servers().stream()
                    .filter(server -> !change.added().containsKey(server)
                            && before.topology().node(server).isEmpty())
                    .forEach(server -> terminal.printErr("note: " + server + " is not a primary of the cluster"));
            return new NamedTopology(before.name(), before.revision().then(change.applyTo(before.topology())));
        }
        return documents.isEmpty()
                ? changeOptions.applyTo(before, topology.targetPlacement(), terminal)
                : read(documents.get(1));
    }

    /** Computes the movement analytically if possible, and otherwise from the user's keys. */
    private Movement computeMovement(Placement before, Placement after, @Nullable MovedKeyCounts counts) {
        if (counts == null && applyOptions.isGiven()) {
            return ChangePlan.computeMovement(before, after); // removing a dead server must not wait for a key list
        }
        if (counts != null && Movement.bestMethod(before, after) == Method.COUNTED) {
            return counts.movement();
        }
        try {
            return Movement.of(before, after);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + ", with --keys FILE", e);
        }
    }
}
