package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.internal.document.DocumentFile;
import dev.clockwise.topology.internal.text.Formatting;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * An imported configuration of another system, such as twemproxy or nginx.
 *
 * <pre>{@code
 * Pool pool = Configuration.read(Path.of("nutcracker.yml")).pool("sessions");
 * Topology topology = pool.topology();
 * }</pre>
 *
 * @param name the name to use in error messages
 * @param pools all server pools in file order, including those that cannot be converted to a topology
 */
public record Configuration(String name, List<Pool> pools) {

    /** Makes an immutable copy of the pool list. */
    public Configuration {
        pools = List.copyOf(pools);
    }

    /**
     * Reads a file, detecting its format from the content.
     *
     * @throws DocumentException if the file is unreadable, malformed or in an unknown format
     */
    public static Configuration read(Path file) {
        String name = file.toString();
        return parse(DocumentFile.read(file), name)
                .orElseThrow(() -> new DocumentException(name, "does not match any of the formats " + Format.names()));
    }

    /**
     * Parses a configuration, detecting its format, or returns empty if the format is unknown. The content may be
     * UTF-16 with a byte order mark, gzip-compressed, surrounded by shell prompts, or embedded in a Kubernetes manifest.
     *
     * @param name the name to use in error messages
     * @throws DocumentException if the content is malformed, empty or a Clockwise document
     */
    public static Optional<Configuration> parse(byte[] content, String name) {
        return ConfigurationReader.read(ConfigText.of(name, content), null)
                .map(pools -> new Configuration(name, pools));
    }

    /**
     * Parses a configuration in the given format.
     *
     * @param name the name to use in error messages
     * @throws DocumentException if the content is malformed
     */
    public static Configuration parse(byte[] content, String name, Format format) {
        return new Configuration(
                name,
                ConfigurationReader.read(ConfigText.of(name, content), format).orElseThrow());
    }

    /**
     * Returns the pool with the given name.
     *
     * @throws DocumentException if there is none
     */
    public Pool pool(String poolName) {
        List<String> names = pools.stream().map(Pool::name).toList();
        if (!names.contains(poolName)) {
            throw new DocumentException(
                    name,
                    "has no pool " + Formatting.quoted(poolName) + " (available pools: "
                            + (names.isEmpty() ? "none" : Formatting.list(names, 20)) + ")");
        }
        return pools.get(names.indexOf(poolName));
    }
}
