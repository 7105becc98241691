package dev.clockwise.mover.cluster;

import dev.clockwise.Topology;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The slots that one primary gives to another.
 *
 * @param source the server that owns them
 * @param target the server that shall own them
 * @param slots in rising order
 */
public record SlotTransfer(String source, String target, List<Integer> slots) {

    /** What differs between two topologies of the slots of a cluster. */
    public static List<SlotTransfer> between(Topology before, Topology after) {
        return between(table(before), table(after));
    }

    /** The same for two tables, which have the owner of each slot. */
    static List<SlotTransfer> between(List<String> before, List<String> after) {
        Map<List<String>, List<Integer>> pairs = new LinkedHashMap<>();
        for (int slot = 0; slot < ClusterView.SLOTS; slot++) {
            if (!before.get(slot).equals(after.get(slot))) {
                pairs.computeIfAbsent(List.of(before.get(slot), after.get(slot)), pair -> new ArrayList<>())
                        .add(slot);
            }
        }
        return pairs.entrySet().stream()
                .map(pair ->
                        new SlotTransfer(pair.getKey().get(0), pair.getKey().get(1), List.copyOf(pair.getValue())))
                .toList();
    }

    /** The id of the owner of each slot; {@code none} where no node claims it. */
    static List<String> table(Topology topology) {
        String[] owners = new String[ClusterView.SLOTS];
        Arrays.fill(owners, "none");
        topology.nodes().forEach(node -> node.points().forEach(slot -> owners[(int) slot.low()] = node.id()));
        return List.of(owners);
    }

    /** How many slots these have in all. */
    public static int count(List<SlotTransfer> transfers) {
        return transfers.stream().mapToInt(transfer -> transfer.slots().size()).sum();
    }

    /** Each run of the slots, as {@code 0-99} or {@code 100-100}. */
    public List<String> ranges() {
        return ranges(slots);
    }

    static List<String> ranges(List<Integer> slots) {
        List<String> ranges = new ArrayList<>();
        int first = 0;
        for (int next = 1; next <= slots.size(); next++) {
            if (next == slots.size() || slots.get(next) != slots.get(next - 1) + 1) {
                ranges.add(slots.get(first) + "-" + slots.get(next - 1));
                first = next;
            }
        }
        return ranges;
    }

    /** Slots in rising order, for people. */
    public static String text(List<Integer> slots) {
        return Wording.list(
                ranges(slots).stream()
                        .map(range -> range.replaceFirst("^(\\d+)-\\1$", "$1"))
                        .toList(),
                8);
    }
}
