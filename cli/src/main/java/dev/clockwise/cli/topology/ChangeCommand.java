package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.plan.Addresses;
import dev.clockwise.cli.plan.AskOption;
import dev.clockwise.cli.plan.Plan;
import dev.clockwise.cli.plan.Publisher;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A verb that plans a change, shows the plan, and then publishes a new version. */
abstract class ChangeCommand extends StoreCommand {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--over",
            paramLabel = "VERSION",
            description = "The version that you have seen and want to replace. Any other is left alone.")
    private @Nullable Long over;

    @Option(
            names = "--force",
            description =
                    "Go on even if keys move between nodes that did not change, an address is missing or wrong, a move is under way, or the content of the store is corrupt.")
    private boolean force;

    @Mixin
    private AskOption ask = new AskOption();

    ChangeCommand(Terminal terminal) {
        super(terminal);
    }

    /** What the store shall hold. */
    abstract NamedTopology wanted(Versions versions);

    /** Whether the version of the wanted topology must be the next one, unless {@code --over} is given. */
    abstract boolean isDraft();

    /** Asked when the plan has been shown. */
    abstract boolean consents();

    @Override
    int run(Versions versions) {
        NamedTopology wanted = wanted(versions);
        TopologyOptions.requireActive(wanted.topology());
        Addresses.requireFitFor(store, wanted.topology());
        ChangeReport report = versions.problem() != null && over == null
                ? create(versions, wanted)
                : replace(versions.source(), wanted);
        try {
            print(report);
        } catch (Fault e) {
            report.notes().forEach(terminal::report); // the user must learn what has happened before the fault
            throw e;
        }
        return report.version() == null ? Exit.FOUND : Exit.FINE;
    }

    private ChangeReport create(Versions versions, NamedTopology wanted) {
        Optional<Revision> recorded = versions.lastRecorded();
        Revision draft = Revision.of(wanted.revision().version(), wanted.topology())
                .withReplication(section(recorded, wanted.revision()));
        Publisher.requireSameHolders(draft);
        show(() -> {
            terminal.line(
                    Styled.bold(store.toString()),
                    " has no topology now. It is to get ",
                    Styled.bold(wanted.name()),
                    ":");
            ShowReport.printTopology(wanted.topology(), terminal);
        });
        // The routers still serve the last good version, so keys move from there.
        Plan plan = recorded.map(last -> showPlan(last, wanted.name(), last.then(wanted.topology())))
                .orElse(null);
        if (!(plan == null ? consents() : accepts(plan))) {
            return new ChangeReport(plan, null, List.of());
        }
        Revision first = versions.create(draft, Publisher.command(spec), force);
        return new ChangeReport(plan, first.version(), List.of(Publisher.applied(store, first)));
    }

    /** A store without a topology gets the newest replication section that is known. An older one may be wrong. */
    private static Optional<Replication> section(Optional<Revision> recorded, Revision wanted) {
        return recorded.filter(last -> wanted.replication().isEmpty() || wanted.version() <= last.version())
                .map(last -> last.then(last.topology()))
                .orElse(wanted)
                .replication();
    }

    /** A store that was restored from a backup may call nodes in sync that are not. */
    private void requireNoNewerSection(Revision present, NamedTopology wanted) {
        long newest = wanted.revision().replication().stream()
                .flatMap(section -> section.members().stream())
                .mapToLong(Member::since)
                .max()
                .orElse(0);
        if (newest > present.version()) {
            throw new Fault(
                    wanted.name() + " knows which nodes were in sync at version " + newest + ", and " + store
                            + " is at version " + present.version()
                            + ": if it was restored from a backup, delete its document, and apply the newest one; nothing was written");
        }
    }

    private ChangeReport replace(TopologySource source, NamedTopology wanted) {
        Revision present = source.current();
        Publisher publisher = new Publisher(store, source);
        Revision next = next(present, wanted.revision());
        boolean needed = !next.equals(present);
        if (over == null && isDraft()) {
            publisher.requireNext(present, wanted.revision(), wanted.name());
        } else if (needed && over != null && over != present.version()) {
            throw publisher.conflict(over);
        }
        Publisher.requirePlain(present, force);
        requireNoNewerSection(present, wanted);
        Publisher.requireSameHolders(next);
        if (isDraft() && !force) {
            Addresses.requireAsBefore(present.topology(), wanted.topology());
        }
        Plan plan = showPlan(present, wanted.name(), next);
        if (needed && !accepts(plan)) {
            return new ChangeReport(plan, null, List.of());
        }
        List<String> notes = new ArrayList<>();
        publisher.publish(present, next, Publisher.command(spec), notes::add);
        if (isDraft() && wanted.revision().version() > next.version()) {
            notes.add("note: to raise only the version to " + wanted.revision().version() + ", add --over "
                    + present.version());
        }
        return new ChangeReport(plan, next.version(), notes);
    }

    /** With {@code --over}, a document keeps its higher version. So a restored store can overtake its routers. */
    private Revision next(Revision present, Revision wanted) {
        Revision next = Publisher.following(present, wanted.topology());
        if (over == null || !isDraft() || wanted.version() <= next.version()) {
            return next;
        }
        long epoch = Math.max(next.topology().epoch(), wanted.topology().epoch());
        return next.withVersion(wanted.version()).withTopology(wanted.topology().withEpoch(epoch));
    }

    private Plan showPlan(Revision before, String name, Revision after) {
        Plan plan = Plan.of(NamedTopology.byVersion(before), new NamedTopology(name, after), ask::oldValues, terminal);
        show(() -> plan.print(terminal));
        return plan;
    }

    private boolean accepts(Plan plan) {
        AskOption.report(plan.oldValues(), false, terminal);
        String warning = plan.warning();
        if (warning != null) {
            terminal.warn(warning);
            if (!force) {
                terminal.warn(
                        "not applied because of this warning: add --force to accept it; " + store + " is unchanged");
                return false;
            }
        }
        return consents();
    }
}
