package dev.clockwise.cli.options;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Topology;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.StandardInput;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.router.cluster.ClusterAddress;
import dev.clockwise.router.cluster.ClusterSource;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFile;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.json.PublicAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Where a topology is kept: a file, {@code zk://…}, {@code etcd://…} or {@code cluster://…}. It prints without secrets. Immutable. */
public final class TopologyName {

    /** The value of an option that was left out. */
    public static final TopologyName UNSET = new TopologyName("");

    private final String text;

    /** Null unless the document comes from there. */
    private final @Nullable StandardInput input;

    public TopologyName(String text) {
        this(text, null);
    }

    /** The name in an argument, where {@code -} stands for standard input. */
    public TopologyName(String text, @Nullable StandardInput input) {
        this.text = text;
        this.input = text.equals(StandardInput.ARGUMENT) ? input : null;
    }

    /** Returns this name or, if it was left out, the topology that a local {@code up} serves. */
    public TopologyName orLocal(Terminal terminal) {
        return this != UNSET
                ? this
                : LocalUp.findTopology(terminal)
                        .orElseThrow(
                                () -> new Fault(
                                        "no topology: name the one that the routers follow with -t, or start clockwise up for a demo"));
    }

    /** What reports call the topology. */
    String shown() {
        return input == null ? toString() : StandardInput.NAME;
    }

    /** The file; null if this names a store on servers. */
    public @Nullable Path file() {
        return text.contains("://") && !Stores.isFile(text) ? null : Path.of(text);
    }

    /** Whether it names a Redis Cluster. */
    public boolean isCluster() {
        return ClusterAddress.isName(text);
    }

    /** The file, or nothing. */
    public List<Path> files() {
        Path file = file();
        return file == null ? List.of() : List.of(file);
    }

    /** The name as it was given. It may hold a password, so never print it. Standard input names no store. */
    public String withSecrets() {
        if (input != null) {
            throw new Fault(
                    "standard input cannot be followed or changed: name a file or a store; nothing was changed");
        }
        return text;
    }

    /** Reads the document once. A file may be a pipe, and loads no class of a store. */
    public Revision read() {
        if (input != null) {
            return TopologyDocument.parseRevision(
                    DocumentFile.read(input.take("a topology"), StandardInput.NAME), StandardInput.NAME);
        }
        Path file = file();
        if (file != null) {
            try {
                return TopologyDocument.parseRevision(DocumentFile.read(file), file.toString());
            } catch (DocumentException e) {
                throw TopologyOptions.withImportAdvice(e);
            }
        }
        try (TopologySource source = isCluster() ? ClusterSource.open(text) : TopologySource.open(text)) {
            return isCluster() ? forReports(source.current()) : source.current();
        }
    }

    /** The id of a cluster's node says where it is. Its address only adds the login, which no report or file may have. */
    private static Revision forReports(Revision revision) {
        Topology read = revision.topology();
        List<Node> nodes = new ArrayList<>();
        Set<Position> unassigned = IntStream.range(0, ClusterView.SLOTS)
                .mapToObj(Position::of)
                .collect(Collectors.toCollection(TreeSet::new));
        for (Node node : read.nodes()) {
            nodes.add(node.withAddress(null));
            node.points().forEach(unassigned::remove);
        }
        if (!unassigned.isEmpty()) {
            // Otherwise the placement would spread these slots over nodes that do not serve them.
            nodes.add(Node.of("unassigned").withPoints(List.copyOf(unassigned)));
        }
        return revision.withTopology(Topology.of(read.rule(), nodes).withEpoch(read.epoch()));
    }

    /** An argument without the login and the options of the address in it. */
    public static String withoutSecrets(String argument) {
        int colon = argument.indexOf(":/"); // a mistyped name has secrets too
        int rest = colon + (argument.startsWith("://", colon) ? 3 : 2);
        return colon < 0 ? argument : argument.substring(0, rest) + PublicAddress.of("@" + argument.substring(rest));
    }

    @Override
    public String toString() {
        Path file = file();
        return file == null ? withoutSecrets(text) : file.toString();
    }
}
