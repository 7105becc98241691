package dev.clockwise.cli.compare;

import dev.clockwise.Node;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.placement.JumpRule;
import dev.clockwise.placement.Listing;
import dev.clockwise.placement.MaglevRule;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.SlotTableRule;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.placement.Tie;
import dev.clockwise.topology.text.Wording;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/** The placements that are compared. If several are good enough, the advice takes the first. */
final class Candidates {

    /** From so many nodes on, more slots are worth a look. */
    private static final int MANY_NODES = 50;

    private static final int MOST_NODES = 256;

    private static final String NEEDLESS = "a change also moves some keys between unchanged nodes";

    private Candidates() {}

    /** The candidates for a topology. They include its own rule, and that rule planned again. */
    static List<Candidate> of(Topology topology) {
        PlacementRule own = topology.rule();
        long nodes = topology.nodes().stream().filter(Node::isActive).count();
        List<Candidate> candidates = new ArrayList<>();
        boolean known = false;
        for (Candidate each : all(nodes)) {
            boolean kind = each.rule().equals(own)
                    || (each.isPlanned() && each.rule().type().equals(own.type()));
            known |= kind;
            Candidate candidate = kind ? new Candidate(name(own), own, true, limit(own, each)) : each;
            candidates.add(candidate);
            if (kind && each.isPlanned()) {
                candidates.add(new Candidate(name(own) + " replanned", own, false, candidate.limit()));
            }
        }
        if (!known) {
            candidates.add(0, new Candidate(name(own), own, true, "as the topology has it"));
        }
        return candidates;
    }

    private static String limit(PlacementRule own, Candidate kind) {
        boolean otherTable = own instanceof SlotTableRule && !own.equals(SlotTableRule.REDIS_CLUSTER);
        return otherTable ? "its slots are in the document" : kind.limit();
    }

    private static List<Candidate> all(long nodes) {
        List<Candidate> all = new ArrayList<>();
        all.add(candidate(RendezvousRule.NATIVE, "draws once for each node at every lookup"));
        all.add(slots(16));
        if (nodes >= MANY_NODES) {
            all.add(slots(18));
        }
        all.add(candidate(RingRule.NATIVE, "as even as chance; more points are evener and larger"));
        all.add(candidate(capped(nodes), NEEDLESS));
        all.add(candidate(MaglevRule.NATIVE, NEEDLESS));
        all.add(candidate(RingRule.TOKENS, "its points are in the document"));
        all.add(candidate(SlotTableRule.REDIS_CLUSTER, "for clients of Redis Cluster; its slots are in the document"));
        all.add(candidate(JumpRule.NATIVE, "no weights; only the last node of the list may leave"));
        all.add(candidate(ModuloRule.NATIVE, "the baseline: a change moves nearly every key"));
        return all;
    }

    private static Candidate candidate(PlacementRule rule, String limit) {
        return new Candidate(name(rule), rule, false, limit);
    }

    private static Candidate slots(int bits) {
        return candidate(SlotsRule.ofBits(bits), "the number of slots can never change");
    }

    /** Many nodes get more slots. Very many do not, because each change builds this table again. */
    private static SlotsRule capped(long nodes) {
        return SlotsRule.ofBits(nodes >= MANY_NODES && nodes <= MOST_NODES ? 18 : 16)
                .withCapacity(new BigDecimal("1.02"));
    }

    /** Whether each key of a lost node goes to the next node of its preference list, and no other key moves. */
    static boolean isMinimal(PlacementRule rule) {
        if (rule instanceof RingRule ring) {
            boolean dependsOnOthers = ring.hasLabels()
                    && (ring.count().isShare() || ring.label().attributes().contains(Listing.ORDER));
            return !dependsOnOthers && ring.tie() != Tie.BY_POSITION;
        }
        return rule instanceof RendezvousRule
                || rule instanceof SlotTableRule
                || (rule instanceof SlotsRule slots && slots.capacity().isEmpty());
    }

    /** The name of a rule in the output. */
    static String name(PlacementRule rule) {
        if (rule instanceof RingRule ring && ring.spaceOfGivenPoints().isEmpty()) {
            return ring.type() + " of " + ring.points() + " points";
        }
        if (rule instanceof SlotsRule slots) {
            return "slots 2^" + slots.bits()
                    + slots.capacity().map(c -> " to " + c.toPlainString()).orElse("");
        }
        if (rule instanceof SlotTableRule table) {
            return "slot-table " + Wording.count(table.slots());
        }
        if (rule instanceof MaglevRule maglev) {
            return "maglev " + Wording.count(maglev.table());
        }
        return rule.type();
    }
}
