package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.text.Wording;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Takes a configuration out of what it is wrapped in, and hands it to its importer. */
final class ConfigurationReader {

    private ConfigurationReader() {}

    /**
     * The pools of a file; empty if no format is given and none is recognized.
     *
     * @throws DocumentException if the file is malformed, or is known to be something else
     */
    static Optional<List<Pool>> read(Source file, @Nullable Format given) {
        Transcript transcript = Transcript.of(file);
        Source source = transcript.source();
        NearMiss.refuseDescription(source);
        try {
            List<Manifest.Entry> entries = Manifest.entries(source);
            Optional<List<Pool>> pools =
                    entries.isEmpty() ? plain(source, given) : Optional.of(wrapped(source, entries, given));
            pools.ifPresent(all -> all.forEach(pool -> transcript.skipped().forEach(pool::skip)));
            return pools;
        } catch (DocumentException e) {
            throw NearMiss.blameTemplate(source, e);
        }
    }

    /** The format of a file, or of the first configuration in it. */
    static Optional<Format> guess(Source file) {
        Source source = Transcript.of(file).source();
        List<Manifest.Entry> entries = Manifest.entries(source);
        return Format.of(entries.isEmpty() ? source : entries.get(0).text());
    }

    private static Optional<List<Pool>> plain(Source source, @Nullable Format given) {
        Optional<Format> seen = Format.of(source);
        if (seen.isEmpty()) {
            NearMiss.refuse(source);
        }
        return Optional.ofNullable(given).or(() -> seen).map(format -> pools(source, format));
    }

    private static List<Pool> pools(Source source, Format format) {
        List<Pool> pools = format.read(source);
        pools.forEach(pool -> ServerNames.check(pool, source));
        return pools;
    }

    private static List<Pool> wrapped(Source source, List<Manifest.Entry> entries, @Nullable Format given) {
        List<Manifest.Entry> chosen = entries.stream()
                .filter(entry -> given == null || given.recognizes(entry.text()))
                .toList();
        if (chosen.isEmpty()) {
            throw new DocumentException(
                    source.name(),
                    "holds no configuration of " + given + " (it holds "
                            + Wording.list(
                                    entries.stream()
                                            .map(entry -> Wording.brief(entry.name()))
                                            .toList(),
                                    8)
                            + "): name another format, or none");
        }
        Map<Pool, Manifest.Entry> pools = new LinkedHashMap<>();
        for (Manifest.Entry entry : chosen) {
            pools(source, entry, given, chosen.size() == 1).forEach(pool -> pools.put(pool, entry));
        }
        Map<String, Long> uses =
                pools.keySet().stream().collect(Collectors.groupingBy(Pool::name, Collectors.counting()));
        Set<String> names = new HashSet<>();
        pools.forEach((pool, entry) -> {
            if (uses.getOrDefault(pool.name(), 0L) > 1) {
                pool.rename(entry.name() + "/" + pool.name());
            }
            if (!names.add(pool.name())) {
                throw entry.place()
                        .error("entry " + Wording.quoted(entry.name())
                                + " was given twice: import the ConfigMaps of one namespace");
            }
        });
        return List.copyOf(pools.keySet());
    }

    /** An entry that cannot be read does not stop the others. It stands as a pool without a topology. */
    private static List<Pool> pools(Source source, Manifest.Entry entry, @Nullable Format given, boolean alone) {
        try {
            List<Pool> pools = plain(entry.placed().get(), given).orElseThrow();
            String origin = "read from the entry " + Wording.quoted(entry.name())
                    + (entry.inPlace() ? "" : "; line numbers count from the start of its text");
            for (Pool pool : pools) {
                pool.note(pool.place(), origin);
                entry.related()
                        .ifPresent(
                                other -> pool.warn(
                                        pool.place(),
                                        "the entry " + Wording.quoted(other)
                                                + " was left out: if it belongs to this configuration, join the two in one file"));
            }
            return pools;
        } catch (DocumentException e) {
            if (alone) {
                throw e;
            }
            Pool unread = new Pool(entry.name(), entry.place());
            unread.refuse(
                    entry.place(),
                    String.valueOf(NearMiss.blameTemplate(source, e).getMessage()));
            return List.of(unread);
        }
    }
}
