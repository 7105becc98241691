package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.clockwise.server.admin.status.FleetStatus;
import dev.clockwise.server.admin.status.Headline;
import dev.clockwise.server.admin.status.HealthHeadlines;
import dev.clockwise.server.json.Json;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.Resources;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The advice that {@code clockwise status} combines from fixed {@code /status} responses. */
class StatusAdviceTest {

    private static final String REFUSED = "Connection refused";
    private static final String TIMEOUT = "connection timed out";
    private static final String REPLACE_COMMAND =
            "clockwise move -t etcd://store/cache --nodes-ca /ca.pem --replace a=rediss://HOST:PORT";

    @RegisterExtension
    private final Resources resources = new Resources();

    @Test
    void failedOverNodeThatNoRouterReachesIsReplacedOnce() throws IOException {
        String admins =
                serve(failoverResponse(REFUSED), failoverResponse(REFUSED).with("cluster", "alias"));

        assertThat(commands(admins)).containsExactly(REPLACE_COMMAND);
        assertThat(status(admins)).containsOnlyOnce("next: ").contains("Start the server if it has stopped");
    }

    @Test
    void nodeThatAnotherRouterReachesIsANetworkProblem() throws IOException {
        String partitionedRouter = serve(failoverResponse(TIMEOUT));
        String admins = partitionedRouter + "," + serve(new Response().node("a", "up", "out-of-sync"));

        assertThat(commands(admins)).isEmpty();
        assertThat(advice(admins).toString())
                .contains("a is unreachable from " + partitionedRouter, "network")
                .doesNotContain("Start");
    }

    @Test
    void nodeThatOnlyOneRouterLacksIsNotCountedWithADeadOne() throws IOException {
        String partitionedRouter = serve(failoverResponse(TIMEOUT).down("b", "out-of-sync", TIMEOUT));
        String admins = partitionedRouter + "," + serve(failoverResponse(TIMEOUT));

        assertThat(advice(admins).findValuesAsString("title"))
                .hasSize(2)
                .anyMatch(title -> title.startsWith("b is unreachable from " + partitionedRouter))
                .anyMatch(title -> title.startsWith("a is "));
    }

    @Test
    void headlinesThatDifferInACountAreMergedAndKeepTheirCommand() throws IOException {
        String command = "clockwise move -t t.yaml --databases 4";
        String admins = serve(
                new Response().headline("warning", "unserved-keys", "196 keys are not served.", command),
                new Response().headline("warning", "unserved-keys", "246 keys are not served.", command));

        assertThat(advice(admins)).hasSize(1);
        assertThat(commands(admins)).containsExactly(command);
    }

    @Test
    void hotKeyDoesNotHideARunningMoveFromTheFirstLine() throws IOException {
        Response response = new Response().headline("warning", "hot", "A hot key causes 90.0 % of a’s load.", "");
        ObjectNode hotKey = ((ObjectNode) response.fleet.at("/headlines/0")).deepCopy();
        response.headline("working", "move", "20.0 % of keys are moving.", "")
                .fleet
                .withArray("headlines")
                .insert(0, hotKey);

        assertThat(CommandRun.expecting(0, "status --admin " + serve(response)).text())
                .startsWith("HEALTHY: 20.0 % of keys are moving.")
                .contains("A hot key causes");
    }

    @Test
    void stalledMoveIsOneWarningForAllRouters() throws IOException {
        String cancel = "clockwise move -t t.yaml --cancel";
        Response stalled = new Response().headline("warning", "move", "A move has stalled.", cancel);
        String admins = serve(stalled, stalled);

        assertThat(status(admins)).startsWith("WARNING").contains("next: " + cancel);
        assertThat(advice(admins).findValuesAsString("title")).containsExactly("A move has stalled.");
        assertThat(commands(admins)).containsExactly(cancel);
    }

