package dev.clockwise.cli.imports;

import dev.clockwise.Topology;
import dev.clockwise.cli.files.FileTarget;
import dev.clockwise.cli.files.OutputFiles;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.imports.Configuration;
import dev.clockwise.imports.Format;
import dev.clockwise.imports.Pool;
import dev.clockwise.imports.Remark;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFile;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.text.Wording;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code clockwise import}: the topology that the configuration of another system describes. */
@Command(
        name = "import",
        description = {
            "Reads a configuration of another system and prints the topology document of a pool in it: its servers,"
                    + " and the"
                    + " rule by which that system gives them keys.",
            "What the document does not say is reported on standard error, line by line: what was left out, and why."
        },
        footer = {
            "  clockwise import examples/twemproxy.yml --pool sessions --out sessions.yaml",
            "  redis-cli cluster nodes | clockwise import - --out cluster.yaml",
            "",
            "The exit code is 1 after a warning: keys may not be found where the running system has them."
        })
public final class ImportCommand implements Callable<Integer> {

    private static final Map<String, String> REMOVED_FORMATS = Map.of(
            "jedis", "write a topology with the dialect jedis3, see clockwise dialects jedis3",
            "libmemcached", "write a topology with a libmemcached dialect, see clockwise dialects",
            "redis-shards", "import what redis-cli cluster nodes prints");

    private final Terminal terminal;

    @Parameters(paramLabel = "FILE", arity = "1", description = "The configuration; - for standard input.")
    private Path file = Path.of("-");

    @Option(
            names = "--format",
            paramLabel = "NAME",
            description = "Its form, where that is not seen by its content: twemproxy, nginx, haproxy, redis-nodes, …")
    private @Nullable String format;

    @Option(names = "--pool", paramLabel = "NAME", description = "The pool, where there are several.")
    private @Nullable String pool;

