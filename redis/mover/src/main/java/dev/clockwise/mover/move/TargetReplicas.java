package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.wire.reply.InfoReply;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Waits until Redis' own replicas of the targets have the copy. Else a failover there would lose it. */
final class TargetReplicas {

    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Pattern REPLICA = Pattern.compile("ip=([^,]*),port=(\\d+),state=(\\w+),offset=(\\d{1,18}).*");

    private final Job job;
    private final List<AsyncNodeClient> targets;
    private final List<InfoReply> before;

    /** Counts the replicas. A copy can overflow a replica's output buffer, and then its primary lists it no more. */
    TargetReplicas(Job job, List<AsyncNodeClient> targets) {
        this.job = job;
        this.targets = targets;
        before = job.waits().each(targets, line -> line.info("replication"));
    }

    /** Returns when each target has as many replicas as before, and they have all that it has now. */
    void await() {
        Waits waits = job.waits();
        List<InfoReply> first = waits.each(targets, line -> line.info("replication"));
        long start = waits.nanoTime();
        for (int i = 0; i < targets.size(); i++) {
            AsyncNodeClient target = targets.get(i);
            long expected = connected(before.get(i));
            long written = first.get(i).number("master_repl_offset");
            for (String late = late(first.get(i), written, expected);
                    !late.isEmpty();
                    late = late(waits.await(target.info("replication")), written, expected)) {
                if (waits.since(start).compareTo(PATIENCE) > 0) {
                    giveUp(
                            job,
                            late + " of node " + target.node().quotedId() + " lacks the copy after "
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

    private static long connected(InfoReply info) {
        return info.number("connected_slaves");
    }

    /** Names a replica that has not acknowledged this offset; empty if there is none. */
    private static String late(InfoReply info, long offset, long expected) {
        for (String field : info.fields().values()) {
            Matcher replica = REPLICA.matcher(field);
            if (replica.matches()
                    && !(replica.group(3).equals("online") && Long.parseLong(replica.group(4)) >= offset)) {
                return "replica " + replica.group(1) + ":" + replica.group(2);
            }
        }
        return connected(info) < expected ? "a disconnected replica" : "";
    }
}