    @Test
    void partitionIsDescribedForEachRouterAndNotAsALossOfCopies() throws IOException {
        String servingRouter = serve(failoverResponse(TIMEOUT));
        String partitionedRouter = serve(new Response()
                .node("a", "up", "out-of-sync")
                .problem("no-in-sync-copy", null, "no copy", 1)
                .down("b", "in-sync", TIMEOUT)
                .down("c", "in-sync", TIMEOUT));

        assertThat(advice(servingRouter + "," + partitionedRouter).findValuesAsString("title"))
                .containsExactly(
                        "b, c are unreachable from " + partitionedRouter + ". 100.0 % of keys fail at "
                                + partitionedRouter + ".",
                        "a is unreachable from " + servingRouter + ".");
        assertThat(advice(servingRouter + "," + partitionedRouter).get(0).toString())
                .contains("All keys are served by " + servingRouter);
    }

    @Test
    void routerThatServesReadsUnderAnOutdatedVersionIsReported() throws IOException {
        Response outdatedResponse =
                new Response().with("storeAway", "timeout").problem("stale-topology", null, "timeout", 0);
        outdatedResponse.fleet.put("version", 6);

        assertThat(advice(serve(outdatedResponse, new Response())).toString())
                .contains("may be returning stale values");
    }

    @Test
    void nodeThatWaitsForTheStoreIsNotReportedAsUnreachable() throws IOException {
        Response response = new Response().node("a", "down", "in-sync").problem("stale-topology", "a", "no fence", 0);
        response.fieldsOf("a").put("waitingForStore", true);

        assertThat(status(serve(response)))
                .contains("a is waiting for the topology store", "Start the store")
                .doesNotContain("paused or unreachable");
    }

    @Test
    void silentNodeIsNotReplacedUntilEveryConnectedRouterWasAsked() throws IOException {
        String firstRouter = serve(failoverResponse(TIMEOUT).connectedRouters(2));

        assertThat(commands(firstRouter)).isEmpty();
        assertThat(status(firstRouter)).contains("may be paused or unreachable", "--admin");
        assertThat(commands(firstRouter + "," + serve(failoverResponse(TIMEOUT).connectedRouters(2))))
                .containsExactly(REPLACE_COMMAND);
    }

