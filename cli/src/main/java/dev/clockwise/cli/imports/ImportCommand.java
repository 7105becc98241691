package dev.clockwise.cli.imports;

import dev.clockwise.Topology;
import dev.clockwise.cli.files.AtomicOutputFile;
import dev.clockwise.cli.files.OutputFiles;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.imports.Configuration;
import dev.clockwise.imports.Format;
import dev.clockwise.imports.Pool;
import dev.clockwise.imports.Remark;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.document.DocumentFile;
import dev.clockwise.topology.internal.text.Formatting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code clockwise import}: converts another system's configuration to a topology document. */
@Command(
        name = "import",
        description = {
            "Convert another system's configuration to a topology.",
            "The topology contains the servers of one pool and the rule by which that system assigns"
                    + " keys to them. Settings that cannot be imported are reported on standard error, with their"
                    + " line numbers."
        },
        footer = {
            "  clockwise import examples/twemproxy.yml --pool sessions --out sessions.yaml",
            "  redis-cli cluster nodes | clockwise import - --out cluster.yaml",
            "",
            "Exits with 1 after a warning, which means that the topology may place keys differently from"
                    + " the running system."
        })
public final class ImportCommand implements Callable<Integer> {

    private final Terminal terminal;

    @Parameters(paramLabel = "FILE", arity = "1", description = "The configuration file (- for standard input).")
    private Path file = Path.of("-");

    @Option(
            names = "--format",
            paramLabel = "NAME",
            description = "Input format, if it cannot be detected: twemproxy, nginx, haproxy, redis-nodes, …")
    private @Nullable String format;

    @Option(names = "--pool", paramLabel = "NAME", description = "The pool to import, if there are several.")
    private @Nullable String poolName;

    @Option(names = "--all", description = "Import every hash-based pool into its own file in the --out directory.")
    private boolean importAll;

    @Option(
            names = "--out",
            paramLabel = "FILE",
            description = "Output file, or output directory with --all (default: standard output).")
    private @Nullable Path outputPath;

    private boolean warned;

