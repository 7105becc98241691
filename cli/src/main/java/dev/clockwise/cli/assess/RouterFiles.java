package dev.clockwise.cli.assess;

import dev.clockwise.Node;
import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.server.document.NodeSettings;
import dev.clockwise.server.front.PasswordHash;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.document.DocumentFile;
import dev.clockwise.topology.internal.secret.Credential;
import dev.clockwise.topology.internal.text.Formatting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The topology and the server document for a router in front of the assessed server. */
final class RouterFiles {

    static final String NODE_ID = "redis-1";

    /** The proposed topology, without its address and shard prefixes. */
    static final Topology BASE = TopologyDocument.parse(
            "clockwise: 1\nplacement: { type: slots, tag: \"{}\" }\nnodes: [{ id: " + NODE_ID + " }]\n",
            "the proposed topology");

    private final Path topologyFile;
    private final Path serverFile;
    private final Node node;
    private final NodeCredentialOptions credentials;
    private final String listen;
    private final String admin;

    /** Checks that the files can be created, so that a mistake does not waste a sample. */
    RouterFiles(Path directory, Node node, NodeCredentialOptions credentials) {
        this.topologyFile = directory.resolve("topology.yaml");
        this.serverFile = directory.resolve("server.yaml");
        this.node = node;
        this.credentials = credentials;
        this.listen = freeAddress(7379, node);
        this.admin = freeAddress(7070, node);
        if (String.valueOf(node.address()).matches("(?is).*(@|password=).*")) {
            throw new CliException(
                    "--out does not save passwords: remove the login from the address, and use --nodes-password-file FILE");
        }
        for (Path file : List.of(topologyFile, serverFile)) {
            if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
                throw new CliException(file + " already exists: choose another --out directory; nothing was written");
            }
        }
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
            throw new CliException(
                    existing + " is not a writable directory: choose another --out directory; nothing was written");
        }
    }

    /** Returns {@link #BASE} with shard prefixes, and with keys that follow their hash tags. */
    static Topology sharding(Collection<ShardPrefix> prefixes) {
        return BASE.withSharding(
                Sharding.of(List.of(), NODE_ID).withPrefixes(prefixes).withFollowTags(true));
    }

    private static String freeAddress(int preferredPort, Node node) {
        return "127.0.0.1:"
                + IntStream.range(preferredPort, preferredPort + 100)
                        .filter(port -> port != NodeAddress.of(node).port() && isFree(port))
                        .findFirst()
                        .orElse(preferredPort);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException e) {
            return false;
        }
    }

    void create(AssessReport report) {
        Topology topology = Topology.of(BASE.rule(), node)
                .withDatabases(report.databases())
                .withSharding(report.topology().sharding().orElse(null));
        try {
            Files.createDirectories(
                    Objects.requireNonNull(topologyFile.toAbsolutePath().getParent()));
            Files.writeString(
                    topologyFile, TopologyDocument.write(topology, DocumentFormat.YAML), StandardOpenOption.CREATE_NEW);
            Files.writeString(serverFile, serverDocument(report), StandardOpenOption.CREATE_NEW);
        } catch (IOException e) {
            throw new CliException(
                    "could not write " + topologyFile + " and " + serverFile + " (" + DocumentFile.reason(e)
                            + "): choose another --out directory",
                    e);
        }
    }

    private String serverDocument(AssessReport report) throws IOException {
        NodeSettings nodes = credentials.settings();
        String tls = field("ca", nodes.ca()) + field("certificate", nodes.certificate()) + field("key", nodes.key());
        String login = field("user", nodes.user())
                + field("passwordFile", nodes.passwordFile())
                + field("sentinelUser", nodes.sentinelUser())
                + field("sentinelPasswordFile", nodes.sentinelPasswordFile());
        String listener = "listen: " + listen + "\ntopology: topology.yaml\n" + users(nodes)
                + (report.splitsTransactions() ? "transactions: split\n" : "")
                + section("nodes", login + section("tls", tls));
        return "clockwise: 1\nadmin:\n  address: " + admin + "\nclusters:\n  - name: redis\n" + listener.indent(4);
    }

    /** Makes clients log in as they do at the server, so that the router does not open it to other local users. */
    private static String users(NodeSettings nodes) throws IOException {
        if (nodes.passwordFile() == null) {
            return "";
        }
        char[] password =
                Credential.password(nodes.passwordFile()).candidates().get(0).toCharArray();
        String user = field("name", Objects.requireNonNullElse(nodes.user(), "default"))
                + field("password", PasswordHash.of(password).text());
        return section("users", "- " + user.indent(2).stripLeading());
    }

    private static String field(String name, @Nullable Object value) {
        Object shown = value instanceof Path file ? file.toAbsolutePath() : value;
        return shown == null ? "" : name + ": '" + shown.toString().replace("'", "''") + "'\n";
    }

    private static String section(String name, String fields) {
        return fields.isEmpty() ? "" : name + ":\n" + fields.indent(2);
    }

    private String upCommand() {
        return "clockwise up -c " + Formatting.shellQuote(serverFile.toString());
    }

    private String moveCommand() {
        String scheme = NodeAddress.of(node).tls() ? "rediss" : "redis";
        return "clockwise move -t " + Formatting.shellQuote(topologyFile.toString()) + credentials.toArguments()
                + " --add redis-2 --address redis-2=" + scheme + "://HOST2:6379 --add redis-3 --address redis-3="
                + scheme + "://HOST3:6379";
    }

    void print(Terminal terminal) {
        terminal.println();
        terminal.println("Wrote " + topologyFile + " and " + serverFile + ". Start a router:");
        terminal.println("  " + upCommand());
        terminal.println("Point every client at " + listen
                + (credentials.settings().passwordFile() == null
                        ? ", without a password or TLS"
                        : ", with the same login but without TLS")
                + ". Run through it until every rare job has run,");
        terminal.println("and read the rehearsal in clockwise status. Then add two empty servers, HOST2 and HOST3:");
        terminal.println("  " + moveCommand());
    }

    private record FilesJson(String topology, String server, String listen, String admin, List<String> next) {}

    Record toJson() {
        return new FilesJson(
                topologyFile.toString(), serverFile.toString(), listen, admin, List.of(upCommand(), moveCommand()));
    }
}
