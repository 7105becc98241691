package dev.clockwise.cli;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The first line of {@code status} must not contradict the state that it starts with. */
@Tag("long")
class StatusTitleTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void warningOfAHealthyFleetAppearsOnlyInTheAdvice() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", transactions: split");

        eventually(() -> assertThat(CommandRun.expecting(
                                0, "status --admin " + router.admin().url())
                        .text())
                .startsWith("HEALTHY: All keys are served.")
                .containsOnlyOnce("Transactions are split without a hash tag."));
    }
}
