package dev.clockwise.cli.adopt;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.files.OutputFiles;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.dialect.Adoption;
import dev.clockwise.difference.Difference;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.text.Wording;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code clockwise adopt}: the same owners by a map that the document keeps. */
@Command(
        name = "adopt",
        description = {
            "Writes the map of another system's rule into a topology, so that you can leave the rule and no key moves.",
            "A ring becomes a ring of given points. A table becomes a slot table. Numbered buckets become jump. The"
                    + " owners are compared before anything is written: exactly for rings and tables, and by 100,000"
                    + " keys for jump. The input is not changed."
        },
        footer = {
            "  clockwise adopt examples/sessions.yaml --out adopted.yaml",
            "  clockwise plan -t adopted.yaml --add session-4 --save next.yaml",
            "",
            "docs/leaving.md explains each step out of a system."
        })
public final class AdoptCommand implements Callable<Integer> {

    /** How many keys are compared where the two sides do not share their hash. */
    private static final int KEYS = 100_000;

    private final Terminal terminal;

    @Parameters(paramLabel = "FILE", description = "The topology document.")
    private TopologyName document = TopologyName.UNSET;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Where to write it (JSON if FILE ends in .json; default: standard output, in YAML).")
    private @Nullable Path out;

    public AdoptCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        NamedTopology named = NamedTopology.read(document);
        Topology adopted = Phase.of(terminal, "adopting", () -> Adoption.of(named.topology()));
        String proof = "every key keeps its node (" + prove(named.topology(), adopted) + ")";
        Revision next = named.revision().then(adopted).withTopology(adopted);
        if (!next.replicationFits()) {
            throw new Fault(
                    named.name() + " is replicated, so only a move may change its placement: adopt a copy without the"
                            + " replication section, and give the result to clockwise move; nothing was written");
        }
        if (out == null) {
            terminal.out().print(TopologyDocument.write(next, DocumentFormat.YAML));
            terminal.report(proof);
            return Exit.FINE;
        }
        OutputFiles.writeTopology(document.files(), "--out", out, next);
        terminal.line(proof);
        terminal.line("written to " + out + ": " + describe(adopted));
        return Exit.FINE;
    }

    /** Proves that no key moves. Returns the method of the proof. */
    private String prove(Topology before, Topology after) {
        Placement left = TopologyOptions.place(terminal, before);
        Placement right = TopologyOptions.place(terminal, after);
        Optional<Boolean> exact = Difference.isExact(left, right)
                ? Optional.of(Difference.between(left, right).share().isZero())
                : Adoption.haveSameOwners(left, right);
        boolean same = exact.orElseGet(() -> IntStream.range(0, KEYS)
                .mapToObj(i -> "user:" + i)
                .allMatch(key -> left.owner(key).id().equals(right.owner(key).id())));
        if (!same) {
            throw new IllegalStateException("what was adopted from " + before + " has other owners");
        }
        return exact.isPresent() ? "exact" : Wording.plural(KEYS, "key") + " counted";
    }

    private static String describe(Topology adopted) {
        long points =
                adopted.nodes().stream().mapToLong(node -> node.points().size()).sum();
        String field = TopologyDocument.pointField(adopted.rule()).orElse("points");
        return adopted.rule().type() + (points == 0 ? "" : " of " + Wording.count(points) + " " + field) + ", epoch "
                + adopted.epoch();
    }
}