    @Test
    void nodeIsNotReplacedBeforeItsFailoverOrDuringAnotherFailure() throws IOException {
        assertThat(commands(serve(new Response().down("a", "in-sync", REFUSED))))
                .isEmpty();
        assertThat(commands(serve(failoverResponse(REFUSED).down("b", "out-of-sync", TIMEOUT))))
                .isEmpty();
        assertThat(commands(serve(failoverResponse(REFUSED).problem("no-in-sync-copy", null, "lost", 0.3))))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stale-topology", "store-unwritable", "isolated"})
    void noCommandIsSuggestedWhileARouterCannotUseTheStore(String cause) throws IOException {
        for (Response response : List.of(
                failoverResponse(REFUSED),
                restartResponse(),
                new Response().problem("move-stuck", null, "overdue", 0.2))) {
            String healthyStore = serve(response);
            assertThat(commands(healthyStore)).hasSize(1);
            assertThat(commands(healthyStore + "," + serve(response.problem(cause, null, "no space", 0))))
                    .isEmpty();
        }
    }

    @Test
    @Tag("long")
    void routerThatTimesOutIsNotAssumedToHaveStopped() throws IOException {
        try (ServerSocket unresponsiveSocket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            CommandRun run =
                    CommandRun.of("status", "--admin", "http://127.0.0.1:" + unresponsiveSocket.getLocalPort());
            assertThat(run.text() + run.err()).contains("overloaded").doesNotContain("start clockwise up");
        }
    }

    @Test
    void routerThatAloneCannotReachTheStoreIsNamed() throws IOException {
        String healthyRouter = serve(new Response());
        String partitionedRouter =
                serve(new Response().with("storeAway", TIMEOUT).problem("stale-topology", null, TIMEOUT, 0));

        assertThat(advice(healthyRouter + "," + partitionedRouter).toString())
                .contains(
                        "The store is reachable from " + healthyRouter,
                        "network and credentials of " + partitionedRouter);
    }

    @Test
    void isolatedRouterGivesNoAdviceAboutNodes() throws IOException {
        String admin =
                serve(failoverResponse(TIMEOUT).down("b", "in-sync", TIMEOUT).problem("isolated", null, "alone", 0));

        assertThat(advice(admin)).hasSize(1);
        assertThat(advice(admin).toString()).contains("isolated").doesNotContain("Start", "clockwise ");
    }

    @Test
    void isolatedRouterStillReportsServersThatHaveStopped() throws IOException {
        String admin = serve(failoverResponse(REFUSED).problem("isolated", null, "alone", 0));

        assertThat(advice(admin).toString())
                .contains("start the store if it has stopped", "Start the server if it has stopped");
        assertThat(commands(admin)).isEmpty();
    }

    @Test
    void recoveryIsSuggestedOnlyIfEveryNodeIsReachableAndNoneIsRejoining() throws IOException {
        assertThat(commands(serve(restartResponse())))
                .containsExactly("clockwise recover -t etcd://store/cache --nodes-ca /ca.pem");
        assertThat(commands(serve(restartResponse().down("c", "in-sync", TIMEOUT))))
                .isEmpty();
        assertThat(commands(serve(
                        new Response().node("a", "up", "joining").problem("no-in-sync-copy", null, "resync", 0.3))))
                .isEmpty();
        assertThat(commands(serve(restartResponse(), new Response()))).isEmpty();
    }

    @Test
    void routerThatCannotBeQueriedSuppressesCommands() throws IOException {
        String stoppedRouter = "http://127.0.0.1:" + FreePorts.take(1).get(0);
        String admins = serve(failoverResponse(REFUSED)) + "," + stoppedRouter;

        assertThat(commands(admins)).isEmpty();
        assertThat(advice(admins).toString()).contains(stoppedRouter);
    }

    @Test
    void fleetsWithTheSameNameAndOtherServersAreAdvisedSeparately() throws IOException {
        Response otherFleet = new Response();
        otherFleet.fleet.withArray("nodes").forEach(node -> ((ObjectNode) node).put("address", "rediss://other:1"));

        assertThat(commands(serve(failoverResponse(REFUSED), otherFleet))).containsExactly(REPLACE_COMMAND);
    }

    @Test
    void moveIsShownAndTheRoutersJsonIsPassedOnUnchanged() throws IOException {
        Response response = new Response();
        response.fleet.set("move", JsonMapper.shared().readTree("""
                {"state": "running", "step": "copy", "done": 1, "total": 2, "joining": [], "leaving": []}"""));
        String admin = serve(response);

        assertThat(CommandRun.expecting(0, "status --admin " + admin).text())
                .contains("move: running, step copy, 1 of about 2 keys");
        assertThat(CommandRun.expecting(0, "status --json --admin " + admin)
                        .json()
                        .at("/routers/0/status/clusters/0"))
                .isEqualTo(response.fleet);
    }

    @Test
    void jsonOfAnotherServiceIsAnError() throws IOException {
        for (String body : List.of("{}", "[]", "null", "<html>", "{\"clusters\": 1}", "{\"clusters\": [{}]}")) {
            assertThat(CommandRun.expecting(2, "status --admin " + serve(body)).err())
                    .as(body)
                    .contains("check that this is a router's admin port");
        }
    }

    private static Response failoverResponse(String reason) {
        return new Response().down("a", "out-of-sync", reason);
    }

    private static Response restartResponse() {
        return new Response()
                .problem("no-in-sync-copy", null, "restarted", 0.3)
                .node("a", "flushed", "in-sync")
                .problem("node-flushed", "a", "restarted", 0);
    }

    private static String status(String admins) {
        return CommandRun.expecting(1, "status --admin " + admins).text();
    }

    private static JsonNode advice(String admins) {
        return CommandRun.of("status", "--json", "--admin", admins).json().required("advice");
    }

    private static List<String> commands(String admins) {
        return advice(admins).findValuesAsString("command").stream()
                .filter(command -> !command.isEmpty())
                .toList();
    }

    /** Starts an admin endpoint for each response, and returns the value for {@code --admin}. */
    private String serve(Response... responses) throws IOException {
        List<String> urls = new ArrayList<>();
        for (Response response : responses) {
            ObjectNode root = JsonMapper.shared().createObjectNode();
            root.putArray("clusters").add(response.withHeadlines());
            urls.add(serve(root.toString()));
        }
        return String.join(",", urls);
    }

    private String serve(String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/status", exchange -> {
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        resources.add((AutoCloseable) () -> server.stop(0));
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** One router's report on three replicated nodes. */
    private static final class Response {
        final ObjectNode fleet = (ObjectNode) JsonMapper.shared().readTree("""
                {"cluster": "cache", "backend": "replicated", "version": 7,
                 "topology": "etcd://store/cache", "nodeOptions": " --nodes-ca /ca.pem",
                 "storeAway": null, "clusterAway": false, "storeBehind": false, "replicationProblem": null,
                 "placement": "ring", "placementFingerprint": "0", "hashTag": null, "databases": 1,
                 "health": {"state": "healthy", "readableShare": 1, "writableShare": 1, "method": "exact",
                            "problems": []},
                 "headlines": [{"level": "well", "kind": "well", "title": "All is well.", "text": "", "since": null,
                                "command": ""}],
                 "nodes": [], "routers": [], "move": null, "refills": [], "rejectionHistory": [],
                 "scriptNotices": []}
                """);

        Response() {
            for (String id : List.of("a", "b", "c")) {
                fleet.withArray("nodes")
                        .addObject()
                        .put("id", id)
                        .put("address", "rediss://" + id + ":6379")
                        .put("share", 1.0 / 3)
                        .put("connectionRefused", false)
                        .put("waitingForStore", false)
                        .put("selectRefused", false)
                        .putNull("identityMismatch")
                        .putNull("primary")
                        .putNull("countedUnder")
                        .putNull("zone")
                        .putNull("keys")
                        .putNull("usedBytes")
                        .putNull("maxBytes");
                node(id, "up", "in-sync");
            }
        }

        /** Returns the report with the headlines that a router derives from it. */
        ObjectNode withHeadlines() {
            List<Headline> headlines = HealthHeadlines.of(Json.read(fleet.toString(), FleetStatus.class));
            ObjectNode report = fleet.deepCopy();
            if (!headlines.isEmpty()) {
                ArrayNode list = report.putArray("headlines");
                headlines.forEach(headline -> list.add(JsonMapper.shared().readTree(Json.toText(headline))));
            }
            return report;
        }

        Response headline(String level, String kind, String title, String command) {
            ((ObjectNode) fleet.at("/headlines/0"))
                    .put("level", level)
                    .put("kind", kind)
                    .put("title", title)
                    .put("command", command);
            return this;
        }

        Response with(String field, String value) {
            fleet.put(field, value);
            return this;
        }

        ObjectNode fieldsOf(String id) {
            return (ObjectNode) fleet.get("nodes").get(id.charAt(0) - 'a');
        }

        Response node(String id, String state, String sync) {
            fieldsOf(id).put("state", state).put("sync", sync);
            return this;
        }

        Response down(String id, String sync, String reason) {
            fieldsOf(id).put("connectionRefused", reason.equals(REFUSED));
            return node(id, "down", sync).problem("node-down", id, reason, 0);
        }

        Response problem(String cause, @Nullable String node, String detail, double share) {
            fleet.withObject("/health")
                    .put("state", "degraded")
                    .put("readableShare", fleet.at("/health/readableShare").asDouble() - share)
                    .put("writableShare", fleet.at("/health/writableShare").asDouble() - share)
                    .withArray("problems")
                    .addObject()
                    .put("cause", cause)
                    .put("node", node)
                    .put("detail", detail)
                    .put("unreadableShare", share)
                    .put("unwritableShare", share);
            return this;
        }

        Response connectedRouters(int count) {
            for (int i = 0; i < count; i++) {
                fleet.withArray("routers")
                        .addObject()
                        .put("name", "router-" + i)
                        .put("host", "127.0.0.1")
                        .putNull("state")
                        .put("version", 7);
            }
            return this;
        }
    }
}
