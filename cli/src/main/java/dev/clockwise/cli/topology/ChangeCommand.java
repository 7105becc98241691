package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.plan.AskOption;
import dev.clockwise.cli.plan.Plan;
import dev.clockwise.cli.plan.Publisher;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** A verb that plans a change, shows the plan, and then publishes a new version. */
abstract class ChangeCommand extends StoreCommand {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = "--over", paramLabel = "VERSION", description = "The version that you have seen and want to replace. Any other is left alone.")
    private @Nullable Long over;

    @Option(names = "--force", description = "Go on even if keys move between nodes that did not change, a move is under way, or the content of the store is corrupt.")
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
        ChangeReport report = versions.problem() != null && over == null ? create(versions, wanted) : replace(versions.source(), wanted);
        try {
            print(report);
        } catch (Fault e) {
            report.notes().forEach(terminal::tell); // the user must learn what has happened before the fault
            throw e;
        }
        return report.version() == null ? Exit.FOUND : Exit.FINE;
    }

    private ChangeReport create(Versions versions, NamedTopology wanted) {
        show(() -> {
            terminal.line(Styled.bold(store.toString()), " has no topology now. It is to get ", Styled.bold(wanted.name()), ":");
            ShowReport.printTopology(wanted.topology(), terminal);
        });
        if (!consents()) {
            return new ChangeReport(null, null, List.of());
        }
        Revision first = versions.create(Revision.of(wanted.revision().version(), wanted.topology()), Publisher.command(spec), force);
        return new ChangeReport(null, first.version(), List.of(Publisher.applied(store, first)));
    }

    private ChangeReport replace(TopologySource source, NamedTopology wanted) {
        Revision present = source.current();
        Publisher publisher = new Publisher(store, source);
        boolean needed = !Publisher.holds(present, wanted.topology());
        if (over == null && isDraft()) {
            publisher.requireNext(present, wanted.revision(), wanted.name());
        } else if (needed && over != null && over != present.version()) {
            throw publisher.conflict(over);
        }
        Publisher.requirePlain(present, force);
        NamedTopology after = new NamedTopology(wanted.name(), present.then(wanted.topology()));
        Plan plan = Plan.of(NamedTopology.byVersion(present), after, ask::oldValues, terminal);
        show(() -> plan.print(terminal));
        if (needed && !accepts(plan)) {
            return new ChangeReport(plan, null, List.of());
        }
        List<String> notes = new ArrayList<>();
        Revision now = publisher.publish(present, wanted.topology(), Publisher.command(spec), notes::add);
        return new ChangeReport(plan, now.version(), notes);
    }

    private boolean accepts(Plan plan) {
        AskOption.tell(plan.oldValues(), false, terminal);
        String warning = plan.warning();
        if (warning != null) {
            terminal.warn(warning);
            if (!force) {
                terminal.warn("not applied because of this warning: add --force to accept it; " + store + " is unchanged");
                return false;
            }
        }
        return consents();
    }

    private void show(Runnable printing) {
        if (!json) {
            terminal.printEvenUnread(printing);
        }
    }
}
