package dev.clockwise.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.KeyHistory.Call;
import dev.clockwise.testkit.KeyHistory.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the linearizability checker. Calls are written as {@code KIND:text:start:end}, and an end of {@code ?} means
 * that the outcome is unknown.
 */
class KeyHistoryTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            concurrent       | true  | APPEND:(1):0:5 APPEND:(2):1:6 READ:(2)(1):7:8
            out of order     | false | APPEND:(1):0:1 APPEND:(2):2:3 READ:(2)(1):7:8
            lost             | false | APPEND:(1):0:1 READ::2:3
            duplicated       | false | APPEND:(1):0:? READ:(1)(1):2:3
            stale read       | false | SET:(1):0:1 SET:(2):2:9 READ:(2):3:4 READ:(1):5:6
            resurrected      | false | SET:(1):0:1 DELETE::2:3 READ:(1):4:5
            unknown, late    | true  | APPEND:(1):0:? READ::2:3 READ:(1):4:5
            unknown, never   | true  | SET:(1):0:1 DELETE::2:? READ:(1):4:5
            unknown, swapped | true  | APPEND:(1):0:? APPEND:(2):1:? READ:(2)(1):4:5
            unknown, undone  | false | APPEND:(1):0:? APPEND:(2):1:? READ:(2)(1):4:5 READ:(2):6:7
            unknown, twice   | false | DELETE::0:? SET:(1):1:2 READ::3:4 SET:(2):5:6 READ::7:8
            popped twice     | false | APPEND:(1):0:1 POP:(1):2:5 POP:(1):3:6
            popped unseen    | true  | APPEND:(1):0:? APPEND_WATCHED:(1)(2):1:? POP::2:? READ:(2):4:5
            popped, the rest | true  | SET:(1):0:1 APPEND:(2):2:3 APPEND:(3):4:5 POP:(1):6:7 READ:(2)(3):8:9
            past its expiry  | false | SET:(1):0:1 EXPIRE:(1):5:5 READ:(1):6:7
            expired unseen   | true  | SET:(1):0:1 SET:(2):2:? EXPIRE:(2):5:? READ::6:7
            a missed WATCH   | false | APPEND:(1):0:1 APPEND_WATCHED:(2):2:3
            """)
    void checksHistoriesForLinearizability(String name, boolean linearizable, String calls) {
        assertThat(parseHistory(calls).violation().isEmpty()).as(name).isEqualTo(linearizable);
    }

    /** The value is observed at time 5. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            acknowledged     | true  | (1)    | APPEND:(1):0:1
            missing          | false | ''     | APPEND:(1):0:1
            in flight        | true  | (1)    | APPEND:(1):0:1 APPEND:(2):2:7
            applied early    | true  | (1)(2) | APPEND:(1):0:1 APPEND:(2):2:7
            from the future  | false | (1)    | APPEND:(1):6:7
            rolled back      | true  | (1)    | APPEND:(1):0:? READ::6:7
            read before      | false | ''     | APPEND:(1):0:? READ:(1):2:3
            """)
    void checksReadsOfUnconfirmedWrites(String name, boolean linearizable, String value, String calls) {
        KeyHistory history = parseHistory(calls);
        history.observe("here", value, 5, 5);
        assertThat(history.violation().isEmpty()).as(name).isEqualTo(linearizable);
    }

    @ParameterizedTest
    @CsvSource({"2, true", "4, false"})
    void checksOnlyCallsBeforeTheCutoff(long cutoff, boolean linearizable) {
        KeyHistory history = parseHistory("APPEND:(1):0:1 READ::2:3");
        history.cut(cutoff);
        assertThat(history.violation().isEmpty()).isEqualTo(linearizable);
    }

    /** Each expiry may or may not have happened. The search must not try all 2^40 combinations. */
    @Test
    void findsStaleReadAfterManyUnknownOutcomes() {
        KeyHistory history = parseHistory("READ:(0):100:101");
        for (long time = 0; time < 80; time += 2) {
            history.add(new Call(Kind.SET, "(" + time + ")", time, time + 1));
            history.add(new Call(Kind.EXPIRE, "(" + time + ")", time, KeyHistory.UNKNOWN));
        }
        assertThat(history.violation().orElseThrow()).startsWith("READ gave \"(0)\"");
    }

    private static KeyHistory parseHistory(String calls) {
        KeyHistory history = new KeyHistory();
        for (String call : calls.split(" ", -1)) {
            String[] parts = call.split(":", -1);
            long end = parts[3].equals("?") ? KeyHistory.UNKNOWN : Long.parseLong(parts[3]);
            history.add(new Call(Kind.valueOf(parts[0]), parts[1], Long.parseLong(parts[2]), end));
        }
        return history;
    }
}
