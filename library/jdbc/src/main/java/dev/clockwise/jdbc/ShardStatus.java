package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The state of the shards, for operators. {@link #toString} formats it as a table.
 *
 * @param shards each shard for which this process has a data source, in the order of their IDs
 * @param handovers the handovers that are under way, or whose mover has died
 * @param slotsToMove how many slots an unfinished resharding has yet to move
 */
public record ShardStatus(List<Shard> shards, List<Handover> handovers, int slotsToMove) {

    /**
     * One shard. It can be removed if it has no slots, there is no handover, and no slot has yet to move.
     *
     * @param rows the number of rows in the shard's slots, by table
     */
    public record Shard(String id, int slots, Map<String, Long> rows) {}

    /**
     * A batch of slots whose rows have been copied. The next resharding or cancellation settles it.
     *
     * @param committed whether the source has given the slots up. If not, it still serves them
     */
    public record Handover(String source, String target, int slots, boolean committed) {}

    static ShardStatus read(Fleet fleet) throws SQLException {
        FleetState state = FleetState.read(fleet);
        List<Shard> shards = new ArrayList<>();
        for (Database database : fleet.databases(state.shards().keySet())) {
            Map<String, Long> rows = new TreeMap<>();
            try (Transaction transaction = database.beginRead()) {
                for (String table : Catalog.shardedTables(transaction)) {
                    Map<Integer, Long> counts = SlotSizes.countRows(transaction, table);
                    counts.keySet().removeIf(slot -> !state.owners().get(slot).equals(database.id()));
                    rows.put(
                            table,
                            counts.values().stream().mapToLong(Long::longValue).sum());
                }
            }
            shards.add(new Shard(
                    database.id(),
                    Collections.frequency(state.owners(), database.id()),
                    Collections.unmodifiableMap(rows)));
        }
        List<Handover> handovers = state.incoming().stream()
                .map(incoming -> new Handover(
                        incoming.copy().peer(),
                        incoming.target(),
                        incoming.slots().size(),
                        state.owners().get(incoming.slots().get(0)).equals(incoming.target())))
                .toList();
        return new ShardStatus(
                List.copyOf(shards), handovers, state.slotsToMove(state.goal()).size());
    }

    @Override
    public String toString() {
        Set<String> tables = new TreeSet<>();
        shards.forEach(shard -> tables.addAll(shard.rows().keySet()));
        int idWidth = shards.stream().mapToInt(shard -> shard.id().length()).reduce("shard".length(), Math::max);
        StringJoiner lines = new StringJoiner("\n");
        lines.add(formatRow("shard", idWidth, "slots", tables, table -> table));
        for (Shard shard : shards) {
            lines.add(formatRow(
                    shard.id(),
                    idWidth,
                    format(shard.slots()),
                    tables,
                    table -> format(shard.rows().getOrDefault(table, 0L))));
        }
        for (Handover handover : handovers) {
            lines.add("handover of " + handover.slots() + " slots from " + handover.source() + " to "
                    + handover.target() + (handover.committed() ? ": committed" : ": not committed"));
        }
        if (slotsToMove > 0 || !handovers.isEmpty()) {
            lines.add("resharding unfinished, " + format(slotsToMove)
                    + " slots to move: if no process is running it, resume or cancel it");
        }
        return lines.toString();
    }

    private static String formatRow(
            String id, int idWidth, String slots, Set<String> tables, Function<String, String> cell) {
        return String.format(Locale.ROOT, "%-" + idWidth + "s  %5s", id, slots)
                + tables.stream()
                        .map(table -> String.format(
                                Locale.ROOT, "  %" + Math.max(11, table.length()) + "s", cell.apply(table)))
                        .collect(Collectors.joining());
    }

    private static String format(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }
}
