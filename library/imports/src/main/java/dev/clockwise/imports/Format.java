package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The kinds of configuration that can be read. A text has the first format that recognizes it. */
public enum Format {
    /** What CLUSTER NODES of Redis prints. */
    REDIS_NODES("what CLUSTER NODES of Redis prints"),
    /** What nodetool ring of Cassandra prints. */
    CASSANDRA_RING("what nodetool ring of Cassandra prints"),
    /** The upstream blocks of nginx. */
    NGINX("the upstream blocks of nginx"),
    /** The backends of HAProxy. */
    HAPROXY("the backends of HAProxy"),
    /** The JSON of mcrouter. */
    MCROUTER("the JSON of mcrouter"),
    /** The clusters of Envoy. */
    ENVOY("the clusters of Envoy"),
    /** The YAML of twemproxy (nutcracker). */
    TWEMPROXY("the YAML of twemproxy (nutcracker)");

    private final String description;

    Format(String description) {
        this.description = description;
    }

    /** The format with this name, such as {@code redis-nodes}. */
    public static Optional<Format> named(String name) {
        return Arrays.stream(values())
                .filter(format -> format.toString().equals(name))
                .findFirst();
    }

    /**
     * Guesses the format from the content. It is empty for a document of Clockwise, and for unknown text.
     *
     * @param name what messages call the content
     * @throws DocumentException if the content is not text, or is a Kubernetes manifest without a configuration
     */
    public static Optional<Format> guess(byte[] content, String name) {
        return ConfigurationReader.guess(Source.of(name, content));
    }

    /** The format of a text that is not wrapped. */
    static Optional<Format> of(Source source) {
        return source.isOwnDocument()
                ? Optional.empty()
                : Arrays.stream(values())
                        .filter(format -> format.recognizes(source))
                        .findFirst();
    }

    /** All names, for messages. */
    public static String names() {
        return String.join(", ", Arrays.stream(values()).map(Format::toString).toList());
    }

    /** What it reads, in a few words. */
    public String description() {
        return description;
    }

    boolean recognizes(Source source) {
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

    List<Pool> read(Source source) {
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

    /** Its name, such as {@code redis-nodes}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
