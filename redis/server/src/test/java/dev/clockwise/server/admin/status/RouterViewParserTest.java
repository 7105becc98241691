package dev.clockwise.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.ForeignDocument;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouterViewParserTest {
    @Test
    void refusalIsReadFromItsFieldRegardlessOfTheDetail() {
        assertThat(isRefused(", \"connectionRefused\": true", "nothing listens"))
                .isTrue();
        assertThat(isRefused(", \"connectionRefused\": false", "Sentinel s:26379: Connection refused"))
                .isFalse();
    }

    @Test
    void refusalAtAnOlderRouterIsReadFromTheDetail() {
        assertThat(isRefused("", "Connection refused")).isTrue();
        assertThat(isRefused("", "connection timed out")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            waitingForStore | stale-topology | is waiting for the topology store | the server has lost its fence, and the topology store is unreadable: keys
            selectRefused   | node-refuses   | A new databases setting           | SELECT 3 is refused
            clusterAway     | stale-topology | cluster topology cannot be read   | cluster://seed:6379: timed out
            """)
    void adviceFollowsTheFieldAndOnlyWithoutItTheDetail(String field, String cause, String advice, String detail) {
        assertThat(adviceFor(", \"" + field + "\": true", cause, "reworded")).contains(advice);
        assertThat(adviceFor(", \"" + field + "\": false", cause, detail)).doesNotContain(advice);
        assertThat(adviceFor("", cause, detail)).contains(advice);
        assertThat(adviceFor("", cause, "reworded")).doesNotContain(advice);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            unknown-keys    | If the data is this fleet | unexpected data: keys that are not known to belong to this fleet
            removed-node    | If you have reused        | unexpected data: the server was last used for a node that is not in the topology
            address-changed | restore their addresses   | the new address does not lead to the server that was in sync
            """)
    void identityRemedyFollowsTheFieldAndOnlyWithoutItTheDetail(String mismatch, String advice, String detail) {
        String field = ", \"identityMismatch\": ";
        assertThat(adviceFor(field + '"' + mismatch + '"', "wrong-server", "reworded"))
                .contains(advice);
        assertThat(adviceFor(field + "null", "wrong-server", detail)).doesNotContain(advice, "accept");
        assertThat(adviceFor("", "wrong-server", detail)).contains(advice);
    }

    @Test
    void clusterOutageGivesTheAddressOfTheStoppedServer() {
        RouterView view = parse("""
                {"backend": "cluster", "version": 1, "storeAway": null, "routers": [], "move": null,
                 "nodes": [{"id": "a", "address": "redis://live:1", "state": "refusing", "share": 0.5},
                           {"id": "b", "address": "redis://dead:1", "state": "down", "share": 0.5}],
                 "health": {"method": "exact", "problems": [
                   {"cause": "cluster-down", "node": "a", "detail": "x", "unreadableShare": 1, "unwritableShare": 1}]}}
                """);
        assertThat(HealthHeadlines.of(new SuggestedCommands(List.of(view), true), Map.of())
                        .get(0)
                        .text())
                .contains("dead:1")
                .doesNotContain("live:1");
    }

    /** Adds the field to both the fleet and its node. */
    private static String adviceFor(String field, String cause, String detail) {
        RouterView view = parse("""
                {"backend": "standalone", "version": 1, "storeAway": "%3$s", "routers": [], "move": null%1$s,
                 "nodes": [{"id": "a", "state": "down", "share": 1%1$s}],
                 "health": {"method": "exact", "problems": [
                   {"cause": "%2$s", "node": "a", "detail": "%3$s", "unreadableShare": 0, "unwritableShare": 0}]}}
                """.formatted(field, cause, detail));
        return HealthHeadlines.of(new SuggestedCommands(List.of(view), true), Map.of())
                .toString();
    }

    private static RouterView parse(String status) {
        return RouterViewParser.parse(
                "router",
                ForeignDocument.parse(status, "router", DocumentFormat.JSON).mapping("status"));
    }

    private static boolean isRefused(String nodeFields, String detail) {
        String status = """
                {"backend": "standalone", "version": 1, "storeAway": null, "routers": [], "move": null,
                 "nodes": [{"id": "a", "state": "down", "share": 1%s}],
                 "health": {"method": "exact", "problems": [
                   {"cause": "node-down", "node": "a", "detail": "%s", "unreadableShare": 1, "unwritableShare": 1}]}}
                """.formatted(nodeFields, detail);
        RouterView view = parse(status);
        return view.isRefused(view.health().problems().get(0));
    }
}
