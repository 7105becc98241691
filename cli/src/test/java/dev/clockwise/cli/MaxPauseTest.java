package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.TestFleet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MaxPauseTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @Test
    void preflightWarnsOfALimitBelowTheEstimate() throws Exception {
        operator.startNodes(1, 1);
        fleet.server("a").eval("for i = 1, 20000 do redis.call('XADD', KEYS[1], '*', 'f', i) end", "events");
        String move = "move --all-keys --replace a=" + fleet.startNode("b").address() + " --max-pause ";
        assertThat(operator.run(1, move + "150ms").text()).contains("warning (max-pause): the big key events");
        assertThat(operator.run(1, move + "1m").text()).doesNotContain("(max-pause)");
        assertThat(operator.run(2, move + "5").err()).contains("from 1ms to 10m");
        assertThat(operator.run(2, "move --cancel --max-pause 5s").err()).contains("does not apply to --cancel");
    }
}
