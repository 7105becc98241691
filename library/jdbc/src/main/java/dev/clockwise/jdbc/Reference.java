package dev.clockwise.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;

/**
 * One column pair of a foreign key.
 *
 * @param preventsDeletion whether the foreign key refuses to delete a referenced row, instead of cascading
 * @param preventsGeneration whether it keeps the database from generating a column from this one
 */
record Reference(
        String constraint,
        String table,
        String column,
        String parentTable,
        String parentColumn,
        boolean isDeferrable,
        boolean preventsDeletion,
        boolean preventsGeneration) {

    /** Reads a row of {@link Dialect#referencesQuery}, which has the components in order. */
    static Reference of(ResultSet row) throws SQLException {
        return new Reference(
                row.getString(1),
                row.getString(2),
                row.getString(3),
                row.getString(4),
                row.getString(5),
                row.getBoolean(6),
                row.getBoolean(7),
                row.getBoolean(8));
    }

    boolean isToPresentSlots() {
        return parentTable.equalsIgnoreCase("clockwise_present_slot");
    }
}
