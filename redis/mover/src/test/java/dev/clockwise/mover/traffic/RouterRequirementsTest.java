package dev.clockwise.mover.traffic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.wire.internal.command.CommandTable;
import dev.clockwise.wire.resp.Value;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how module commands are reported. */
class RouterRequirementsTest {
    /** Redis 8 declares no key for a search, and older releases of the module declare the index as one. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void searchCommandsAreUnsupported(int keyIndex) throws IOException {
        CommandTable table =
                CommandTable.redis7().learn(list(command("FT.SEARCH", keyIndex), command("FT.SUGLEN", 1)), "a");
        TrafficAnalyzer traffic = new TrafficAnalyzer(table, operation -> {});
        String log = """
                1.000001 [0 c:1] "FT.SEARCH" "index" "word"
                1.000002 [0 c:1] "FT.SUGLEN" "dictionary"
                """;

        MonitorLogReader.read(new ByteArrayInputStream(log.getBytes(UTF_8)), traffic);

        assertThat(traffic.requirements().unsupported()).containsOnlyKeys("FT.SEARCH");
        assertThat(traffic.requirements().unsupported().get("FT.SEARCH")).contains("use a topology with one node");
    }

    /** Returns an entry of the reply to COMMAND. */
    private static Value command(String name, int keyIndex) {
        Value key = new Value.Number(keyIndex);
        return list(text(name), new Value.Number(-2), list(text("readonly")), key, key, key);
    }

    private static Value list(Value... values) {
        return new Value.Values((byte) '*', List.of(values));
    }

    private static Value text(String text) {
        return new Value.Text(text.getBytes(UTF_8));
    }
}
