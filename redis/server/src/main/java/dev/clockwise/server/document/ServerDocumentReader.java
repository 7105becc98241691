package dev.clockwise.server.document;

import dev.clockwise.router.internal.spool.SpoolOptions;
import dev.clockwise.topology.internal.document.Value.Mapping;
import dev.clockwise.topology.internal.text.HostAndPort;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses and validates the top level of a {@link ServerDocument}. */
final class ServerDocumentReader {

    static final List<String> FIELDS = List.of("clockwise", "admin", "threads", "drain", "spool", "clusters");
    static final List<String> ADMIN_FIELDS = List.of("address", "token", "tls");
    static final List<String> SPOOL_FIELDS = List.of("directory", "size");

    private static final String DEFAULT_ADMIN_ADDRESS = "127.0.0.1:7070";
    private static final int MAX_DEFAULT_THREADS = 8;
    private static final int MAX_CLUSTERS = 100;
    private static final long MIN_SPOOL_BYTES = 64 << 10;
    private static final long MAX_SPOOL_BYTES = 256L << 30;

    private ServerDocumentReader() {}

    static ServerDocument read(Mapping fields, Path directory) {
        Section server = Section.of(fields, ServerDocument.KIND, directory, FIELDS);
        int defaultThreads = Math.min(MAX_DEFAULT_THREADS, Runtime.getRuntime().availableProcessors());
        AdminSettings admin = readAdmin(server);
        return new ServerDocument(
                admin,
                server.positiveInt("threads", defaultThreads, 256),
                server.duration("drain", Duration.ofSeconds(5), Duration.ZERO, Duration.ofHours(1)),
                readSpool(server),
                readClusters(server, admin));
    }

    private static @Nullable SpoolOptions readSpool(Section server) {
        if (server.hasValue("spool", "off")) {
            return null;
        }
        if (server.hasValue("spool", "on")) {
            return SpoolOptions.of(StateDirectory.path());
        }
        Section spool = server.subsection("spool", SPOOL_FIELDS);
        if (spool.has("directory") && spool.text("directory").startsWith("~")) {
            throw spool.error(
                    "directory", "spool.directory must not start with ~, which is not expanded: write the full path");
        }
        SpoolOptions options =
                SpoolOptions.of(spool.has("directory") ? spool.file("directory") : StateDirectory.path());
        return spool.has("size")
                ? options.withMaxBytes(spool.sizeInBytes("size", 0, MIN_SPOOL_BYTES, MAX_SPOOL_BYTES))
                : options;
    }

    private static @Nullable AdminSettings readAdmin(Section server) {
        if (server.hasValue("admin", "off")) {
            return null;
        }
        Section admin = server.subsection("admin", ADMIN_FIELDS);
        InetSocketAddress address = admin.address("address", DEFAULT_ADMIN_ADDRESS);
        List<String> tokens = admin.has("token") ? admin.secrets("token", "admin.token") : List.of();
        if (tokens.stream().anyMatch(token -> token.length() < 16)) {
            throw admin.error(
                    "token",
                    "admin.token must have at least 16 characters (value not shown): generate one with"
                            + " openssl rand -base64 24");
        }
        if (tokens.stream().anyMatch(token -> !token.matches("[!-~]*"))) {
            throw admin.error(
                    "token",
                    "admin.token must be visible ASCII without whitespace (value not shown): generate"
                            + " one with openssl rand -base64 24");
        }
        PemFiles tls = admin.pemFiles("tls");
        if (!address.getAddress().isLoopbackAddress() && (tokens.isEmpty() || tls == null)) {
            throw admin.error(
                    "address",
                    "the non-loopback admin.address " + formatAddress(address)
                            + " requires both admin.token and admin.tls: add admin."
                            + (tokens.isEmpty() ? "token" : "tls") + ", or listen on 127.0.0.1");
        }
        return new AdminSettings(address, tokens, tls);
    }

    private static List<ClusterSettings> readClusters(Section server, @Nullable AdminSettings admin) {
        server.fields().require(ServerDocument.KIND, "clusters");
        List<Mapping> mappings = server.list("clusters", value -> value.mapping("a cluster"));
        if (mappings.isEmpty() || mappings.size() > MAX_CLUSTERS) {
            throw server.error(
                    "clusters", "clusters must have 1 to " + MAX_CLUSTERS + " entries (was " + mappings.size() + ")");
        }
        List<ClusterSettings> clusters = new ArrayList<>();
        for (Mapping mapping : mappings) {
            Section section = Section.of(mapping, "a cluster", server.directory(), ClusterSettingsReader.FIELDS);
            ClusterSettings cluster = ClusterSettingsReader.read(section);
            if (admin != null && overlap(admin.address(), cluster.listenAddress())) {
                throw section.error(
                        "listen",
                        "the listen address " + formatAddress(cluster.listenAddress()) + " of cluster " + cluster.name()
                                + " conflicts with the admin address " + formatAddress(admin.address())
                                + ": change one of the ports, or set admin: off");
            }
            for (int i = 0; i < clusters.size(); i++) {
                requireNoConflict(clusters.get(i), mappings.get(i), cluster, section);
            }
            clusters.add(cluster);
        }
        return List.copyOf(clusters);
    }

    private static void requireNoConflict(
            ClusterSettings first, Mapping firstFields, ClusterSettings second, Section secondSection) {
        if (first.name().equals(second.name())) {
            throw secondSection.error(
                    "name",
                    "duplicate cluster name " + first.name() + " (first defined on line "
                            + firstFields.placeOf("name").line() + "): rename or remove one");
        }
        if (overlap(first.listenAddress(), second.listenAddress())) {
            throw secondSection.error(
                    "listen",
                    "the listen address " + formatAddress(second.listenAddress()) + " of cluster " + second.name()
                            + " conflicts with " + formatAddress(first.listenAddress()) + " of cluster " + first.name()
                            + " on line " + firstFields.placeOf("listen").line() + ": change one of the ports");
        }
    }

    private static boolean overlap(InetSocketAddress first, InetSocketAddress second) {
        boolean samePort = first.getPort() == second.getPort() && first.getPort() != 0;
        return samePort
                && (first.getAddress().equals(second.getAddress())
                        || first.getAddress().isAnyLocalAddress()
                        || second.getAddress().isAnyLocalAddress());
    }

    /** Formats an address as host:port. */
    static String formatAddress(InetSocketAddress address) {
        return HostAndPort.of(address).toString();
    }
}
