package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Waits until Redis' own replicas of the targets have the copy. Else a failover there would lose it. */
final class TargetReplicas {

    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Pattern REPLICA = Pattern.compile("ip=([^,]*),port=(\\d+),state=(\\w+),offset=(\\d{1,18}).*");

    private TargetReplicas() {}

    /** Returns when each connected replica has all that its primary has now. */
    static void await(Job job, List<AsyncNodeClient> targets) {
        Waits waits = job.waits();
        List<Map<String, String>> first = waits.each(targets, line -> line.fields("replication"));
        long start = waits.nanoTime();
        for (int i = 0; i < targets.size(); i++) {
            AsyncNodeClient target = targets.get(i);
            long written = Long.parseLong(first.get(i).getOrDefault("master_repl_offset", "0"));
            for (String late = late(first.get(i), written);
                    !late.isEmpty();
                    late = late(waits.await(target.fields("replication")), written)) {
                if (waits.since(start).compareTo(PATIENCE) > 0) {
                    giveUp(
                            job,
                            "replica " + late + " of node " + target.node().quotedId() + " lacks the copy after "
                                    + PATIENCE.toSeconds() + " s");
                    break;
                }
                waits.pause(POLL);
            }
        }
    }

    private static void giveUp(Job job, String problem) {
        if (!job.options().forced()) {
            throw new MoveException(problem + ": repair or detach it and run the move again, or add --force");
        }
        job.tally().note(problem);
    }

    /** The address of a replica that has not acknowledged this offset; empty if there is none. */
    private static String late(Map<String, String> info, long offset) {
        for (String field : info.values()) {
            Matcher replica = REPLICA.matcher(field);
            if (replica.matches()
                    && !(replica.group(3).equals("online") && Long.parseLong(replica.group(4)) >= offset)) {
                return replica.group(1) + ":" + replica.group(2);
            }
        }
        return "";
    }
}
