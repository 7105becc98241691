package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Extracts a configuration from a terminal transcript or manifest, if necessary, and passes it to the matching
 * importer.
 */
final class ConfigurationReader {

    private ConfigurationReader() {}

    /**
     * Returns the pools in a file, or empty if no format is given and none is detected.
     *
     * @throws DocumentException if the file is malformed, empty or a Clockwise document
     */
    static Optional<List<Pool>> read(ConfigText file, @Nullable Format explicitFormat) {
        Transcript transcript = Transcript.of(file);
        ConfigText source = transcript.source();
        List<Manifest.Entry> entries = Manifest.entries(source);
        Optional<List<Pool>> pools = entries.isEmpty()
                ? readUnwrapped(source, explicitFormat)
                : Optional.of(readManifest(source, entries, explicitFormat));
        pools.ifPresent(
                poolList -> poolList.forEach(pool -> transcript.skipped().forEach(pool::skipLine)));
        return pools;
    }

    /** Detects the format of a file or, for a manifest, of its first configuration. */
    static Optional<Format> detectFormat(ConfigText file) {
        ConfigText source = Transcript.of(file).source();
        List<Manifest.Entry> entries = Manifest.entries(source);
        return Format.detect(entries.isEmpty() ? source : entries.get(0).text());
    }

    private static Optional<List<Pool>> readUnwrapped(ConfigText source, @Nullable Format explicitFormat) {
        if (source.text().isBlank()) {
            throw new DocumentException(
                    source.name(),
                    "has no text, apart from any prompts and messages: check the command that produced it");
        }
        if (source.isClockwiseDocument()) {
            throw new DocumentException(
                    source.name(), "is already a topology document: use it with -t, without import");
        }
        return Optional.ofNullable(explicitFormat)
                .or(() -> Format.detect(source))
                .map(format -> importPools(source, format));
    }

    private static List<Pool> importPools(ConfigText source, Format format) {
        List<Pool> pools = format.read(source);
        pools.forEach(pool -> ServerNameCheck.check(pool, source));
        return pools;
    }

    private static List<Pool> readManifest(
            ConfigText source, List<Manifest.Entry> entries, @Nullable Format explicitFormat) {
        List<Manifest.Entry> chosen = entries.stream()
                .filter(entry -> explicitFormat == null || explicitFormat.recognizes(entry.text()))
                .toList();
        if (chosen.isEmpty()) {
            throw new DocumentException(
                    source.name(),
                    "contains no " + explicitFormat + " configuration (it contains "
                            + Formatting.list(
                                    entries.stream()
                                            .map(entry -> Formatting.abbreviate(entry.name()))
                                            .toList(),
                                    8)
                            + "): specify another format, or omit the format");
        }
        Map<Pool, Manifest.Entry> pools = new LinkedHashMap<>();
        for (Manifest.Entry entry : chosen) {
            importEntry(entry, explicitFormat, chosen.size() == 1).forEach(pool -> pools.put(pool, entry));
        }
        Map<String, Long> nameCounts =
                pools.keySet().stream().collect(Collectors.groupingBy(Pool::name, Collectors.counting()));
        Set<String> names = new HashSet<>();
        pools.forEach((pool, entry) -> {
            if (nameCounts.getOrDefault(pool.name(), 0L) > 1) {
                pool.rename(entry.name() + "/" + pool.name());
            }
            if (!names.add(pool.name())) {
                throw entry.location()
                        .error("entry " + Formatting.quoted(entry.name())
                                + " was given twice: import the ConfigMaps of one namespace");
            }
        });
        return List.copyOf(pools.keySet());
    }

    /**
     * Imports one manifest entry. Unless it is the only entry, a failure becomes a pool without a topology so that the
     * others can still be imported.
     */
    private static List<Pool> importEntry(Manifest.Entry entry, @Nullable Format explicitFormat, boolean isOnlyEntry) {
        try {
            List<Pool> pools =
                    readUnwrapped(entry.positionedText().get(), explicitFormat).orElseThrow();
            String origin = "read from the entry " + Formatting.quoted(entry.name())
                    + (entry.keepsLineNumbers() ? "" : "; line numbers count from the start of its text");
            for (Pool pool : pools) {
                pool.note(pool.location(), origin);
                entry.related()
                        .ifPresent(other -> pool.warn(
                                pool.location(),
                                "the entry " + Formatting.quoted(other)
                                        + " was ignored: if it belongs to this configuration, combine both"
                                        + " entries in one file"));
            }
            return pools;
        } catch (DocumentException e) {
            if (isOnlyEntry) {
                throw e;
            }
            Pool failedPool = new Pool(entry.name(), entry.location());
            failedPool.markUnsupported(entry.location(), String.valueOf(e.getMessage()));
            return List.of(failedPool);
        }
    }
}
