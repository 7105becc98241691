package dev.clockwise.example.jdbc;

import dev.clockwise.PlacementRule;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;

/** One durable row with the ring's rule, its members and the phase of the migration. A restarted process needs nothing else. */
public record Catalog(DataSource database) {

    enum Phase {
        /** There is no migration, and both sets of members are equal. */
        STABLE,
        /** The members before the change own the rows. Targets may hold incomplete or outdated copies. */
        COPYING,
        /** The members after the change own the rows. Sources may hold outdated copies. */
        CLEANING
    }

    record State(Phase phase, Set<String> before, Set<String> after) {}

    /** Creates the catalog with the ids of the first members. Call it once. */
    public void create(Set<String> members) throws SQLException {
        String ids = join(members);
        Sql.update(
                database,
                "CREATE TABLE ring_state"
                        + " (phase VARCHAR(8), old_ids VARCHAR(4000), new_ids VARCHAR(4000), ring_rule VARCHAR(4000))");
        Sql.update(database, "INSERT INTO ring_state VALUES (?, ?, ?, NULL)", Phase.STABLE.name(), ids, ids);
    }

    /** Records the rule at the first start. Later, refuses any other, which would look for rows in the wrong shards. */
    void requireRule(PlacementRule rule) throws SQLException {
        String name = rule.type() + " " + rule.canonical();
        Sql.update(database, "UPDATE ring_state SET ring_rule = ? WHERE ring_rule IS NULL", name);
        String stored = Sql.query(database, 1, row -> row.getString(1), "SELECT ring_rule FROM ring_state")
                .get(0);
        if (!stored.equals(name)) {
            throw new IllegalArgumentException(
                    "the rows were placed by " + stored + ", not by " + name + ": use the original ring factory");
        }
    }

    State load() throws SQLException {
        List<State> states = Sql.query(database, 0, Catalog::toState, "SELECT phase, old_ids, new_ids FROM ring_state");
        requireOneRow(states.size());
        return states.get(0);
    }

    void save(Phase phase, Set<String> before, Set<String> after) throws SQLException {
        String sql = "UPDATE ring_state SET phase = ?, old_ids = ?, new_ids = ?";
        requireOneRow(Sql.update(database, sql, phase.name(), join(before), join(after)));
    }

    private static void requireOneRow(int rows) throws SQLException {
        if (rows != 1) {
            throw new SQLException("ring_state must have one row (has " + rows + "): restore the catalog");
        }
    }

    private static String join(Set<String> ids) {
        if (ids.stream().anyMatch(id -> id.contains(","))) {
            throw new IllegalArgumentException("a shard id must not contain a comma (ids: " + ids + "): rename it");
        }
        return String.join(",", ids);
    }

    private static State toState(ResultSet row) throws SQLException {
        return new State(
                Phase.valueOf(row.getString(1)),
                Set.of(row.getString(2).split(",")),
                Set.of(row.getString(3).split(",")));
    }
}
