package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the errors for commands and flags that were removed in an earlier release. */
class RemovedArgumentsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bench                                   | clockwise: bench was removed: run bench/run
            bench --size 100 --json                 | clockwise: bench was removed: run bench/run
            check --nodes a,b --routers 3           | clockwise check: --routers was removed: omit it; routers on
            check --routers=3 --nodes a,b           | clockwise check: --routers was removed: omit it; routers on
            compare --nodes a,b --no-time           | clockwise compare: --no-time was removed: omit it
            dialects --markdown                     | clockwise dialects: --markdown was removed: read docs/reference/dialects.md
            plan --nodes a,b --add c --svg ring.svg | clockwise plan: --svg was removed: use --html FILE
            import - --format jedis                 | clockwise import: --format jedis was removed: write a topology
            import - --format libmemcached          | clockwise import: --format libmemcached was removed: write a
            import - --format redis-shards          | clockwise import: --format redis-shards was removed: import the output
            balance --nodes a,b --svg               | clockwise balance: Unknown option: '--svg'
            """)
    void removedArgumentErrorNamesItsReplacement(String command, String start) {
        CommandRun run = CommandRun.of(command.split(" ", -1));
        assertThat(run.err()).startsWith(start).hasLineCount(1);
        assertThat(run.code()).isEqualTo(2);
    }
}
