package dev.clockwise.cli.recover;

import dev.clockwise.Method;
import dev.clockwise.cli.options.ReplicationJson.MemberJson;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.RecoveryLoss;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The output of {@code recover --json}. The outcome is null if the recovery was not started. */
record RecoverJson(
        String name, String end, Loss loss, @Nullable Outcome outcome) {

    record Loss(
            double affected,
            double gone,
            double outdated,
            double restarted,
            double tied,
            boolean unsharded,
            long onlyCopies,
            Method method,
            List<MemberJson> members) {
        static Loss of(RecoveryLoss loss) {
            return new Loss(
                    loss.affected(),
                    loss.gone(),
                    loss.outdated(),
                    loss.restarted(),
                    loss.tied(),
                    loss.unsharded(),
                    loss.onlyCopies(),
                    Method.COUNTED,
                    MemberJson.of(loss.members()));
        }
    }

    record Outcome(long version, @Nullable String problem, long keys, long bytes, long tookMillis, List<String> notes) {
        static Outcome of(MoveOutcome outcome) {
            String problem =
                    outcome.problem() == null ? null : RecoverText.describeFailure(outcome, "clockwise recover");
            return new Outcome(
                    outcome.revision().version(),
                    problem,
                    outcome.keys(),
                    outcome.bytes(),
                    outcome.duration().toMillis(),
                    outcome.notes());
        }
    }

    static RecoverJson of(TopologyLocation store, String status, RecoveryLoss loss, @Nullable MoveOutcome outcome) {
        return new RecoverJson(store.toString(), status, Loss.of(loss), outcome == null ? null : Outcome.of(outcome));
    }
}
