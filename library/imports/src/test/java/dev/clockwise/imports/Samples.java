package dev.clockwise.imports;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The sample configurations in the test resources. Each is stored next to its expected import result. */
final class Samples {

    /** The file names of all samples. */
    static final List<String> ALL = List.of(
            "twemproxy.yml",
            "nginx.conf",
            "nginx-edges.conf",
            "haproxy.cfg",
            "haproxy-words.cfg",
            "cluster-nodes.txt",
            "cluster-nodes-moving.txt",
            "nodetool-ring.txt",
            "nodetool-ring-random.txt",
            "envoy.yaml",
            "envoy-words.yaml",
            "mcrouter.json",
            "mcrouter-words.json");

    private Samples() {}

    static ConfigText source(String name) {
        return ConfigText.of(name, bytes(name));
    }

    static ConfigText ofText(String text) {
        return ConfigText.of("t", text.getBytes(StandardCharsets.UTF_8));
    }

    static Format format(ConfigText source) {
        return Format.guess(source.text().getBytes(StandardCharsets.UTF_8), source.name())
                .orElseThrow();
    }

    /** Parses the content as if it came from a user's file named "t". */
    static Configuration read(byte[] content) {
        return Configuration.parse(content, "t").orElseThrow();
    }

    static Configuration read(String text) {
        return read(text.getBytes(StandardCharsets.UTF_8));
    }

    static Pool pool(String text) {
        return read(text).pools().get(0);
    }

    static List<String> warnings(Pool pool) {
        return pool.remarks().stream()
                .filter(Remark::isWarning)
                .map(Remark::text)
                .toList();
    }

    static byte[] bytes(String name) {
        try (InputStream in = Samples.class.getResourceAsStream("/imports/" + name)) {
            if (in == null) {
                throw new IllegalArgumentException("no configuration " + name + " is among the test resources");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String text(String name) {
        return new String(bytes(name), StandardCharsets.UTF_8);
    }

    /** Formats the imported pools as text, with their remarks and counts. */
    static String listing(List<Pool> pools) {
        StringBuilder listing = new StringBuilder();
        for (Pool pool : pools) {
            listing.append("pool ")
                    .append(pool.name())
                    .append(", line ")
                    .append(pool.line())
                    .append('\n');
            listing.append(pool.toString().indent(2));
            pool.remarks()
                    .forEach(remark -> listing.append("  ")
                            .append(remark.line())
                            .append(' ')
                            .append(remark)
                            .append('\n'));
        }
        return listing.toString();
    }
}
