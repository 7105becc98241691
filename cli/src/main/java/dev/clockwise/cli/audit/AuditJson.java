package dev.clockwise.cli.audit;

import dev.clockwise.cli.options.ReplicationStatus;
import dev.clockwise.mover.audit.Audit;
import dev.clockwise.mover.audit.Divergence;
import dev.clockwise.mover.audit.Repair;
import dev.clockwise.mover.audit.StrayKeyRemoval;
import dev.clockwise.topology.json.Json;

/** Prints an {@link AuditReport} as one JSON document. */
final class AuditJson {
    private AuditJson() {}

    static void write(AuditReport report, StrayKeyRemoval.Outcome outcome, Repair.Outcome repair, Json json) {
        json.text("name", report.name())
                .number("epoch", report.epoch())
                .number("budget", report.budget())
                .flag("complete", report.isComplete())
                .number("seen", report.seen())
                .number("stray", report.stray())
                .number("onlyCopies", report.onlyCopies())
                .number("removed", outcome.removed())
                .text("stopped", repair.stopReason() == null ? outcome.stopReason() : repair.stopReason())
                .objects("servers", report.servers(), server -> writeServer(server, json));
        json.objectOrNull(
                "copies",
                report.isReplicated() ? report.divergence() : null,
                copies -> writeDivergence(copies, repair, json));
        ReplicationStatus.write(report.revision(), json);
    }

    private static void writeDivergence(Divergence copies, Repair.Outcome repair, Json json) {
        json.number("compared", copies.compared())
                .number("differing", copies.differing())
                .number("missingAtPrimary", copies.missingAtPrimary())
                .number("unconfirmed", copies.unconfirmed())
                .number("repaired", repair.repaired())
                .array("examples", copies.examples(), json::text);
    }

    private static void writeServer(Audit.ServerResult server, Json json) {
        json.array("ids", server.ids(), json::text)
                .flag("complete", server.complete())
                .number("seen", server.seen())
                .number("stray", server.stray())
                .number("onlyCopies", server.onlyCopies())
                .array("examples", server.examples(), json::text)
                .text("problem", server.problem());
    }
}
