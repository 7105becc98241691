package dev.clockwise.cli.topology;

import dev.clockwise.Topology;
import dev.clockwise.cli.change.TopologyPublisher;
import dev.clockwise.cli.options.MoveCommandLine;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.RecordedCommand;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.plan.AskOption;
import dev.clockwise.cli.plan.ChangePlan;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.change.Change;
import dev.clockwise.mover.change.ChangePipeline;
import dev.clockwise.mover.change.Review;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.Replication;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Base class for subcommands that show the plan for a change and then publish a new topology version. */
abstract class ChangeCommand extends StoreCommand {

    private final List<String> notes = new ArrayList<>();
    private @Nullable ChangePlan plan;
    private @Nullable Long publishedVersion;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--over",
            paramLabel = "VERSION",
            description = "The version to replace. Fails if the store is at a different version.")
    private @Nullable Long expectedVersion;

    @Option(
            names = "--force",
            description =
                    "Continue even if keys become unreachable or move between unchanged nodes, an address is missing or"
                            + " invalid, a server cannot be checked, a move is in progress, a router runs another release, or the stored document is corrupt.")
    private boolean force;

    @Mixin
    private AskOption askOption = new AskOption();

    ChangeCommand(Terminal terminal) {
        super(terminal);
    }

    /** Returns the topology to publish. */
    abstract NamedTopology target(StoredVersions versions);

    /**
     * Returns whether the target is a draft: a user-supplied document, which must have the next version number unless
     * {@code --over} is given.
     */
    abstract boolean isDraft();

    /** Asks whether to proceed. Called after the plan has been shown. */
    abstract Review.Consent confirm();

    /** Returns the command that makes the same change with its keys. */
    abstract String equivalentMove(StoredVersions versions, NamedTopology target, NodeCredentialOptions credentials);

    @Override
    int run(StoredVersions versions) {
        NamedTopology target = target(versions);
        TopologyOptions.requireActiveNode(target.topology());
        TopologyPublisher.requireEmbeddedOnlyInFile(store, target.topology());
        ChangePipeline pipeline = new ChangePipeline(askOption.access(), force, terminal::warn, notes::add);
        Change restore = describe(Change.Kind.RESTORE, versions, target, target.revision());
        Review.Verdict verdict;
        if (pipeline.isStoreBehind(restore)) {
            // No plan is shown, because such a store does not describe where the keys are.
            verdict = pipeline.run(restore, Review.NONE, () -> restore(versions, target.revision()));
        } else {
            if (isDraft()) {
                TopologyPublisher.requireNoMoveIn(target);
            }
            verdict = versions.loadError() != null && expectedVersion == null
                    ? create(pipeline, versions, target)
                    : replace(pipeline, versions, target);
        }
        if (verdict == Review.Verdict.NEEDS_FORCE) {
            terminal.warn("not applied because of this warning: add --force to accept it; " + store + " is unchanged");
        }
        ChangeReport report = new ChangeReport(plan, publishedVersion, publishedVersion == null ? List.of() : notes);
        try {
            print(report);
        } catch (CliException e) {
            report.notes().forEach(terminal::printErr); // report what was published before the failure
            throw e;
        }
        return verdict == Review.Verdict.APPROVED ? ExitCodes.OK : ExitCodes.PROBLEM_FOUND;
    }

    private Change describe(Change.Kind kind, StoredVersions versions, NamedTopology target, Revision next) {
        Optional<TopologySource> source =
                versions.loadError() == null ? Optional.of(versions.source()) : Optional.empty();
        NodeCredentialOptions credentials = askOption.credentials();
        return new Change(
                kind,
                store.toString(),
                source,
                source.map(TopologySource::current).or(versions::lastRecorded).orElse(Change.NOTHING),
                next,
                new Change.Document(target.name(), target.revision()),
                MoveCommandLine.commands(store, credentials, () -> equivalentMove(versions, target, credentials)));
    }

    /** Publishes the document unchanged. */
    private void restore(StoredVersions versions, Revision document) {
        if (versions.loadError() != null) {
            printUnlessJson(() -> ShowReport.printTopology(document.topology(), terminal));
            versions.create(document, RecordedCommand.of(spec), force, terminal::warn);
        } else {
            long replaced = Objects.requireNonNullElse(
                    expectedVersion, versions.source().current().version());
            new TopologyPublisher(store, versions.source()).propose(replaced, document, RecordedCommand.of(spec));
        }
        onPublished(document);
    }

    private Review.Verdict create(ChangePipeline pipeline, StoredVersions versions, NamedTopology target) {
        Optional<Revision> lastRecorded = versions.lastRecorded();
        // The epoch continues from the history, if any.
        Topology topology = lastRecorded
                .map(last -> last.then(target.topology()).topology())
                .orElse(target.topology());
        Revision draft = Revision.of(target.revision().version(), topology)
                .withReplication(newestReplicationState(lastRecorded, target.revision()));
        Supplier<List<PreflightFinding>> show = () -> {
            printUnlessJson(() -> {
                terminal.println(
                        Styled.bold(store.toString()),
                        " has no topology. It will be initialized from ",
                        Styled.bold(target.name()),
                        ":");
                ShowReport.printTopology(target.topology(), terminal);
            });
            // The routers are still serving the last valid version, so plan from that one.
            return lastRecorded
                    .map(last -> showPlan(last, target.name(), last.then(target.topology())))
                    .orElse(List.of());
        };
        return pipeline.run(
                describe(Change.Kind.CREATE, versions, target, draft),
                Review.of(show, this::confirm),
                () -> onPublished(versions.create(draft, RecordedCommand.of(spec), force, terminal::warn)));
    }

    private void onPublished(Revision revision) {
        publishedVersion = revision.version();
        notes.add(TopologyPublisher.appliedMessage(store, revision));
    }

    /**
     * Returns the replication section (the sync state of each node) from either the history or the target document,
     * whichever is newer. The older one could wrongly mark nodes as in sync.
     */
    private static Optional<Replication> newestReplicationState(Optional<Revision> lastRecorded, Revision target) {
        return lastRecorded
                .filter(last -> target.replication().isEmpty() || target.version() <= last.version())
                .map(last -> last.then(last.topology()))
                .orElse(target)
                .replication();
    }

    private Review.Verdict replace(ChangePipeline pipeline, StoredVersions versions, NamedTopology target) {
        TopologyPublisher publisher = new TopologyPublisher(store, versions.source());
        Revision current = versions.source().current();
        Revision next = nextRevision(current, target.revision());
        boolean hasChanges = !next.equals(current);
        if (expectedVersion == null && isDraft()) {
            publisher.requireNextVersion(current, target.revision(), target.name());
        } else if (hasChanges && expectedVersion != null && expectedVersion != current.version()) {
            throw publisher.conflictError(expectedVersion);
        }
        return pipeline.run(
                describe(isDraft() ? Change.Kind.APPLY : Change.Kind.ROLLBACK, versions, target, next),
                Review.of(
                        () -> showPlan(current, target.name(), next),
                        () -> hasChanges ? confirm() : Review.Consent.GIVEN_IN_ADVANCE),
                () -> {
                    publisher.publish(current, next, RecordedCommand.of(spec), notes::add);
                    publishedVersion = next.version();
                    if (isDraft() && target.revision().version() > next.version()) {
                        notes.add("note: to raise the version number to "
                                + target.revision().version() + " without changing the topology, add --over "
                                + current.version());
                    }
                });
    }

    /**
     * Returns the revision to publish. With {@code --over}, a draft whose version is higher than the next one keeps
     * that version.
     */
    private Revision nextRevision(Revision current, Revision target) {
        Revision next = TopologyPublisher.nextRevision(current, target.topology());
        if (expectedVersion == null || !isDraft() || target.version() <= next.version()) {
            return next;
        }
        long epoch = Math.max(next.topology().epoch(), target.topology().epoch());
        return next.withVersion(target.version()).withTopology(target.topology().withEpoch(epoch));
    }

    /** Prints the plan and its warning, and returns that warning as a finding. */
    private List<PreflightFinding> showPlan(Revision before, String name, Revision after) {
        ChangePlan shown = ChangePlan.of(
                NamedTopology.byVersion(before), new NamedTopology(name, after), askOption::findStaleValues, terminal);
        plan = shown;
        printUnlessJson(() -> shown.print(terminal));
        AskOption.report(shown.staleValues(), false, terminal);
        List<PreflightFinding> findings = ChangePlan.toFindings(shown.warning());
        findings.forEach(finding -> terminal.warn(finding.text()));
        return findings;
    }
}
