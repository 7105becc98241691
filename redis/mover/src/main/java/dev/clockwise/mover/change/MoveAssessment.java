package dev.clockwise.mover.change;

import dev.clockwise.ShardPrefix;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.MovePlan;
import dev.clockwise.mover.preflight.PrefixCheck;
import dev.clockwise.mover.preflight.Preflight;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.mover.preflight.RehearsalCheck;
import dev.clockwise.mover.preflight.TrafficCheck;
import java.util.List;

/** Collects the findings of a move of a standalone fleet. Methods block. Not thread-safe. */
public final class MoveAssessment {
    private final MovePlan plan;
    private final MoveOptions options;
    private final boolean allKeys;

    private List<ShardPrefix> prefixesToUnshard = List.of();

    /** Creates an assessment. With {@code allKeys}, it looks for big keys among all keys instead of a sample. */
    public MoveAssessment(MovePlan plan, MoveOptions options, boolean allKeys) {
        this.plan = plan;
        this.options = options;
        this.allKeys = allKeys;
    }

    /** Checks the topologies and the servers. */
    public Preflight checkServers() {
        return plan.preflight(options, allKeys);
    }

    /** Adds the findings on how clients use keys. The records are read last, so that they cover the sample. */
    public Preflight checkKeyUse(Preflight surveyed) {
        if (surveyed.hasFinding(PreflightFinding.Level.REFUSED)) {
            return surveyed;
        }
        Preflight sampled = TrafficCheck.addTo(surveyed, plan.current(), plan.after(), options.nodeOptions())
                .withFindings(PrefixCheck.check(plan.current().topology(), plan.after(), options.nodeOptions()));
        RehearsalCheck rehearsal = readRehearsal();
        prefixesToUnshard = rehearsal.prefixesToUnshard();
        return sampled.withFindings(rehearsal.findings());
    }

    /** Returns the shard prefixes under which the commands that {@link #checkKeyUse} has found would fail. */
    public List<ShardPrefix> prefixesToUnshard() {
        return prefixesToUnshard;
    }

    /** Checks the servers and the routers' records again, without another sample of the traffic. */
    public List<PreflightFinding> repeat() {
        return checkServers().withFindings(readRehearsal().findings()).findings();
    }

    private RehearsalCheck readRehearsal() {
        return RehearsalCheck.of(plan.current(), plan.after(), options.nodeOptions());
    }
}
