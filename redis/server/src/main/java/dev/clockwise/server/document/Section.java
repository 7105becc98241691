package dev.clockwise.server.document;

import dev.clockwise.router.internal.node.IpAddresses;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.internal.document.Value;
import dev.clockwise.topology.internal.document.Value.Mapping;
import dev.clockwise.topology.internal.document.Value.Scalar;
import dev.clockwise.topology.internal.document.Value.Sequence;
import dev.clockwise.topology.internal.text.Durations;
import dev.clockwise.topology.internal.text.Sizes;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Typed access to the fields of one mapping in a server document (the router's configuration file).
 *
 * @param sectionLabel the name of this section in error messages
 * @param directory the base directory for relative paths
 */
record Section(Mapping fields, String sectionLabel, Path directory) {

    /** Creates a section, rejecting unknown fields. */
    static Section of(Mapping fields, String sectionLabel, Path directory, List<String> allowedFields) {
        fields.allow(sectionLabel, allowedFields);
        return new Section(fields, sectionLabel, directory);
    }

    /** Returns a nested section, which is empty if the field is absent. */
    Section subsection(String name, List<String> allowedFields) {
        Value value = fields.find(name);
        Mapping mapping = value == null ? new Mapping(Map.of(), fields.place()) : requireMapping(value, label(name));
        return of(mapping, label(name), directory, allowedFields);
    }

    /** Requires the value to be a mapping. The error omits the actual value, which could be a misplaced secret. */
    static Mapping requireMapping(Value value, String label) {
        if (isNonEmptyScalar(value)) {
            throw redactedTypeError(value, label, "a mapping", ": write its fields in braces, or one per line");
        }
        return value.mapping(label);
    }

    private static boolean isNonEmptyScalar(Value value) {
        return value instanceof Scalar scalar && !scalar.text().isEmpty();
    }

    private static DocumentException redactedTypeError(Value value, String label, String expected, String remedy) {
        return value.place().error(label + " must be " + expected + " (value not shown)" + remedy);
    }

    boolean has(String name) {
        return fields.find(name) != null;
    }

    /** Returns the name of a field for error messages. */
    String label(String name) {
        return name + " of " + sectionLabel;
    }

    DocumentException error(String name, String problem) {
        return fields.placeOf(name).error(problem);
    }

    String text(String name) {
        return fields.require(sectionLabel, name).text(label(name));
    }

    /** Returns a mapping from arbitrary names to text, which is empty if the field is absent. */
    Map<String, String> textMap(String name) {
        Value value = fields.find(name);
        Map<String, String> entries = new HashMap<>();
        if (value != null) {
            requireMapping(value, label(name))
                    .fields()
                    .forEach((key, field) -> entries.put(key, field.value().text("an entry of " + name)));
        }
        return entries;
    }

    int positiveInt(String name, int defaultValue, int max) {
        Value value = fields.find(name);
        return value == null ? defaultValue : (int) value.integer(label(name), 1, max);
    }

    /** Returns a positive integer, or 0 if the field is {@code none} or absent. */
    int positiveIntOrNone(String name, int max) {
        return hasValue(name, "none") ? 0 : positiveInt(name, 0, max);
    }

    boolean flag(String name) {
        Value value = fields.find(name);
        return value != null && value.truth(label(name));
    }

    Duration duration(String name, Duration defaultValue, Duration min, Duration max) {
        Value value = fields.find(name);
        return value == null ? defaultValue : parseDuration(value, label(name), min, max);
    }

    /** Returns a duration, or null if the field equals {@code disabledValue}. */
    @Nullable
    Duration durationOrNull(
            String disabledValue, String name, @Nullable Duration defaultValue, Duration min, Duration max) {
        if (hasValue(name, disabledValue)) {
            return null;
        }
        Value value = fields.find(name);
        return value == null ? defaultValue : parseDuration(value, label(name), min, max);
    }

    long sizeInBytes(String name, long defaultValue, long min, long max) {
        Value value = fields.find(name);
        return value == null ? defaultValue : parseSize(value, label(name), min, max);
    }

    /** Returns an enum constant, written in lowercase with hyphens. */
    <T extends Enum<T>> T enumValue(String name, T defaultValue) {
        Value value = fields.find(name);
        List<T> constants = List.of(defaultValue.getDeclaringClass().getEnumConstants());
        List<String> names = constants.stream()
                .map(constant -> constant.name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .toList();
        return value == null ? defaultValue : constants.get(names.indexOf(value.word(label(name), names)));
    }

    boolean hasValue(String name, String expected) {
        return fields.find(name) instanceof Scalar scalar && scalar.text().equals(expected);
    }

    /** Returns a socket address, or the default if the field is absent. */
    InetSocketAddress address(String name, String defaultValue) {
        Value value = fields.find(name);
        String text = value == null ? defaultValue : value.text(label(name));
        return fields.placeOf(name).check(() -> parseAddress(label(name), text), "");
    }

    Path file(String name) {
        String text = text(name);
        return fields.placeOf(name)
                .check(() -> text.isEmpty() ? rejectEmptyPath(name) : directory.resolve(text), ": specify a file path");
    }

    private Path rejectEmptyPath(String name) {
        throw new IllegalArgumentException(label(name) + " must not be empty");
    }

    /** Returns the certificate and key paths, or null if the field is absent. */
    @Nullable
    PemFiles pemFiles(String name) {
        if (!has(name)) {
            return null;
        }
        Section files = subsection(name, List.of("certificate", "key"));
        return new PemFiles(files.file("certificate"), files.file("key"));
    }

    /** Returns a required secret, which may be a list of two during a rotation. */
    List<String> secrets(String name, String label) {
        Value value = fields.require(sectionLabel, name);
        List<Value> items = value instanceof Sequence list ? list.items() : List.of(value);
        if (items.isEmpty() || items.size() > 2) {
            throw error(
                    name,
                    label + " must have 1 or 2 values (had " + items.size() + "): list only the old and the new one");
        }
        return items.stream().map(item -> item.secret(label)).toList();
    }

    /** Maps each item of a list with {@code reader}. Returns an empty list if the field is absent. */
    <T> List<T> list(String name, Function<Value, T> reader) {
        Value value = fields.find(name);
        if (value != null && isNonEmptyScalar(value)) {
            throw redactedTypeError(value, label(name), "a list", ": write it in brackets, or [] if it is empty");
        }
        return value == null
                ? List.of()
                : value.sequence(label(name)).items().stream().map(reader).toList();
    }

    private static Duration parseDuration(Value value, String label, Duration min, Duration max) {
        return wholeQuantity(value)
                .flatMap(text -> Durations.parse(text, min, max))
                .orElseThrow(() -> value.isNot(
                        label,
                        "a duration from " + Durations.format(min) + " to " + Durations.format(max),
                        ": write it as 100ms, 5s, 2m or 1h"));
    }

    private static long parseSize(Value value, String label, long min, long max) {
        return wholeQuantity(value)
                .flatMap(text -> Sizes.parse(text, min, max))
                .orElseThrow(() -> value.isNot(
                        label,
                        "a size from " + Sizes.format(min) + " to " + Sizes.format(max),
                        ": write it as 64KB or 512MB"));
    }

    /** Returns the text of a whole number with a unit. A leading zero is refused, because YAML may mean octal by it. */
    private static Optional<String> wholeQuantity(Value value) {
        return value instanceof Value.Scalar scalar && scalar.text().matches("(0|[1-9][0-9]*)(ms|s|m|h|[KMG]?B)")
                ? Optional.of(scalar.text())
                : Optional.empty();
    }

    private static InetSocketAddress parseAddress(String label, String text) {
        return IpAddresses.parse(text)
                .orElseThrow(() -> new IllegalArgumentException(label + " must be an IP address and a port (was " + text
                        + "): write it as 127.0.0.1:7379, \"[::1]:7379\" or localhost:7379"));
    }
}
