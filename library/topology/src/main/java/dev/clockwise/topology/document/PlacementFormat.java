package dev.clockwise.topology.document;

import dev.clockwise.PlacementRule;
import java.util.List;
import java.util.Optional;

/**
 * How the placements of one type are spelled in a document: read and written by one class. {@link PlacementFormats}
 * lists them all. Immutable and thread-safe.
 *
 * @param <R> the class of the rules that it reads
 */
abstract class PlacementFormat<R extends PlacementRule> {
    private final String type;
    private final Class<R> rules;
    private final List<String> options;

    PlacementFormat(String type, Class<R> rules, List<String> options) {
        this.type = type;
        this.rules = rules;
        this.options = options;
    }

    /** The field that holds the word for the type. */
    String keyField() {
        return "type";
    }

    /** The word for the type; also {@link PlacementRule#type()} of the rules that are written so. */
    String type() {
        return type;
    }

    /** The class of the rules. */
    Class<R> rules() {
        return rules;
    }

    /** The names of the options in the order of writing, that of the type first. */
    List<String> options() {
        return options;
    }

    /** The rule of these options, whose names are all known; those that are left out have their defaults. */
    abstract R read(OptionReader options);

    /** Writes what {@link #read} reads, without the options that have their defaults. */
    abstract void write(R rule, OptionWriter options);

    /** The field in which nodes name their own points; empty where no rule of this type takes any. */
    Optional<PointField> pointField() {
        return Optional.empty();
    }
}
