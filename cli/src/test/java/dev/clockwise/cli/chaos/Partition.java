package dev.clockwise.cli.chaos;

import java.util.ArrayList;
import java.util.List;

/** Drops the packets from each machine of one group to each machine of another and, unless it is one-way, back. */
record Partition(List<Machine> from, List<Machine> to, boolean oneWay) implements Fault {
    static Partition between(Machine one, Machine other) {
        return new Partition(List.of(one), List.of(other), false);
    }

    /** Cuts a group off from all other machines. */
    static Partition around(List<Machine> group, Testbed testbed) {
        return new Partition(
                group,
                testbed.machines.stream()
                        .filter(other -> !group.contains(other))
                        .toList(),
                false);
    }

    static Partition ofZone(String zone, Testbed testbed) {
        return around(
                testbed.machines.stream()
                        .filter(machine -> machine.zone().equals(zone))
                        .toList(),
                testbed);
    }

    private List<VirtualNetwork.Link> links() {
        List<VirtualNetwork.Link> links = new ArrayList<>();
        for (Machine source : from) {
            for (Machine target : to) {
                links.add(new VirtualNetwork.Link(source, target));
                if (!oneWay) {
                    links.add(new VirtualNetwork.Link(target, source));
                }
            }
        }
        return links;
    }

    @Override
    public void inject(Testbed testbed) throws Exception {
        testbed.network.drop(links());
    }

    @Override
    public void heal(Testbed testbed) throws Exception {
        testbed.network.restore(links());
    }

    @Override
    public String toString() {
        return "partition " + from + (oneWay ? " -> " : " <-> ") + (to.size() > 4 ? "all others" : to);
    }
}
