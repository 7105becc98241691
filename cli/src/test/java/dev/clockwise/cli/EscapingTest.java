package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EscapingTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "owner -n 2 k",
                "explain -n 2 k",
                "balance",
                "plan --remove ID",
                "plan --add ID",
                "compare --remove ID",
                "check --load ID=9,b=1"
            })
    void controlCharactersInIdsAreEscaped(String verb) {
        CommandRun run = CommandRun.atTerminal(
                (verb + " --nodes ID,b").replace("ID", "a\u001b[2J").split(" ", -1));
        assertThat(run.text() + run.err()).contains("a\\x1b[2J").doesNotContain("\u001b[2J", "\\x1b[0m");
    }
}
