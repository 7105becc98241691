package dev.clockwise.cli.options;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Topology;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.StandardInput;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.router.internal.cluster.ClusterAddress;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.internal.cluster.ClusterView;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.Stores;
import dev.clockwise.topology.internal.document.DocumentFile;
import dev.clockwise.topology.internal.text.RedactedAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The location of a topology: a file, {@code zk://…}, {@code etcd://…} or {@code cluster://…}. {@code toString()} omits
 * credentials. Immutable.
 */
public final class TopologyLocation {

    /** Placeholder for an option that was not specified. */
    public static final TopologyLocation UNSET = new TopologyLocation("");

    /** Matches a URI that has no credentials, and no query parameters other than those for TLS. */
    private static final Pattern URI_WITHOUT_SECRETS = Pattern.compile("[^@?]*(?:[?&](?:tls|ca|identity)=[^@?&]*)*");

    private final String text;

    /** Standard input if the document is read from it; otherwise null. */
    private final @Nullable StandardInput stdin;

    /** The URI of the Redis Cluster that the document at this location refers to, once {@linkplain #resolve resolved}. */
    private final @Nullable String clusterUri;

    public TopologyLocation(String text) {
        this(text, null);
    }

    /** Creates a location from a command-line argument, in which {@code -} means standard input. */
    public TopologyLocation(String text, @Nullable StandardInput stdin) {
        this(RouterRegistration.withLogin(text), stdin, null);
    }

    private TopologyLocation(String text, @Nullable StandardInput stdin, @Nullable String clusterUri) {
        this.text = text;
        this.clusterUri = clusterUri;
        this.stdin = text.equals(StandardInput.ARGUMENT) ? stdin : null;
    }

    /** Returns this location or, if it is unset, the topology served by a local {@code clockwise up}. */
    public TopologyLocation orLocalDefault(Terminal terminal) {
        return this != UNSET
                ? this
                : RouterRegistration.findTopology(terminal)
                        .orElseThrow(
                                () -> new CliException("no topology: specify the routers' topology with -t, or start a"
                                        + " demo with clockwise up"));
    }

    String displayName() {
        return stdin == null ? toString() : StandardInput.NAME;
    }

    /** Returns the file, or null if the location is a URL. */
    public @Nullable Path file() {
        return text.contains("://") && !Stores.isFile(text) ? null : Path.of(text);
    }

    /** Returns whether the location is a Redis Cluster. */
    public boolean isCluster() {
        return clusterUri != null || ClusterAddress.isClusterUri(text);
    }

    /** Returns the location of the cluster that this location's document refers to, or this location if there is none. The result is displayed like this location. */
    public TopologyLocation resolve(Revision document) {
        return ClusterReference.uriOf(document.topology())
                .map(uri -> new TopologyLocation(text, null, uri))
                .orElse(this);
    }

    /** Returns a list containing the file, or an empty list if the location is a URL. */
    public List<Path> files() {
        Path file = file();
        return file == null ? List.of() : List.of(file);
    }

    /**
     * Returns the full location for opening a store. It may contain a password and must never be printed. Fails for
     * standard input.
     */
    public String withSecrets() {
        if (stdin != null) {
            throw new CliException("a topology on standard input cannot be watched or modified: specify a file or a"
                    + " store; nothing was changed");
        }
        return clusterUri == null ? text : clusterUri;
    }

    /** Reads the document once. Files are read directly, which supports pipes and avoids loading the store clients. */
    public Revision read() {
        return read(new NodeCredentialOptions());
    }

    Revision read(NodeCredentialOptions credentials) {
        if (stdin != null) {
            return TopologyDocument.parseRevision(
                    DocumentFile.read(stdin.claim("a topology"), StandardInput.NAME), StandardInput.NAME);
        }
        Path file = file();
        if (file != null && !isCluster()) {
            try {
                return TopologyDocument.parseRevision(DocumentFile.read(file), file.toString());
            } catch (DocumentException e) {
                throw TopologyOptions.withImportAdvice(e);
            }
        }
        try (TopologySource source =
                isCluster() ? ClusterSource.open(withSecrets(), credentials::applyTo) : TopologySource.open(text)) {
            return isCluster() ? prepareClusterForDisplay(source.current()) : source.current();
        }
    }

    /** Reads the store's history. Standard input and pipes have none. */
    public List<HistoryEntry> readHistory() {
        if (stdin != null || !files().stream().allMatch(Files::isRegularFile)) {
            return List.of();
        }
        try (TopologySource source = TopologySource.open(text)) {
            return source.history();
        }
    }

    /**
     * Prepares a Redis Cluster topology for display. Removes the node addresses, which are just the node ids plus
     * credentials, and assigns uncovered slots to a placeholder node.
     */
    private static Revision prepareClusterForDisplay(Revision revision) {
        Topology topology = revision.topology();
        List<Node> nodes = new ArrayList<>();
        Set<Position> unassigned = IntStream.range(0, ClusterView.SLOTS)
                .mapToObj(Position::of)
                .collect(Collectors.toCollection(TreeSet::new));
        for (Node node : topology.nodes()) {
            nodes.add(node.withAddress(null));
            node.points().forEach(unassigned::remove);
        }
        if (!unassigned.isEmpty()) {
            // Otherwise the placement would spread these slots over nodes that do not serve them.
            nodes.add(Node.of("unassigned").withPoints(List.copyOf(unassigned)));
        }
        return revision.withTopology(Topology.of(topology.rule(), nodes).withEpoch(topology.epoch()));
    }

    /**
     * Returns the location for a suggested command. Unlike {@link #toString()}, this keeps a URI without secrets whole.
     */
    public String toArgument() {
        return file() != null || isRedacted() ? toString() : text;
    }

    /** Returns whether {@link #toArgument()} omits credentials or query parameters. */
    public boolean isRedacted() {
        return file() == null && !URI_WITHOUT_SECRETS.matcher(text).matches();
    }

    /** Removes the credentials and query parameters from a URL argument. */
    public static String withoutSecrets(String argument) {
        int colon = argument.indexOf(":/"); // also match a mistyped URL with a single slash
        int authorityStart = colon + (argument.startsWith("://", colon) ? 3 : 2);
        return colon < 0
                ? argument
                : argument.substring(0, authorityStart) + RedactedAddress.of("@" + argument.substring(authorityStart));
    }

    @Override
    public String toString() {
        Path file = file();
        return file == null ? withoutSecrets(text) : file.toString();
    }
}
