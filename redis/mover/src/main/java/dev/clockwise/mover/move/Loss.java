package dev.clockwise.mover.move;

import dev.clockwise.topology.document.Member;
import java.util.List;

/**
 * What a recovery loses. The shares of the keys are counted on 100,000 made-up keys. The rest has an in-sync copy.
 *
 * @param members the nodes that are not in sync, or have lost their incarnation, as the recovery publishes them
 * @param restarted the share whose best copy was in sync until its server restarted. It lacks the writes that were not on disk
 * @param outdated the share whose best copy was out of sync. It lacks the writes since then
 * @param gone the share whose holders all came back empty
 */
public record Loss(List<Member> members, double restarted, double outdated, double gone) {

    /** Whether all nodes are in sync. */
    public boolean isNothingToDo() {
        return members.isEmpty();
    }

    /** The share of the keys that have no in-sync copy. */
    public double affected() {
        return restarted + outdated + gone;
    }
}
