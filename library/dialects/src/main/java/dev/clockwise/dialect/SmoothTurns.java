package dev.clockwise.dialect;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.placement.Listing;
import dev.clockwise.placement.TableEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The table of HAProxy's map-based hashing: as many entries as the weights sum to, divided by their greatest common
 * divisor, in which each server takes its turn as soon as it is due; of several, the first listed.
 *
 * <p>HAProxy divides by the divisor of the weights of all servers, those that are down included. That can only make its
 * table a whole number of times as long, with the same entries again.
 */
record SmoothTurns() implements TableEntries {

    @Override
    public String canonical() {
        return "turns=smooth";
    }

    @Override
    public long size(Topology topology) {
        long divisor = divisor(topology);
        return Listing.active(topology).stream().mapToLong(SmoothTurns::weight).sum() / divisor;
    }

    @Override
    public Node[] entries(Topology topology) {
        List<Node> listed = Listing.active(topology);
        long divisor = divisor(topology);
        Map<Long, Group> byWeight = new TreeMap<>();
        for (int i = 0; i < listed.size(); i++) {
            byWeight.computeIfAbsent(weight(listed.get(i)) / divisor, Group::new)
                    .servers
                    .add(i);
        }
        Group[] groups = byWeight.values().toArray(Group[]::new);
        Node[] entries = new Node[(int) size(topology)];
        for (int entry = 0; entry < entries.length; entry++) {
            Group best = groups[0];
            for (Group group : groups) {
                group.score += group.weight;
                long ahead = wholes(group.score, entries.length) - wholes(best.score, entries.length);
                if (ahead > 0 || (ahead == 0 && group.next() < best.next())) {
                    best = group;
                }
            }
            entries[entry] = listed.get(best.take(entries.length));
        }
        return entries;
    }

    /**
     * Servers of one weight. They take their turns in list order, so only the next one competes for an entry. That makes
     * a table O(entries × distinct weights).
     */
    private static final class Group {

        final long weight;
        final List<Integer> servers = new ArrayList<>();

        /** The score of the servers that have not had their turn in this round. */
        long score;

        private int turn;

        Group(long weight) {
            this.weight = weight;
        }

        int next() {
            return servers.get(turn);
        }

        int take(int size) {
            int server = next();
            turn = (turn + 1) % servers.size();
            score -= turn == 0 ? size : 0;
            return server;
        }
    }

    /** How many turns are due, plus one: that a server is closer to its next turn than another does not count. */
    private static long wholes(long score, int size) {
        return (score + size) / size;
    }

    private static long weight(Node node) {
        return IntegerWeight.of(node, HaproxyIds.MOST_WEIGHT);
    }

    private static long divisor(Topology topology) {
        long divisor = 0;
        for (Node node : Listing.active(topology)) {
            long weight = weight(node);
            while (weight != 0) {
                long rest = divisor % weight;
                divisor = weight;
                weight = rest;
            }
        }
        return divisor;
    }
}
