package dev.clockwise.cli.chaos;

import dev.clockwise.Node;
import dev.clockwise.cli.trial.RespCalls;
import dev.clockwise.testkit.TestClient;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares the health that a router reports with the share of probe commands that it actually serves. */
final class HealthCheck {
    private static final String READ = "GET probe:%d";
    private static final String WRITE = "SET probe:%d value PX 500";
    private static final int PROBES = 256;

    /** Four standard deviations of a share that is counted on {@link #PROBES} random keys. */
    private static final double TOLERANCE = 0.125;

    private final Testbed testbed;

    private record Report(String state, double readable, double writable, String problems, boolean ready) {}

    HealthCheck(Testbed testbed) {
        this.testbed = testbed;
    }

    /** Returns how the router's health contradicts the probes or the conditions. */
    Optional<String> findMismatch(Machine router, Conditions conditions) {
        try {
            return findMismatch(router, conditions, fetchReport(router));
        } catch (IOException e) {
            return Optional.of(router + " does not respond: " + e);
        }
    }

    /** Returns why the router is not healthy, or fails commands although it is. */
    Optional<String> findProblem(Machine router, Conditions conditions) {
        try {
            Report report = fetchReport(router);
            return report.state().equals("healthy")
                    ? findMismatch(router, conditions, report)
                    : Optional.of(router + " reports " + report);
        } catch (IOException e) {
            return Optional.of(router + " does not respond: " + e);
        }
    }

    /** Returns a finding unless the router reports that the node has lost its data. */
    Optional<String> findUnreportedLoss(Machine router, Node node) throws IOException {
        return fetchHealth(router).path("problems").valueStream().anyMatch(problem -> isLossOf(node, problem))
                ? Optional.empty()
                : Optional.of(router + " does not report that " + node.id() + " has lost its data");
    }

    /** Returns how many probes a router fails that should serve every key. */
    Optional<String> findRefusal(Machine router) throws IOException {
        double served = Math.min(probe(router, READ), probe(router, WRITE));
        return served == 1 ? Optional.empty() : Optional.of(router + " serves only " + served + " of the probes");
    }

    private Optional<String> findMismatch(Machine router, Conditions conditions, Report report) throws IOException {
        boolean needsStore = testbed.backend instanceof ReplicatedBackend;
        if (report.state().equals("healthy")
                && !(needsStore ? conditions.mayPublish(router) : conditions.reachesStore(router))) {
            return Optional.of(router + " is healthy, although it cannot use the store");
        }
        if (report.problems().contains("\"isolated\"") && conditions.hasIntactStoreAccess(router)) {
            return Optional.of(router + " refuses reads as isolated, although it reaches the store");
        }
        double readable = probe(router, READ);
        double writable = probe(router, WRITE);
        return matches(report.readable(), readable)
                        && matches(report.writable(), writable)
                        && report.ready() == (readable > 0)
                ? Optional.empty()
                : Optional.of(router + " serves " + readable + " of the reads and " + writable
                        + " of the writes, but reports " + report);
    }

    private static boolean matches(double reported, double counted) {
        return (reported == 0 || reported == 1) ? counted == reported : Math.abs(reported - counted) <= TOLERANCE;
    }

    private JsonNode fetchHealth(Machine router) throws IOException {
        return JsonMapper.shared()
                .readTree(testbed.queryAdmin(router, "/ready").body())
                .at("/health/0");
    }

    private static boolean isLossOf(Node node, JsonNode problem) {
        return problem.path("cause").asString().equals("data-lost")
                && problem.path("node").asString().equals(node.id());
    }

    private boolean isTrueLoss(JsonNode problem) {
        return testbed.source().current().topology().nodes().stream()
                .anyMatch(node -> isLossOf(node, problem) && testbed.backend.mayReportLoss(node));
    }

    /** A router counts as healthy if it reports nothing but losses that did happen. */
    private Report fetchReport(Machine router) throws IOException {
        JsonNode health = fetchHealth(router);
        JsonNode problems = health.path("problems");
        return new Report(
                !problems.isEmpty() && problems.valueStream().allMatch(this::isTrueLoss)
                        ? "healthy"
                        : health.path("state").asString(),
                health.path("readableShare").asDouble(),
                health.path("writableShare").asDouble(),
                problems.toString(),
                testbed.queryAdmin(router, "/readyz").status() == 200);
    }

    private static double probe(Machine router, String command) throws IOException {
        List<String> commands = ThreadLocalRandom.current()
                .ints(PROBES)
                .mapToObj(command::formatted)
                .toList();
        try (TestClient client = Testbed.connect(router)) {
            return (double) RespCalls.callAll(client, commands).stream()
                            .filter(reply -> !reply.startsWith("-"))
                            .count()
                    / PROBES;
        } catch (EOFException outage) {
            return 0; // a router that has not discovered its cluster yet knows one node, and closes the connection
        }
    }
}
