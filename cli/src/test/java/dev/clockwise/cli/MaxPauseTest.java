package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MaxPauseTest {

    @Test
    void preflightWarnsOfALimitBelowTheEstimate(@TempDir Path folder) throws Exception {
        try (ReplicatedSite site = new ReplicatedSite(folder, 1, 1)) {
            site.callNode("a", "EVAL for\ti=1,20000\tdo\tredis.call('XADD',KEYS[1],'*','f',i)end 1 events");
            String move = "move --all-keys --replace a=" + site.start("b") + " --max-pause ";
            assertThat(site.run(1, move + "150ms").text()).contains("warning (max-pause): the big key events");
            assertThat(site.run(1, move + "1m").text()).doesNotContain("(max-pause)");
            assertThat(site.run(2, move + "5").err()).contains("from 1ms to 10m");
            assertThat(site.run(2, "move --cancel --max-pause 5s").err()).contains("does not apply to --cancel");
        }
    }
}
