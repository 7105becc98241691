package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the command lines that users of other tools try first. */
class FirstAttemptsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            plan --nodes 4 --add 1       | --nodes 4 is one node with the id "4", not a number of nodes
            balance --nodes 10           | --nodes 10 is one node with the id "10", not a number of nodes
            plan --nodes a,b --add 2     | --add 2 is one node with the id "2", not a number of nodes
            compare --nodes a,b --add 2  | --add 2 is one node with the id "2", not a number of nodes
            """)
    void loneNumberIsAnIdAndGetsAWarning(String line, String warning) {
        assertThat(CommandRun.expecting(0, line).err()).contains("warning: " + warning, "node-1,node-2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "plan --nodes 1,2,3 --add 4",
                "plan --nodes 4=1 --add a",
                "plan --nodes a,b --add 2=1",
                "plan --nodes a,b --add 1,2",
                "plan --nodes a,b --add 1 --add 2"
            })
    void deliberateNumericIdsGetNoWarning(String line) {
        assertThat(CommandRun.expecting(0, line).err()).isEmpty();
    }

    @Test
    void loneNumberKeepsItsMapping() {
        assertThat(CommandRun.expecting(0, "plan --nodes 4 --add 1 --json").text())
                .isEqualTo(CommandRun.expecting(0, "plan --nodes 4=1 --add 1=1 --json")
                        .text());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            help                | --help
            help help           | --help
            help move           | move --help
            help topology show  | topology show --help
            topology help show  | topology show --help
            topology help       | topology --help
            """)
    void helpCommandPrintsTheHelp(String line, String equivalent) {
        assertThat(CommandRun.expecting(0, line).text())
                .isEqualTo(CommandRun.expecting(0, equivalent).text());
    }

    @Test
    void helpIsStillAValidKey() {
        assertThat(CommandRun.expecting(0, "owner help --nodes a").text()).isEqualTo("help\ta\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            help reshard                             | unknown command 'reshard': did you mean move?
            plan --nodes a,b --add c --replicas 2    | unknown option '--replicas': use --copies N
            owner --nodes a,b --replicas=2 k         | unknown option '--replicas': use --copies N
            compare --nodes a,b --replicas 2         | unknown option '--replicas': set "replicas: N" in a topology file
            plan --nodes a,b --add c --vnodes 100    | unknown option '--vnodes': use --points N
            balance --nodes a,b --virtual-nodes=100  | unknown option '--virtual-nodes': use --points N
            move -t t.yaml --vnodes 100              | unknown option '--vnodes': use --placement "{ type: ring, points: N }"
            balance --nodes a,b --algorithm jump     | unknown option '--algorithm': use --placement TYPE
            dialects --vnodes 100                    | Unknown option: '--vnodes'
            """)
    void errorNamesWhatWasMeant(String line, String message) {
        assertThat(CommandRun.expecting(2, line).err()).contains(message).hasLineCount(1);
    }
}
