package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The records of all shards, with the owner of each slot. Each owner was right at some time during the read.
 *
 * @param owners the target counts as the owner once a handover has committed at the source
 */
record FleetState(Map<String, ShardRecord> shards, List<String> owners) {

    /**
     * Reads every database.
     *
     * @throws ShardingException if a slot has two owners or none, as after a restore
     */
    static FleetState read(Fleet fleet) throws SQLException {
        Map<String, ShardRecord> shards = fleet.readRecords();
        if (latestGoal(shards).generation() == 0) {
            throw new ShardingException("these databases are not sharded yet: run the statements of ShardSchema.ddl on"
                    + " each, and call ShardSchema.adopt");
        }
        // The databases are read one after another, so a handover can show two owners or none. Records never repeat,
        // so only those that are equal in two reads prove a fault.
        String[] owners = new String[shards.values().iterator().next().slots().size()];
        Map<String, ShardRecord> previous = Map.of();
        while (true) {
            for (int slot = 0; slot < owners.length; slot++) {
                Map<String, SlotRecord> records = recordsOf(slot, shards);
                List<String> claimants = claimants(records);
                if (claimants.size() == 1 && hasHighestEpoch(claimants.get(0), records)) {
                    owners[slot] = claimants.get(0);
                } else if (owners[slot] == null && records.equals(recordsOf(slot, previous))) {
                    throw explain(fleet, slot, shards);
                }
            }
            if (!Arrays.asList(owners).contains(null)) {
                return new FleetState(shards, List.of(owners));
            }
            previous = shards;
            shards = fleet.readRecords();
        }
    }

    private static Map<String, SlotRecord> recordsOf(int slot, Map<String, ShardRecord> shards) {
        Map<String, SlotRecord> records = new LinkedHashMap<>();
        shards.forEach((id, shard) -> records.put(id, shard.slots().get(slot)));
        return records;
    }

    private static List<String> claimants(Map<String, SlotRecord> records) {
        List<String> claimants = new ArrayList<>();
        records.forEach((id, record) -> {
            if (record.isOwned()
                    || (record.isIncoming() && record.proofOfCommit(id).equals(records.get(record.peer())))) {
                claimants.add(id);
            }
        });
        return claimants;
    }

    private static boolean hasHighestEpoch(String id, Map<String, SlotRecord> records) {
        return Objects.requireNonNull(records.get(id)).epoch()
                == latest(records).epoch();
    }

    private static SlotRecord latest(Map<String, SlotRecord> records) {
        return Collections.max(records.values(), Comparator.comparingLong(SlotRecord::epoch));
    }

    private static ShardingException explain(Fleet fleet, int slot, Map<String, ShardRecord> shards)
            throws ShardingException {
        Map<String, SlotRecord> records = recordsOf(slot, shards);
        Optional<String> outdated = claimants(records).stream()
                .min(Comparator.comparingLong(
                        id -> Objects.requireNonNull(records.get(id)).epoch()));
        if (outdated.isPresent()) {
            return restored(outdated.get() + " has an outdated copy of slot " + slot);
        }
        // The other shards' records can still name a shard that has been removed, whereas the goal is current.
        List<String> goal = latestGoal(shards).owners();
        String lastKnown = latest(records).peer();
        String wanted = goal.isEmpty() ? lastKnown : goal.get(slot);
        if (!shards.containsKey(wanted) || shards.containsKey(lastKnown)) {
            return restored(fleet.database(shards.containsKey(wanted) ? lastKnown : wanted) + " lacks slot " + slot
                    + ", which it was given");
        }
        return restored(
                "unless " + lastKnown + " is still a shard and needs a DataSource, " + wanted + " lacks slot " + slot);
    }

    private static ShardingException restored(String problem) {
        return new ShardingException(
                problem + ", so it was replaced, or restored from before a resharding: recover it to"
                        + " a later time, or restore all shards from backups with no resharding between them");
    }

    static Goal latestGoal(Map<String, ShardRecord> shards) {
        return shards.values().stream()
                .map(ShardRecord::goal)
                .max(Comparator.comparingLong(Goal::generation))
                .orElse(new Goal(0, List.of()));
    }

    Goal goal() {
        return latestGoal(shards);
    }

    String fleetId() {
        return shards.values().iterator().next().fleetId();
    }

    SlotFunction function() {
        return shards.values().iterator().next().function();
    }

    /** Returns the slots that are not at their owner in a goal. */
    List<Integer> slotsToMove(Goal goal) {
        return IntStream.range(0, goal.owners().size())
                .filter(slot -> !goal.owners().get(slot).equals(owners.get(slot)))
                .boxed()
                .toList();
    }

    /** Returns the handovers that have left a copy at their target. */
    List<IncomingSlots> incoming() {
        List<IncomingSlots> incoming = new ArrayList<>();
        shards.forEach((id, shard) -> {
            Map<Integer, SlotRecord> records = new TreeMap<>();
            for (int slot = 0; slot < owners.size(); slot++) {
                records.put(slot, shard.slots().get(slot));
            }
            incoming.addAll(IncomingSlots.among(id, records));
        });
        return incoming;
    }

    /** Returns whether each shard has this goal, and each of its owners is a shard. */
    boolean isPublished(Goal goal) {
        return shards.keySet().containsAll(goal.owners())
                && shards.values().stream().allMatch(shard -> shard.goal().generation() == goal.generation());
    }

    boolean isResharding() {
        return !slotsToMove(goal()).isEmpty() || !incoming().isEmpty();
    }
}
