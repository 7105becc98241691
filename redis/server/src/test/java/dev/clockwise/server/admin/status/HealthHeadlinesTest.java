package dev.clockwise.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.server.json.Json;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HealthHeadlinesTest {
    @Test
    void refusalIsReadFromItsFieldRegardlessOfTheDetail() {
        assertThat(isRefused(true, "nothing listens")).isTrue();
        assertThat(isRefused(false, "Sentinel s:26379: Connection refused")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            waitingForStore | stale-topology | is waiting for the topology store
            selectRefused   | node-refuses   | A new databases setting
            clusterAway     | stale-topology | cluster topology cannot be read
            """)
    void adviceFollowsTheField(String field, String cause, String advice) {
        String status = status(cause, "a detail");

        assertThat(adviceFor(with(status, field, "true"))).contains(advice);
        assertThat(adviceFor(status)).doesNotContain(advice);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            unknown-keys    | If the data is this fleet
            removed-node    | If you have reused
            address-changed | restore their addresses
            """)
    void identityRemedyFollowsTheField(String mismatch, String advice) {
        String status = status("wrong-server", "a detail");

        assertThat(adviceFor(with(status, "identityMismatch", '"' + mismatch + '"')))
                .contains(advice);
        assertThat(adviceFor(status)).doesNotContain(advice, "accept");
    }

    @Test
    void clusterOutageGivesTheAddressOfTheStoppedServer() {
        String nodes = node("a", "redis://live:1", "refusing") + "," + node("b", "redis://dead:1", "down");
        String status =
                with(with(status(nodes, "cluster-down", "x", 1), "backend", "\"cluster\""), "storeAway", "null");

        assertThat(headlines(status).get(0).text()).contains("dead:1").doesNotContain("live:1");
    }

    private static boolean isRefused(boolean refused, String detail) {
        FleetStatus view = parse(with(status("node-down", detail), "connectionRefused", "" + refused));
        return view.isRefused(view.health().problems().get(0));
    }

    private static String status(String cause, String detail) {
        return status(node("a", "redis://a:1", "down"), cause, detail, 0);
    }

    private static String status(String nodes, String cause, String detail, int failingShare) {
        return """
                {"backend": "standalone", "version": 1, "topology": "t.yaml", "nodeOptions": "", "storeAway": "away",
                 "clusterAway": false, "storeBehind": false, "replicationProblem": null, "routers": [], "move": null,
                 "nodes": [%s],
                 "health": {"method": "exact", "problems": [
                   {"cause": "%s", "node": "a", "detail": "%s", "unreadableShare": %4$d, "unwritableShare": %4$d}]}}
                """.formatted(nodes, cause, detail, failingShare);
    }

    private static String node(String id, String address, String state) {
        return """
                {"id": "%s", "address": "%s", "state": "%s", "primary": null, "connectionRefused": false,
                 "waitingForStore": false, "selectRefused": false, "identityMismatch": null, "sync": null, "share": 0.5}
                """.formatted(id, address, state);
    }

    private static String with(String status, String field, String value) {
        return status.replaceFirst("(\"" + field + "\": )[^,]*", "$1" + value);
    }

    private static String adviceFor(String status) {
        return headlines(status).toString();
    }

    private static List<Headline> headlines(String status) {
        return HealthHeadlines.of(parse(status));
    }

    private static FleetStatus parse(String status) {
        return Json.read(status, FleetStatus.class);
    }
}
