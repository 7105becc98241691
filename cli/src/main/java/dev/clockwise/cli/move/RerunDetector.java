package dev.clockwise.cli.move;

import dev.clockwise.mover.move.LastMove;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Detects that a {@code move} command is being rerun after it was killed between cutover and the end of cleanup. */
final class RerunDetector {

    /** Matches the options that define the change, in a command line recorded in the topology history. */
    private static final Pattern CHANGE_OPTION = Pattern.compile(
            "--reverse\\b|--(add|remove|weight|zone|address|replace|placement|replicas)[= ]('[^']*'|\\S+)");

    private RerunDetector() {}

    /** Returns the last move if it made the same change as this command and its cleanup is incomplete. */
    static Optional<LastMove> findUnfinished(TopologySource source, MoveOptions options) {
        Revision current = source.current();
        List<String> changes = changeOptions(options.command());
        if (changes.isEmpty() || current.next().isPresent()) {
            return Optional.empty();
        }
        return LastMove.find(source)
                .filter(last -> changeOptions(last.command()).equals(changes)
                        && MoveTargetOptions.equalIgnoringEpoch(last.after(), current.topology())
                        && last.hasLeftovers(current, options.nodeOptions()));
    }

    private static List<String> changeOptions(String command) {
        return CHANGE_OPTION
                .matcher(command)
                .results()
                .map(option -> option.group(1) == null ? option.group() : option.group(1) + " " + option.group(2))
                .sorted()
                .toList();
    }
}
