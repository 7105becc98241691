package dev.clockwise.cli.audit;

import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.audit.Audit;
import dev.clockwise.mover.audit.Removal;
import dev.clockwise.topology.json.Json;

/** Prints an {@link AuditReport} as one JSON document. */
final class AuditJson {
    private AuditJson() {}

    static void print(AuditReport report, Removal.Outcome outcome, Terminal terminal) {
        try (Json json = new Json(terminal.out())) {
            json.object(() -> json.text("name", report.name())
                    .number("epoch", report.epoch())
                    .number("budget", report.budget())
                    .flag("complete", report.isComplete())
                    .number("seen", report.seen())
                    .number("stray", report.stray())
                    .number("onlyCopies", report.onlyCopies())
                    .number("removed", outcome.removed())
                    .text("stopped", outcome.stopped())
                    .array("servers", report.servers(), server -> server(server, json)));
        }
    }

    private static void server(Audit.Count server, Json json) {
        json.object(() -> json.array("ids", server.ids(), json::text)
                .flag("complete", server.complete())
                .number("seen", server.seen())
                .number("stray", server.stray())
                .number("onlyCopies", server.onlyCopies())
                .array("examples", server.examples(), json::text)
                .text("problem", server.problem()));
    }
}
