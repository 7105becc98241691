package dev.clockwise.router.node;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the Netty that the application's build has selected. Call this before loading a class that needs Netty 4.2,
 * which would otherwise fail with a linkage error.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class NettyVersion {

    /** One class from each Netty jar that the router uses. A build can select a different version for each jar. */
    private static final List<String> CLASS_OF_EACH_JAR = List.of(
            "io.netty.channel.Channel",
            "io.netty.util.NetUtil",
            "io.netty.buffer.ByteBuf",
            "io.netty.handler.ssl.SslContext",
            "io.netty.resolver.AddressResolver",
            "io.netty.resolver.dns.DnsNameResolver",
            "io.netty.channel.unix.UnixChannel",
            "io.netty.channel.epoll.Epoll");

    /** Identifies Netty 4.2 where the manifests are missing, as in a merged jar. */
    private static final String CLASS_SINCE_4_2 = "io.netty.channel.IoHandler";

    private NettyVersion() {}

    /** Throws an {@link IllegalStateException} that names the version and the remedy if any Netty jar is too old. */
    public static void requireSupported() {
        for (String name : CLASS_OF_EACH_JAR) {
            Class<?> type = find(name);
            String version = type == null ? null : versionOf(type);
            if (version != null && version.matches("4\\.[01]\\..*")) {
                throw unsupported("Netty " + version);
            }
        }
        if (find(CLASS_SINCE_4_2) == null) {
            throw unsupported("Netty 4.1 or older");
        }
    }

    /** Returns the version of the Netty jar that contains a class, or null if the class is in some other jar. */
    private static @Nullable String versionOf(Class<?> type) {
        if (type.getModule().isNamed()) {
            return type.getModule().getDescriptor().rawVersion().orElse(null);
        }
        String title = type.getPackage().getImplementationTitle();
        return title != null && title.startsWith("Netty/") ? type.getPackage().getImplementationVersion() : null;
    }

    private static @Nullable Class<?> find(String name) {
        try {
            return Class.forName(name, false, NettyVersion.class.getClassLoader());
        } catch (ClassNotFoundException | LinkageError e) {
            return null;
        }
    }

    private static IllegalStateException unsupported(String found) {
        return new IllegalStateException("clockwise-router needs Netty 4.2 (found " + found
                + "): depend on clockwise-router-shaded instead, or select one 4.2 version for all Netty jars with"
                + " netty-bom (in Spring Boot, with the netty.version property); nothing was started");
    }
}