    public ImportCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (importAll && poolName != null) {
            throw new CliException("--all and --pool are mutually exclusive");
        }
        if (importAll && outputPath == null) {
            throw new CliException("--all writes one file per pool: specify a directory with --out DIR");
        }
        byte[] content = readInput();
        Configuration configuration = BusyIndicator.run(terminal, "reading the configuration", () -> parse(content));
        List<Pool> pools = configuration.pools();
        if (pools.isEmpty()) {
            throw new CliException(configuration.name() + " does not define any server pool");
        }
        List<Pool> selected = selectPools(configuration, pools);
        Map<Pool, String> documents = new LinkedHashMap<>();
        for (Pool pool : selected) {
            documents.put(
                    pool, BusyIndicator.run(terminal, "building the topology", () -> toDocument(configuration, pool)));
        }
        write(configuration, documents);
        if (poolName == null) {
            reportSkippedPools(configuration, pools);
        }
        selected.forEach(pool -> pool.remarks().forEach(remark -> report(configuration, remark)));
        return warned ? ExitCodes.PROBLEM_FOUND : ExitCodes.OK;
    }

    private byte[] readInput() {
        if (!file.toString().equals("-")) {
            return DocumentFile.read(file);
        }
        try {
            byte[] bytes = terminal.in().readNBytes(TopologyDocument.MAX_BYTES + 1);
            if (bytes.length > TopologyDocument.MAX_BYTES) {
                throw new CliException("standard input exceeds the limit of " + TopologyDocument.MAX_BYTES + " bytes");
            }
            return bytes;
        } catch (IOException e) {
            throw new CliException("standard input could not be read (" + e.getMessage() + ")", e);
        }
    }

    private Configuration parse(byte[] content) {
        String name = file.toString().equals("-") ? "standard input" : file.toString();
        String formatName = format;
        if (formatName != null) {
            return Configuration.parse(
                    content, name, Format.named(formatName).orElseThrow(() -> unknownFormat(formatName)));
        }
        return Configuration.parse(content, name)
                .orElseThrow(() -> new DocumentException(
                        name,
                        "unrecognized configuration format: set --format if the file is one of these: "
                                + Stream.of(Format.values())
                                        .map(Format::description)
                                        .collect(Collectors.joining("; "))));
    }

    private static CliException unknownFormat(String formatName) {
        return new CliException(
                "--format must be one of " + Format.names() + " (was " + Formatting.quoted(formatName) + ")");
    }

    private List<Pool> selectPools(Configuration configuration, List<Pool> pools) {
        if (poolName != null) {
            return List.of(configuration.pool(poolName));
        }
        List<Pool> importable =
                pools.stream().filter(pool -> pool.refusal().isEmpty()).toList();
        if (importable.isEmpty()) {
            return List.of(pools.get(0)); // no pool is importable, so let the import of the first one report why
        }
        if (importable.size() > 1 && !importAll) {
            throw new CliException(configuration.name() + " has " + importable.size() + " pools ("
                    + Formatting.list(
                            importable.stream()
                                    .map(Pool::name)
                                    .map(Formatting::abbreviate)
                                    .toList(),
                            20) + "): select one with --pool NAME, or import all with --all --out DIR");
        }
        return importable;
    }

    private static String toDocument(Configuration configuration, Pool pool) {
        Topology topology = pool.topology();
        try {
            return TopologyDocument.write(topology, DocumentFormat.YAML);
        } catch (IllegalArgumentException e) {
            throw new CliException(configuration.name() + ":" + pool.line() + ": " + e.getMessage(), e);
        }
    }

    private void write(Configuration configuration, Map<Pool, String> documents) {
        if (outputPath == null) {
            documents.values().forEach(terminal.out()::print);
            terminal.out().flush();
            return;
        }
        Map<Path, String> files = new LinkedHashMap<>();
        documents.forEach((pool, document) -> files.put(target(outputPath, pool), document));
        validateTargets(configuration, files, documents.size());
        List<AtomicOutputFile> writers = new ArrayList<>();
        try {
            if (importAll) {
                createDirectory(outputPath);
            }
            files.forEach((target, document) -> {
                AtomicOutputFile writer = new AtomicOutputFile(target, true);
                writers.add(writer);
                writer.write(document);
            });
            writers.forEach(AtomicOutputFile::commit);
        } finally {
            writers.forEach(AtomicOutputFile::close);
        }
        for (Pool pool : documents.keySet()) { // use standard error, because --out may be standard output
            terminal.printErr("wrote the topology of pool " + pool.name() + " to " + target(outputPath, pool));
        }
    }

    private Path target(Path output, Pool pool) {
        return importAll ? output.resolve(fileName(pool)) : output;
    }

    private void validateTargets(Configuration configuration, Map<Path, String> files, int poolCount) {
        long distinct = files.keySet().stream()
                .map(path -> path.toString().toLowerCase(Locale.ROOT))
                .distinct()
                .count();
        if (distinct < poolCount) {
            throw new CliException(configuration.name()
                    + " has pools that would get the same file name: import each with --pool NAME --out"
                    + " FILE; nothing was written");
        }
        for (Path path : files.keySet()) {
            if (OutputFiles.isSameFile(file, path)) {
                throw new CliException("--out would overwrite the input file " + path
                        + ": specify a different file; nothing was written");
            }
        }
    }

    /** Returns the file name for a pool, with unsafe characters replaced by underscores. */
    private static String fileName(Pool pool) {
        String sanitized = pool.name().replaceAll("[^A-Za-z0-9._-]", "_").replaceFirst("^\\.", "_");
        return sanitized.substring(0, Math.min(200, sanitized.length())) + ".yaml";
    }

    private static void createDirectory(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new CliException(
                    "could not create directory " + directory + " (" + DocumentFile.reason(e)
                            + "): nothing was written",
                    e);
        }
    }

    private void reportSkippedPools(Configuration configuration, List<Pool> pools) {
        for (Pool pool : pools) {
            String reason = pool.refusal().orElse(null);
            if (reason != null) {
                report(
                        configuration,
                        new Remark(pool.line(), false, "pool " + pool.name() + " was skipped: " + reason));
            }
        }
    }

    private void report(Configuration configuration, Remark remark) {
        warned |= remark.isWarning();
        String line = configuration.name() + ":" + remark.line() + ": " + remark;
        if (remark.isWarning()) {
            terminal.warn(line);
        } else {
            terminal.printErr(line);
        }
    }
}
