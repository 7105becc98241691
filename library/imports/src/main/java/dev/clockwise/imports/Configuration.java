package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFile;
import dev.clockwise.topology.text.Wording;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of another system, such as twemproxy or nginx.
 *
 * <pre>{@code
 * Pool pool = Configuration.read(Path.of("nutcracker.yml")).pool("sessions");
 * Topology topology = pool.topology();
 * }</pre>
 *
 * @param name what messages call it
 * @param pools all its pools in their order, also those without a topology
 */
public record Configuration(String name, List<Pool> pools) {

    /** Copies the list. */
    public Configuration {
        pools = List.copyOf(pools);
    }

    /**
     * Reads a file, and guesses its format from the content.
     *
     * @throws DocumentException if the file cannot be read, has no known format or is malformed
     */
    public static Configuration read(Path file) {
        String name = file.toString();
        return parse(DocumentFile.read(file), name)
                .orElseThrow(() -> new DocumentException(name, "looks like none of the formats " + Format.names()));
    }

    /**
     * Reads the content of a file, and guesses its format. It is empty for unknown text. The content may be saved as
     * UTF-16 or gzip, stand between prompts, or lie in a Kubernetes manifest.
     *
     * @param name what messages call the content
     * @throws DocumentException at the first line that is malformed, or if the text is known to be no configuration
     */
    public static Optional<Configuration> parse(byte[] content, String name) {
        return ConfigurationReader.read(Source.of(name, content), null).map(pools -> new Configuration(name, pools));
    }

    /**
     * Reads the content of a file in a given format.
     *
     * @param name what messages call the content
     * @throws DocumentException at the first line that is malformed
     */
    public static Configuration parse(byte[] content, String name, Format format) {
        return new Configuration(
                name, ConfigurationReader.read(Source.of(name, content), format).orElseThrow());
    }

    /**
     * The pool with this name.
     *
     * @throws DocumentException if there is none
     */
    public Pool pool(String poolName) {
        List<String> names = pools.stream().map(Pool::name).toList();
        if (!names.contains(poolName)) {
            throw new DocumentException(
                    name,
                    "has no pool " + Wording.quoted(poolName) + ": it has "
                            + (names.isEmpty() ? "none" : Wording.list(names, 20)));
        }
        return pools.get(names.indexOf(poolName));
    }
}
