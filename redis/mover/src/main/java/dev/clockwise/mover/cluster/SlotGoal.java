package dev.clockwise.mover.cluster;

import dev.clockwise.Topology;
import dev.clockwise.router.cluster.ClusterMember;
import dev.clockwise.router.cluster.ClusterView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Where a move of slots began, and where it shall end. A shard is named by the server that was its primary at the start, and
 * keeps that name after a failover. Immutable.
 *
 * @param words the options that asked for it
 * @param before the shard of each slot at the start
 * @param wanted the shard of each slot at the end
 * @param replicas the other servers of each shard
 * @param joiners the servers that become primaries first
 * @param leavers the servers that leave the cluster last
 */
public record SlotGoal(
        String words,
        List<String> before,
        List<String> wanted,
        Map<String, List<String>> replicas,
        List<String> joiners,
        List<String> leavers) {

    /** The {@link #words} of a goal that undoes another. */
    public static final String REVERSE = "--reverse";

    /** The goal of a change. The snapshot has no problems, and has asked the servers of the change. */
    public static SlotGoal of(WeightChange change, ClusterSnapshot now) {
        UnaryOperator<String> ids =
                server -> now.member(server).map(ClusterMember::server).orElse(server);
        Topology before = now.topology();
        List<String> joiners = change.added().keySet().stream()
                .map(ids)
                .filter(server -> !Membership.isPrimary(server, now))
                .toList();
        return of(
                change.words(),
                now,
                SlotTransfer.table(change.applyTo(before, ids)),
                joiners,
                change.removed().stream().map(ids).toList());
    }

    private static SlotGoal of(
            String words, ClusterSnapshot now, List<String> wanted, List<String> joiners, List<String> leavers) {
        Map<String, List<String>> replicas = new TreeMap<>();
        Stream.concat(now.primaries().stream().map(ClusterMember::server), joiners.stream())
                .forEach(shard -> replicas.put(shard, List.of()));
        return new SlotGoal(words, SlotTransfer.table(now.topology()), wanted, replicas, joiners, leavers)
                .withReplicasIn(now);
    }

    /** The goal that undoes this one, which must {@link #fits fit}. Nodes that have left return, and those that have joined leave. */
    public SlotGoal reversed(ClusterSnapshot now) {
        List<String> back = current(before, now);
        List<String> returning = back.stream()
                .distinct()
                .filter(server -> !Membership.isPrimary(server, now))
                .toList();
        return of(
                REVERSE,
                now,
                back,
                returning,
                joiners.stream().filter(server -> !before.contains(server)).toList());
    }

    /** Whether each slot is where it was or where it is wanted. Otherwise somebody else has changed the cluster. */
    public boolean fits(ClusterSnapshot now) {
        List<String> first = current(before, now);
        List<String> last = current(wanted, now);
        return IntStream.range(0, ClusterView.SLOTS)
                .allMatch(slot -> first.get(slot).equals(now.owner(slot).server())
                        || last.get(slot).equals(now.owner(slot).server()));
    }

    /** The slots that have yet to move. */
    public List<SlotTransfer> transfers(ClusterSnapshot now) {
        return SlotTransfer.between(
                IntStream.range(0, ClusterView.SLOTS)
                        .mapToObj(slot -> now.owner(slot).server())
                        .toList(),
                current(wanted, now));
    }

    /** The servers that have yet to join. */
    public List<String> joining(ClusterSnapshot now) {
        return joiners.stream()
                .filter(shard -> !Membership.isPrimary(primary(shard, now), now))
                .toList();
    }

    /** The servers that have yet to leave. */
    public List<String> leaving(ClusterSnapshot now) {
        return leavers.stream()
                .filter(server -> Membership.isKnown(server, now))
                .toList();
    }

    /** The servers that a snapshot must ask, although they may be no members. */
    public List<String> servers() {
        return Stream.concat(joiners.stream(), leavers.stream()).toList();
    }

    /** This goal, which also knows the replicas that its shards have now. */
    SlotGoal withReplicasIn(ClusterSnapshot now) {
        Map<String, List<String>> all = new TreeMap<>();
        replicas.forEach((shard, known) -> all.put(
                shard,
                Stream.concat(known.stream(), now.replicasOf(primary(shard, now)).stream())
                        .filter(server -> !replicas.containsKey(server) && !joiners.contains(server))
                        .distinct()
                        .toList()));
        return new SlotGoal(words, before, wanted, all, joiners, leavers);
    }

    /** The server that is the primary of a shard now; its name if it has none. */
    String primary(String shard, ClusterSnapshot now) {
        return Stream.concat(Stream.of(shard), replicas.getOrDefault(shard, List.of()).stream())
                .flatMap(server -> now.member(server).stream())
                .filter(ClusterMember::isPrimary)
                .min(Comparator.comparing(primary -> primary.slots().isEmpty()))
                .map(ClusterMember::server)
                .orElse(shard);
    }

    private List<String> current(List<String> table, ClusterSnapshot now) {
        Map<String, String> primaries = new HashMap<>();
        return table.stream()
                .map(shard -> primaries.computeIfAbsent(shard, name -> primary(name, now)))
                .toList();
    }

    /** The goal as lines of text, without a login. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of("goal " + words));
        List<String> none = Collections.nCopies(ClusterView.SLOTS, "");
        SlotTransfer.between(none, before)
                .forEach(owned -> lines.add(line("before " + owned.target(), owned.ranges())));
        SlotTransfer.between(none, wanted)
                .forEach(owned -> lines.add(line("wanted " + owned.target(), owned.ranges())));
        replicas.forEach((shard, others) -> lines.add(line("shard " + shard, others)));
        joiners.forEach(server -> lines.add("join " + server));
        leavers.forEach(server -> lines.add("leave " + server));
        return lines;
    }

    private static String line(String start, List<String> rest) {
        return (start + " " + String.join(" ", rest)).strip();
    }

    /** Reads {@link #lines}. It is empty if they are damaged. */
    public static Optional<SlotGoal> parse(List<String> lines) {
        try {
            Map<String, List<String>> replicas = new TreeMap<>();
            rows(lines, "shard").forEach(row -> replicas.put(row.get(0), row.subList(1, row.size())));
            SlotGoal goal = new SlotGoal(
                    String.join(" ", rows(lines, "goal").get(0)),
                    table(rows(lines, "before")),
                    table(rows(lines, "wanted")),
                    replicas,
                    rows(lines, "join").stream().map(row -> row.get(0)).toList(),
                    rows(lines, "leave").stream().map(row -> row.get(0)).toList());
            return Optional.of(goal).filter(read -> !read.before.contains("") && !read.wanted.contains(""));
        } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
            return Optional.empty();
        }
    }

    private static List<List<String>> rows(List<String> lines, String kind) {
        return lines.stream()
                .filter(line -> line.startsWith(kind + " "))
                .map(line -> List.of(line.substring(kind.length() + 1).split(" ", -1)))
                .toList();
    }

    private static List<String> table(List<List<String>> rows) {
        String[] shards = new String[ClusterView.SLOTS];
        Arrays.fill(shards, "");
        for (List<String> row : rows) {
            for (String range : row.subList(1, row.size())) {
                String[] ends = range.split("-", -1);
                Arrays.fill(shards, Integer.parseInt(ends[0]), Integer.parseInt(ends[1]) + 1, row.get(0));
            }
        }
        return List.of(shards);
    }
}