    @Option(names = "--all", description = "Every pool that places keys by a hash, each in a file of --out.")
    private boolean all;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "The file for the document, or the folder with --all; else it is printed.")
    private @Nullable Path out;

    private boolean warned;

    public ImportCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (all && pool != null) {
            throw new Fault("--all and --pool both say which pools: give one of them");
        }
        if (all && out == null) {
            throw new Fault("--all writes a file for each pool: name their folder with --out DIR");
        }
        byte[] content = content();
        Configuration configuration = Phase.of(terminal, "reading the configuration", () -> parse(content));
        List<Pool> pools = configuration.pools();
        if (pools.isEmpty()) {
            throw new Fault(configuration.name() + " describes no pool of servers: name another file");
        }
        List<Pool> chosen = chosen(configuration, pools);
        Map<Pool, String> documents = new LinkedHashMap<>();
        for (Pool each : chosen) {
            documents.put(each, Phase.of(terminal, "placing the servers", () -> document(configuration, each)));
        }
        write(configuration, documents);
        if (pool == null) {
            reportOthers(configuration, pools);
        }
        chosen.forEach(each -> each.remarks().forEach(remark -> report(configuration, remark)));
        return warned ? Exit.FOUND : Exit.FINE;
    }

    private byte[] content() {
        if (!file.toString().equals("-")) {
            return DocumentFile.read(file);
        }
        try {
            byte[] bytes = terminal.in().readNBytes(TopologyDocument.MAX_BYTES + 1);
            if (bytes.length > TopologyDocument.MAX_BYTES) {
                throw new Fault("standard input must be at most " + TopologyDocument.MAX_BYTES + " bytes (was more)");
            }
            return bytes;
        } catch (IOException e) {
            throw new Fault("standard input could not be read (" + e.getMessage() + ")", e);
        }
    }

    private Configuration parse(byte[] content) {
        String name = file.toString().equals("-") ? "standard input" : file.toString();
        String given = format;
        if (given != null) {
            return Configuration.parse(content, name, Format.named(given).orElseThrow(() -> unknownFormat(given)));
        }
        return Configuration.parse(content, name)
                .orElseThrow(() -> new DocumentException(
                        name,
                        "looks like no configuration that is known: name its form with --format, one of "
                                + Format.names()));
    }

    private static Fault unknownFormat(String given) {
        String replacement = REMOVED_FORMATS.get(given);
        return new Fault(
                replacement == null
                        ? "--format must be one of " + Format.names() + " (was " + Wording.quoted(given) + ")"
                        : "--format " + given + " was removed: " + replacement);
    }

    private List<Pool> chosen(Configuration configuration, List<Pool> pools) {
        if (pool != null) {
            return List.of(configuration.pool(pool));
        }
        List<Pool> placing =
                pools.stream().filter(each -> each.refusal().isEmpty()).toList();
        if (placing.isEmpty()) {
            return List.of(pools.get(0)); // to report why it has no topology
        }
        if (placing.size() > 1 && !all) {
            throw new Fault(configuration.name() + " has " + placing.size() + " pools, "
                    + Wording.list(
                            placing.stream().map(Pool::name).map(Wording::brief).toList(), 20)
                    + ": choose one with --pool NAME, or write each with --all --out DIR");
        }
        return placing;
    }

    private static String document(Configuration configuration, Pool each) {
        Topology topology = each.topology();
        try {
            return TopologyDocument.write(topology, DocumentFormat.YAML);
        } catch (IllegalArgumentException e) {
            throw new Fault(configuration.name() + ":" + each.line() + ": " + e.getMessage(), e);
        }
    }

    private void write(Configuration configuration, Map<Pool, String> documents) {
        if (out == null) {
            documents.values().forEach(terminal.out()::print);
            terminal.out().flush();
            return;
        }
        Map<Path, String> files = new LinkedHashMap<>();
        documents.forEach((each, document) -> files.put(target(out, each), document));
        refuse(configuration, files, documents.size());
        List<FileTarget> targets = new ArrayList<>();
        try {
            if (all) {
                makeFolder(out);
            }
            files.forEach((target, document) -> {
                FileTarget opened = new FileTarget(target, true);
                targets.add(opened);
                opened.write(document);
            });
            targets.forEach(FileTarget::commit);
        } finally {
            targets.forEach(FileTarget::close);
        }
        for (Pool each : documents.keySet()) { // on standard error, because --out may name standard output
            terminal.report("wrote the topology of pool " + each.name() + " to " + target(out, each));
        }
    }

    private Path target(Path named, Pool each) {
        return all ? named.resolve(fileName(each)) : named;
    }

    private void refuse(Configuration configuration, Map<Path, String> files, int pools) {
        long distinct = files.keySet().stream()
                .map(each -> each.toString().toLowerCase(Locale.ROOT))
                .distinct()
                .count();
        if (distinct < pools) {
            throw new Fault(
                    configuration.name() + " has pools whose names are alike but for letters that file names should not"
                            + " have: write each with --pool NAME --out FILE; nothing was written");
        }
        for (Path each : files.keySet()) {
            if (OutputFiles.isSame(file, each)) {
                throw new Fault("--out names " + each + ", which is read: name another file; nothing was written");
            }
        }
    }

    /** The name of the file of a pool: what is no letter, digit, dot or dash becomes an underscore. */
    private static String fileName(Pool each) {
        String plain = each.name().replaceAll("[^A-Za-z0-9._-]", "_").replaceFirst("^\\.", "_");
        return plain.substring(0, Math.min(200, plain.length())) + ".yaml";
    }

    private static void makeFolder(Path folder) {
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw new Fault(
                    "could not make the folder " + folder + " (" + DocumentFile.reason(e) + "): nothing was written",
                    e);
        }
    }

    private void reportOthers(Configuration configuration, List<Pool> pools) {
        for (Pool each : pools) {
            String refusal = each.refusal().orElse(null);
            if (refusal != null) {
                report(
                        configuration,
                        new Remark(each.line(), false, "pool " + each.name() + " was left out: " + refusal));
            }
        }
    }

    private void report(Configuration configuration, Remark remark) {
        warned |= remark.isWarning();
        String line = configuration.name() + ":" + remark.line() + ": " + remark;
        if (remark.isWarning()) {
            terminal.warn(line);
        } else {
            terminal.report(line);
        }
    }
}
