package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.document.Value;
import dev.clockwise.topology.document.Value.Mapping;
import dev.clockwise.topology.document.Value.Scalar;
import dev.clockwise.topology.document.Value.Sequence;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * YAML or JSON that holds configurations as text: a Kubernetes ConfigMap, the output of Helm, or its values. For one use.
 */
final class Manifest {

    /**
     * A configuration in a manifest.
     *
     * @param name the object and the key that hold it
     * @param text its text alone
     * @param placed makes its text with the line numbers for messages, which takes memory for each line before it
     * @param inPlace whether its lines have the numbers that they have in the file
     * @param related another entry with settings that may decide the owners of this one
     */
    record Entry(
            String name,
            Place place,
            Source text,
            Supplier<Source> placed,
            boolean inPlace,
            Optional<String> related) {}

    /** Settings that decide owners, and that may stand in another file than the servers. */
    private static final Map<Format, Pattern> SHARED = Map.of(
            Format.HAPROXY, Pattern.compile("(?m)^[ \\t]*+defaults\\b"),
            Format.ENVOY, Pattern.compile("redis_proxy"));

    private static final int MAX_PARTS = 1_000;

    private static final Pattern API_VERSION =
            Pattern.compile("[\\s-]*+apiVersion:.*|\\s*+(\\{.*)?\"apiVersion\"\\s*:.*");
    private static final Pattern HOLDER = Pattern.compile("\\bkind\"?:\\s*[\"']?(ConfigMap|Secret)\\b");
    private static final Pattern BLOCK = Pattern.compile("[^#]*:[ \\t]+\\|[-+\\d]{0,2}[ \\t]*(#.*)?");
    private static final Pattern END_OF_DOCUMENT = Pattern.compile("(---|\\.\\.\\.|NOTES:)([ \\t]+(#.*)?)?");

    /** Envoy has texts of its own, such as Lua code. */
    private static final Pattern ENVOY = Pattern.compile("(static_resources|staticResources|clusters):.*");

    private final Source source;
    private final List<Entry> entries = new ArrayList<>();
    private final List<String> others = new ArrayList<>();
    private final Map<Format, String> holdersOfShared = new HashMap<>();

    private Manifest(Source source) {
        this.source = source;
    }

    /**
     * The configurations that a text holds; none if it is no manifest.
     *
     * @throws DocumentException if it is a manifest of Kubernetes that is malformed or holds no known configuration
     */
    static List<Entry> entries(Source source) {
        if (source.hasLine(API_VERSION)) {
            return new Manifest(source).ofKubernetes();
        }
        return source.hasLine(BLOCK) && !source.hasLine(ENVOY) ? new Manifest(source).ofValues() : List.of();
    }

    private List<Entry> ofKubernetes() {
        List<String> lines = source.lines();
        int documents = 0;
        for (int start = 0, end = 0; end <= lines.size(); end++) {
            if (end == lines.size() || END_OF_DOCUMENT.matcher(lines.get(end)).matches()) {
                List<String> part = lines.subList(start, end);
                if (part.stream().anyMatch(line -> HOLDER.matcher(line).find())) {
                    requireFew(++documents, "ConfigMaps");
                    Source document = source.partFrom(start + 1, part);
                    readObject(document.isJson() ? document.json() : document.yaml());
                }
                start = end + 1;
            }
        }
        if (entries.isEmpty()) {
            throw new DocumentException(
                    source.name(),
                    "is a Kubernetes manifest, but "
                            + (others.isEmpty()
                                    ? "has no ConfigMap with data: import the ConfigMap that holds the configuration"
                                    : "none of its entries has a known format (" + Wording.list(others, 8)
                                            + "): import the one with the servers; decode the data of a Secret from base64 first"));
        }
        return entries.stream().map(this::withRelated).toList();
    }

    private void readObject(Value value) {
        Mapping object = value.mapping("a Kubernetes object");
        if (object.find("items") instanceof Sequence list) {
            list.items().forEach(this::readObject);
        }
        Word name = Fields.word(Fields.mapping(object, "metadata"), "name");
        for (String field : List.of("data", "stringData", "binaryData")) {
            if (object.find(field) instanceof Mapping data) {
                readTexts(name == null ? "" : name.text() + "/", data, false);
            }
        }
    }

    private List<Entry> ofValues() {
        Value root;
        try {
            root = source.yaml();
        } catch (DocumentException notYaml) {
            return List.of();
        }
        if (root instanceof Mapping values) {
            readTexts("", values, true);
        }
        return entries.stream().map(this::withRelated).toList();
    }

    private void readTexts(String prefix, Mapping mapping, boolean onlyBlocks) {
        mapping.fields().forEach((key, field) -> {
            if (field.value() instanceof Mapping inner) {
                readTexts(prefix + key + "/", inner, onlyBlocks);
            } else if (field.value() instanceof Scalar text && (!onlyBlocks || isBlock(text))) {
                readText(prefix + key, field.name(), text);
            }
        });
    }

    private void readText(String name, Place place, Scalar text) {
        Source alone = source.part(source.name() + " (entry " + Wording.brief(name) + ")", text.text());
        SHARED.forEach((format, setting) -> {
            if (setting.matcher(alone.text()).find()) {
                holdersOfShared.putIfAbsent(format, name);
            }
        });
        if (Format.of(alone).isEmpty()) {
            others.add(Wording.brief(name));
            return;
        }
        requireFew(entries.size() + 1, "configurations");
        boolean block = isBlock(text);
        entries.add(new Entry(
                name, place, alone, () -> block ? inPlace(text, alone.lines()) : alone, block, Optional.empty()));
    }

    private Entry withRelated(Entry entry) {
        Optional<Format> format = Format.of(entry.text);
        Optional<String> related = format.map(SHARED::get)
                .filter(setting -> !setting.matcher(entry.text.text()).find())
                .flatMap(missing -> format.map(holdersOfShared::get));
        return new Entry(entry.name, entry.place, entry.text, entry.placed, entry.inPlace, related);
    }

    /** Whether it is written line by line after a {@code |}. */
    private boolean isBlock(Scalar text) {
        return text.quoted()
                && BLOCK.matcher(source.lines().get(text.place().line() - 1)).matches();
    }

    /** The lines of a block with their indentation, but without a start of YAML, which must not be indented. */
    private Source inPlace(Scalar block, List<String> lines) {
        int head = block.place().line();
        List<String> indented = new ArrayList<>(source.lines().subList(head, head + lines.size()));
        indented.replaceAll(line -> line.strip().equals("---") ? "" : line);
        return source.partFrom(head + 1, indented);
    }

    private void requireFew(int count, String what) {
        if (count > MAX_PARTS) {
            throw new DocumentException(
                    source.name(),
                    "a manifest must hold at most " + MAX_PARTS + " " + what
                            + " (held more): import only the one with the pool");
        }
    }
}
