package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The configuration formats that can be imported. Detection tries them in declaration order. */
public enum Format {
    /** The output of the Redis CLUSTER NODES command. */
    REDIS_NODES("the output of Redis CLUSTER NODES"),
    /** The output of Cassandra's {@code nodetool ring}. */
    CASSANDRA_RING("the output of Cassandra's nodetool ring"),
    /** The upstream blocks of nginx. */
    NGINX("nginx upstream blocks, as nginx -T prints them"),
    /** The backends of HAProxy. */
    HAPROXY("HAProxy backends"),
    /** An mcrouter JSON configuration. */
    MCROUTER("an mcrouter JSON configuration"),
    /** The clusters of Envoy. */
    ENVOY("Envoy clusters"),
    /** A twemproxy (nutcracker) YAML configuration. */
    TWEMPROXY("a twemproxy (nutcracker) YAML configuration");

    private final String description;

    Format(String description) {
        this.description = description;
    }

    /** Returns the format with the given name, such as {@code redis-nodes}. */
    public static Optional<Format> named(String name) {
        return Arrays.stream(values())
                .filter(format -> format.toString().equals(name))
                .findFirst();
    }

    /**
     * Detects the format of the content. Returns empty for a Clockwise document or unrecognized text.
     *
     * @param name the name to use in error messages
     * @throws DocumentException if the content is not text, or is a Kubernetes manifest without a configuration
     */
    public static Optional<Format> guess(byte[] content, String name) {
        return ConfigurationReader.detectFormat(ConfigText.of(name, content));
    }

    /** Detects the format of text that has already been extracted from any transcript or manifest. */
    static Optional<Format> detect(ConfigText source) {
        return source.isClockwiseDocument()
                ? Optional.empty()
                : Arrays.stream(values())
                        .filter(format -> format.recognizes(source))
                        .findFirst();
    }

    /** Returns all format names, separated by commas. */
    public static String names() {
        return String.join(", ", Arrays.stream(values()).map(Format::toString).toList());
    }

    /** Returns a short description for help text. */
    public String description() {
        return description;
    }

    boolean recognizes(ConfigText source) {
        return switch (this) {
            case REDIS_NODES -> RedisNodesImporter.recognizes(source);
            case CASSANDRA_RING -> CassandraImporter.recognizes(source);
            case NGINX -> NginxImporter.recognizes(source);
            case HAPROXY -> HaproxyImporter.recognizes(source);
            case MCROUTER -> McrouterImporter.recognizes(source);
            case ENVOY -> EnvoyImporter.recognizes(source);
            case TWEMPROXY -> TwemproxyImporter.recognizes(source);
        };
    }

    List<Pool> read(ConfigText source) {
        return switch (this) {
            case REDIS_NODES -> RedisNodesImporter.read(source);
            case CASSANDRA_RING -> CassandraImporter.read(source);
            case NGINX -> NginxImporter.read(source);
            case HAPROXY -> HaproxyImporter.read(source);
            case MCROUTER -> McrouterImporter.read(source);
            case ENVOY -> EnvoyImporter.read(source);
            case TWEMPROXY -> TwemproxyImporter.read(source);
        };
    }

    /** Returns the format's name, such as {@code redis-nodes}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
