package dev.clockwise.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.ForeignDocument;
import org.junit.jupiter.api.Test;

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

    private static boolean isRefused(String nodeFields, String detail) {
        String status = """
                {"backend": "standalone", "version": 1, "storeAway": null, "routers": [], "move": null,
                 "nodes": [{"id": "a", "state": "down", "share": 1%s}],
                 "health": {"method": "exact", "problems": [
                   {"cause": "node-down", "node": "a", "detail": "%s", "unreadableShare": 1, "unwritableShare": 1}]}}
                """.formatted(nodeFields, detail);
        RouterView view = RouterViewParser.parse(
                "router",
                ForeignDocument.parse(status, "router", DocumentFormat.JSON).mapping("status"));
        return view.isRefused(view.health().problems().get(0));
    }
}
