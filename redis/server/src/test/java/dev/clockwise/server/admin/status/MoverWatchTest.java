package dev.clockwise.server.admin.status;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.inspect.MoveReport;
import dev.clockwise.wire.internal.reply.ClientEntry;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MoverWatchTest {

    private static final Optional<MoveReport> COPYING = Optional.of(new MoveReport("copy", 1, 2, List.of()));

    private final MoverWatch watch = new MoverWatch(false, 0);

    private MoveState stateAt(int second) {
        return Objects.requireNonNull(watch.observe(true, SECONDS.toNanos(second)))
                .state();
    }

    private MoveState readAt(int second, Optional<MoveReport> report) {
        watch.onClientList(report, SECONDS.toNanos(second));
        return stateAt(second);
    }

    @Test
    void moverThatHasNotReportedYetIsRunningUntilTheGracePeriodEnds() {
        assertThat(readAt(100, Optional.empty())).isEqualTo(MoveState.RUNNING);
        assertThat(readAt(103, Optional.empty())).isEqualTo(MoveState.RUNNING);
        assertThat(readAt(104, Optional.empty())).isEqualTo(MoveState.STALLED);
    }

    @Test
    void moverThatDisappearsIsStalledUntilOneReportsAgain() {
        assertThat(readAt(100, COPYING)).isEqualTo(MoveState.RUNNING);
        assertThat(readAt(101, Optional.empty())).isEqualTo(MoveState.RUNNING);
        assertThat(readAt(104, Optional.empty())).isEqualTo(MoveState.STALLED);
        assertThat(readAt(105, COPYING)).isEqualTo(MoveState.RUNNING);
    }

    @Test
    void withoutARecentClientListTheStateIsUnknown() {
        readAt(100, COPYING);
        assertThat(stateAt(107)).isEqualTo(MoveState.UNKNOWN);
    }

    @Test
    void moveThatPredatesTheRouterGetsNoGracePeriod() {
        MoverWatch restarted = new MoverWatch(true, 0);
        restarted.onClientList(Optional.empty(), 0);
        assertThat(restarted.observe(true, 0)).isEqualTo(new MoverWatch.Observation(MoveState.STALLED, null));
    }

    @Test
    void cleanupIsRunningOnlyWhileItsMoverIsConnected() {
        watch.onClientList(COPYING, 0);
        assertThat(watch.observe(false, 0)).isNotNull();
        watch.onClientList(Optional.empty(), 1);
        assertThat(watch.observe(false, 1)).isNull();
    }

    @Test
    void openConnectionOfASuspendedMoverIsNoReport() {
        String client = "id=1 name=clockwise:progress:copy,1,2 age=99 idle=%d flags=N";
        assertThat(MoveReport.findIn(ClientEntry.parseList(client.formatted(0))))
                .isEqualTo(COPYING);
        assertThat(MoveReport.findIn(ClientEntry.parseList(client.formatted(6))))
                .isEmpty();
    }
}
