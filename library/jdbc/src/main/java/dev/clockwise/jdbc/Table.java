package dev.clockwise.jdbc;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A table that is sharded, or is about to be.
 *
 * @param columns sorted by name, because checksums depend on their order
 */
record Table(String name, Column key, List<Column> columns) {

    /** Returns the columns that a copy reads and writes. The target computes the others. */
    List<Column> storedColumns() {
        return columns.stream().filter(column -> column.expression() == null).toList();
    }

    Optional<Column> slotColumn() {
        return columns.stream().filter(Column::isSlot).findAny();
    }

    /** Returns the start of an {@code INSERT} of the stored columns. */
    String insertInto(Dialect dialect) {
        return storedColumns().stream()
                .map(column -> dialect.quote(column.name()))
                .collect(Collectors.joining(", ", "INSERT INTO " + dialect.quoteTable(name) + " (", ")"));
    }

    /** Returns the {@code FROM} and {@code WHERE} clauses for the rows of some slots. */
    String fromSlots(Dialect dialect, Collection<Integer> slots) {
        return " FROM " + dialect.quoteTable(name) + " WHERE clockwise_slot IN (" + Transaction.literals(slots) + ")";
    }
}
