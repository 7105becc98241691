package dev.clockwise.cli.options;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.StandardInput;
import dev.clockwise.router.cluster.ClusterAddress;
import dev.clockwise.router.cluster.ClusterSource;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFile;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.json.PublicAddress;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where a topology is kept: a file, {@code zk://…}, {@code etcd://…} or {@code cluster://…}. It prints without secrets. Immutable. */
public final class TopologyName {

    /** The value of a required option before it is parsed. */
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
            return isCluster() ? withoutAddresses(source.current()) : source.current();
        }
    }

    /** The id of a cluster's node says where it is. Its address only adds the login, which no report or file may have. */
    private static Revision withoutAddresses(Revision revision) {
        Topology read = revision.topology();
        List<Node> nodes =
                read.nodes().stream().map(node -> node.withAddress(null)).toList();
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
