package dev.clockwise.jdbc;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table that is sharded, or is about to be.
 *
 * @param columns sorted by name, because checksums depend on their order
 */
record Table(String name, Column key, List<Column> columns) {

    /** Returns the columns that a copy writes. The target computes the others. */
    List<Column> writtenColumns() {
        return columns.stream().filter(column -> column.expression() == null).toList();
    }

    /** Returns the written columns, followed by the stored results that the target must compute alike. */
    List<Column> comparedColumns() {
        return Stream.concat(
                        writtenColumns().stream(),
                        columns.stream()
                                .filter(column ->
                                        column.expression() != null && !column.isVirtual() && !column.isSlot()))
                .toList();
    }

    Optional<Column> slotColumn() {
        return columns.stream().filter(Column::isSlot).findAny();
    }

    /** Returns the start of an {@code INSERT} of the written columns. */
    String insertInto(Dialect dialect) {
        return writtenColumns().stream()
                .map(column -> dialect.quote(column.name()))
                .collect(Collectors.joining(", ", "INSERT INTO " + dialect.quoteTable(name) + " (", ")"));
    }

    /** Returns the clauses that select the rows of some slots. */
    String fromSlots(Dialect dialect, Collection<Integer> slots) {
        return dialect.fromSlots(dialect.quoteTable(name), "clockwise_slot", slots);
    }

    String deleteSlots(Dialect dialect, Collection<Integer> slots) {
        return dialect.deleteSlots(dialect.quoteTable(name), "clockwise_slot", slots);
    }
}
