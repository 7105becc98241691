package dev.clockwise.cli.move;

import dev.clockwise.mover.move.LastMove;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes a command that is run again after it was killed behind its switch. */
final class Rerun {

    /** The options that name the change, in a command as the history keeps it. */
    private static final Pattern GOAL = Pattern.compile(
            "--reverse\\b|--(add|remove|weight|zone|address|replace|placement|replicas)[= ]('[^']*'|\\S+)");

    private Rerun() {}

    /** The last move, if this command made it and has not finished its cleanup. */
    static Optional<LastMove> unfinished(TopologySource source, MoveOptions options) {
        Revision present = source.current();
        List<String> goal = goal(options.command());
        if (goal.isEmpty() || present.next().isPresent()) {
            return Optional.empty();
        }
        return LastMove.in(source)
                .filter(last -> goal(last.command()).equals(goal)
                        && GoalOptions.same(last.after(), present.topology())
                        && last.hasLeftovers(present, options.nodes()));
    }

    private static List<String> goal(String command) {
        return GOAL.matcher(command)
                .results()
                .map(option -> option.group(1) == null ? option.group() : option.group(1) + " " + option.group(2))
                .sorted()
                .toList();
    }
}
