package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.cli.trial.OutageApplication.Outcome;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.Generated;
import dev.clockwise.testkit.Peer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that workers and subscribers with stock settings survive outages behind a router as they do on one Redis, and that
 * "Restarts and outages" in docs/reference/choosing-keys.md has the outcomes.
 */
@Tag("long")
class OutageTrialTest {
    private static final List<OutageFramework> ALL = List.of(OutageFramework.values());
    private static final Duration DOWNTIME = Duration.ofSeconds(10);

    /** The outcomes of a crash and restart of one Redis, with which every event is compared. Measured once. */
    private static final Map<OutageFramework, Outcome> DIRECT = new EnumMap<>(OutageFramework.class);

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private interface Scenario {
        void run(OutageScenarios scenarios) throws Exception;
    }

    enum Event {
        SERVER_RESTART("Server restart"),
        SENTINEL_FAILOVER("Sentinel failover"),
        REPLICATED_FAILOVER("Replicated failover"),
        ROUTER_RESTARTS("Router restarts"),
        CACHE_NODE_OUTAGE("Cache node outage");

        private final String column;

        Event(String column) {
            this.column = column;
        }

        private Scenario scenario() {
            return switch (this) {
                case SERVER_RESTART -> OutageScenarios::restartServer;
                case SENTINEL_FAILOVER -> OutageScenarios::failOverWithSentinel;
                case REPLICATED_FAILOVER -> OutageScenarios::failOverWithReplication;
                case ROUTER_RESTARTS -> OutageScenarios::restartRouters;
                case CACHE_NODE_OUTAGE -> OutageScenarios::restartCacheNode;
            };
        }
    }

    /** The downtime exceeds the time for which a router waits for a node. */
    @Test
    void queueAndSubscriberSurviveAServerRestart() throws Exception {
        OutageScenarios run = run(
                OutageScenarios::restartServer,
                List.of(OutageFramework.BULLMQ, OutageFramework.SUBSCRIBER),
                Duration.ofSeconds(3));

        assertThat(run.workload.outcomes().values()).as("%s", run).containsOnly(Outcome.SURVIVES);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("exhaustive")
    void applicationsSurviveAsOnOneRedis(Event event) throws Exception {
        if (DIRECT.isEmpty()) {
            OutageScenarios direct = run(OutageScenarios::restartDirectRedis, ALL, DOWNTIME);
            assertDocumented("One Redis", direct);
            DIRECT.putAll(direct.workload.outcomes());
        }

        OutageScenarios routed = run(event.scenario(), ALL, DOWNTIME);

        // On one Redis, nothing corresponds to the outage of a cache node.
        routed.workload
                .outcomes()
                .forEach((framework, outcome) -> assertThat(outcome)
                        .as("%s in %s: %s", framework, event, routed)
                        .isGreaterThanOrEqualTo(
                                event == Event.CACHE_NODE_OUTAGE ? Outcome.SURVIVES : DIRECT.get(framework)));
        assertDocumented(event.column, routed);
    }

    private OutageScenarios run(Scenario scenario, List<OutageFramework> frameworks, Duration downtime)
            throws Exception {
        frameworks.stream().flatMap(OutageFramework::peers).forEach(Peer::require);
        OutageScenarios scenarios = new OutageScenarios(fleet, frameworks, downtime);
        scenario.run(scenarios);
        scenarios.workload.awaitOutcomes();
        fleet.closeAll();
        return scenarios;
    }

    private static void assertDocumented(String column, OutageScenarios run) throws IOException {
        List<List<String>> table = Files.readAllLines(Generated.path("docs/reference/choosing-keys.md")).stream()
                .dropWhile(line -> !line.equals("## Restarts and outages"))
                .dropWhile(line -> !line.startsWith("|"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> List.of(line.split(" *\\| *", -1)))
                .toList();
        int index = table.get(0).indexOf(column);
        assertThat(table.stream().skip(2).map(row -> row.get(1) + ": " + row.get(index)))
                .as("the column \"%s\", after %s", column, run)
                .containsExactlyElementsOf(run.workload.outcomes().entrySet().stream()
                        .map(entry -> entry.getKey().title + ": "
                                + entry.getValue()
                                        .name()
                                        .toLowerCase(Locale.ROOT)
                                        .replace('_', ' '))
                        .toList());
    }
}
