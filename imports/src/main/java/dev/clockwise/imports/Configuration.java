package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFile;
import dev.clockwise.topology.text.Wording;
import java.nio.file.Path;
import java.util.List;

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
        byte[] content = DocumentFile.read(file);
        String name = file.toString();
        Format format = Format.guess(content, name)
                .orElseThrow(() -> new DocumentException(name, "looks like none of the formats " + Format.names()));
        return parse(content, name, format);
    }

    /**
     * Reads UTF-8 in a given format.
     *
     * @param name what messages call the content
     * @throws DocumentException at the first line that is malformed
     */
    public static Configuration parse(byte[] content, String name, Format format) {
        return new Configuration(name, format.read(Source.of(name, content)));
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
