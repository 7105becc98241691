package dev.clockwise.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * A column as the catalog describes it.
 *
 * @param type the name of its type, as the dialect needs it for copying
 * @param definition its type and collation, to compare between shards
 * @param expression how the database computes it, or null if it is written
 * @param isKey whether the table's slot is computed from it
 * @param sequence the name of the sequence that fills it, or null
 * @param keyType null if it cannot be a key, because SQL and Java could disagree on equal values or their text
 * @param isBinary whether it is copied as bytes, and not as text
 * @param canBeLarge whether a value can have more than a few hundred bytes
 * @param isVirtual whether it is computed on each read
 */
record Column(
        String table,
        String name,
        String type,
        String definition,
        boolean isNullable,
        @Nullable String expression,
        boolean isKey,
        @Nullable String sequence,
        @Nullable KeyType keyType,
        boolean isCopyable,
        boolean isBinary,
        boolean canBeLarge,
        boolean isVirtual) {

    /** Reads a row of {@link Dialect#columnsQuery}, which has the components in order. */
    static Column of(ResultSet row) throws SQLException {
        String keyType = row.getString(9);
        return new Column(
                row.getString(1),
                row.getString(2),
                row.getString(3),
                row.getString(4),
                row.getBoolean(5),
                row.getString(6),
                row.getBoolean(7),
                row.getString(8),
                keyType == null ? null : KeyType.valueOf(keyType),
                row.getBoolean(10),
                row.getBoolean(11),
                row.getBoolean(12),
                row.getBoolean(13));
    }

    boolean isSlot() {
        return name.equalsIgnoreCase("clockwise_slot");
    }

    @Override
    public String toString() {
        return table + "." + name;
    }
}
