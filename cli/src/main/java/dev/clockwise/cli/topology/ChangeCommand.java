package dev.clockwise.cli.topology;

import dev.clockwise.Topology;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.plan.AddressValidator;
import dev.clockwise.cli.plan.AskOption;
import dev.clockwise.cli.plan.ChangePlan;
import dev.clockwise.cli.plan.TopologyPublisher;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.SeenVersions;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.StoreBehindException;
import dev.clockwise.topology.text.Runbook;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Base class for subcommands that show the plan for a change and then publish a new topology version. */
abstract class ChangeCommand extends StoreCommand {

    private final List<String> notes = new ArrayList<>();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--over",
            paramLabel = "VERSION",
            description = "The version to replace. Fails if the store is at a different version.")
    private @Nullable Long expectedVersion;

    @Option(
            names = "--force",
            description = "Continue even if keys move between unchanged nodes, an address is missing or"
                    + " invalid, a server cannot be checked, a move is in progress, or the stored document is corrupt.")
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

    /** Returns whether to proceed. Called after the plan has been shown. */
    abstract boolean confirm();

    @Override
    int run(StoredVersions versions) {
        NamedTopology target = target(versions);
        TopologyOptions.requireActiveNode(target.topology());
        AddressValidator.requireEmbeddedOnlyInFile(store, target.topology());
        SeenVersions seen =
                askOption.readSeenVersions(target.revision(), problem -> onNoAnswer(versions, target, problem));
        ChangeReport report =
                StoreRestorer.isBehind(versions, seen) ? restore(versions, target, seen) : change(versions, target);
        try {
            print(report);
        } catch (CliException e) {
            report.notes().forEach(terminal::printErr); // report what was published before the failure
            throw e;
        }
        return report.version() == null ? ExitCodes.PROBLEM_FOUND : ExitCodes.OK;
    }

    /** Refuses the two changes that are likely mistakes if no server of the target answers. */
    private void onNoAnswer(StoredVersions versions, NamedTopology target, String problem) {
        if (!force && expectedVersion != null && target.revision().version() - 1 > expectedVersion) {
            throw new CliException("skipping versions could undo a change, and " + problem
                    + ": check the network and the nodes' credentials, see " + Runbook.RESTORE_STORE
                    + ", or add --force; nothing was written");
        }
        if (!force
                && versions.loadError() != null
                && versions.lastRecorded()
                        .filter(last -> !askOption
                                .readSeenVersions(last, unused -> {})
                                .servers()
                                .isEmpty())
                        .isPresent()) {
            throw new CliException("the servers answer at the addresses in the history, but not at those in "
                    + target.name() + ": correct its addresses and passwords, or add --force; nothing was written");
        }
        notes.add("note: " + problem);
    }

    private ChangeReport change(StoredVersions versions, NamedTopology target) {
        if (isDraft()) {
            TopologyPublisher.requireNoMoveIn(target);
        }
        return versions.loadError() != null && expectedVersion == null
                ? create(versions, target)
                : replace(versions.source(), target);
    }

    private ChangeReport create(StoredVersions versions, NamedTopology target) {
        Optional<Revision> lastRecorded = versions.lastRecorded();
        Revision draft = Revision.of(target.revision().version(), target.topology())
                .withReplication(newestReplicationState(lastRecorded, target.revision()));

        TopologyPublisher.requireValidReplication(draft);
        printUnlessJson(() -> {
            terminal.println(
                    Styled.bold(store.toString()),
                    " has no topology. It will be initialized from ",
                    Styled.bold(target.name()),
                    ":");
            ShowReport.printTopology(target.topology(), terminal);
        });
        // The routers are still serving the last valid version, so plan from that one.
        ChangePlan plan = lastRecorded
                .map(last -> showPlan(last, target.name(), last.then(target.topology())))
                .orElse(null);
        if (!(plan == null ? confirm() : reviewPlan(plan))) {
            return new ChangeReport(plan, null, List.of());
        }

        askOption.requireServable(
                store,
                lastRecorded.map(Revision::topology).orElse(Topology.of()),
                target.topology(),
                force,
                notes::add);
        // The epoch continues from the history, if any.
        Topology topology = lastRecorded
                .map(last -> last.then(draft.topology()))
                .orElse(draft)
                .topology();
        Revision first = versions.create(
                draft.withTopology(topology), TopologyPublisher.commandLineForHistory(spec), force, terminal::warn);
        notes.add(TopologyPublisher.appliedMessage(store, first));
        return new ChangeReport(plan, first.version(), notes);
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

    /**
     * Fails if the target has newer replication state than the store. A store restored from a backup could wrongly mark
     * nodes as in sync.
     */
    private void requireStoreNotBehind(Revision current, NamedTopology target) {
        long newestSyncVersion = target.revision().replication().stream()
                .flatMap(replication -> replication.members().stream())
                .mapToLong(Member::since)
                .max()
                .orElse(0);
        if (newestSyncVersion > current.version()) {
            throw new CliException(
                    target.name() + " has replication state from version " + newestSyncVersion + ", but " + store
                            + " is only at version " + current.version()
                            + "; nothing was written. " + StoreBehindException.EXPLANATION);
        }
    }

    private ChangeReport restore(StoredVersions versions, NamedTopology target, SeenVersions seen) {
        StoreRestorer restorer = new StoreRestorer(store, versions, askOption, force, terminal);
        notes.addAll(restorer.restore(
                target,
                seen,
                expectedVersion,
                TopologyPublisher.commandLineForHistory(spec),
                () -> printUnlessJson(() -> ShowReport.printTopology(target.topology(), terminal))));
        return new ChangeReport(null, target.revision().version(), notes);
    }

    private ChangeReport replace(TopologySource source, NamedTopology target) {
        Revision current = source.current();
        TopologyPublisher publisher = new TopologyPublisher(store, source, askOption.credentials());
        Revision next = nextRevision(current, target.revision());
        boolean hasChanges = !next.equals(current);
        if (expectedVersion == null && isDraft()) {
            publisher.requireNextVersion(current, target.revision(), target.name());
        } else if (hasChanges && expectedVersion != null && expectedVersion != current.version()) {
            throw publisher.conflictError(expectedVersion);
        }
        AddressValidator.requireSameBackend(current.topology(), target.topology(), force);
        TopologyPublisher.requireNoActiveMove(current, force);
        requireStoreNotBehind(current, target);
        TopologyPublisher.requireValidReplication(next);
        if (isDraft() && !force) {
            AddressValidator.rejectNewInvalidAddresses(current.topology(), target.topology());
        }
        ChangePlan plan = showPlan(current, target.name(), next);
        if (hasChanges && !reviewPlan(plan)) {
            return new ChangeReport(plan, null, List.of());
        }

        askOption.requireServable(store, current.topology(), next.topology(), force, notes::add);
        if (!force) {
            askOption.requireServersKept(current, next, notes::add);
        }
        publisher.publish(current, next, TopologyPublisher.commandLineForHistory(spec), notes::add);
        if (isDraft() && target.revision().version() > next.version()) {
            notes.add("note: to raise the version number to "
                    + target.revision().version() + " without changing the topology, add --over " + current.version());
        }
        return new ChangeReport(plan, next.version(), notes);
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

    private ChangePlan showPlan(Revision before, String name, Revision after) {
        ChangePlan plan = ChangePlan.of(
                NamedTopology.byVersion(before), new NamedTopology(name, after), askOption::findStaleValues, terminal);
        printUnlessJson(() -> plan.print(terminal));
        return plan;
    }

    private boolean reviewPlan(ChangePlan plan) {
        AskOption.report(plan.staleValues(), false, terminal);
        String warning = plan.warning();
        if (warning != null) {
            terminal.warn(warning);
            if (!force) {
                terminal.warn(
                        "not applied because of this warning: add --force to accept it; " + store + " is unchanged");
                return false;
            }
        }
        return confirm();
    }
}
