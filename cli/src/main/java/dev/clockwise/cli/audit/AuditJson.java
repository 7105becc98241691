package dev.clockwise.cli.audit;

import dev.clockwise.cli.options.ReplicationJson;
import dev.clockwise.mover.audit.Audit;
import dev.clockwise.mover.audit.Divergence;
import dev.clockwise.mover.audit.Repair;
import dev.clockwise.mover.audit.StrayKeyRemoval;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The output of {@code audit --json}. */
record AuditJson(
        String name,
        long epoch,
        int budget,
        boolean complete,
        long seen,
        long stray,
        long onlyCopies,
        long removed,
        @Nullable String stopped,
        List<Server> servers,
        @Nullable Copies copies,
        @Nullable ReplicationJson replication) {

    record Server(
            List<String> ids,
            boolean complete,
            long seen,
            long stray,
            long onlyCopies,
            long unserved,
            List<String> examples,
            @Nullable String problem) {
        static Server of(Audit.ServerResult server) {
            return new Server(
                    server.ids(),
                    server.complete(),
                    server.seen(),
                    server.stray(),
                    server.onlyCopies(),
                    server.unserved(),
                    server.examples(),
                    server.problem());
        }
    }

    record Copies(
            long compared,
            long differing,
            long missingAtPrimary,
            long unconfirmed,
            long evicted,
            long repaired,
            List<String> examples) {
        static Copies of(Divergence copies, Repair.Outcome repair) {
            return new Copies(
                    copies.compared(),
                    copies.differing(),
                    copies.missingAtPrimary(),
                    copies.unconfirmed(),
                    copies.evicted(),
                    repair.repaired(),
                    copies.examples());
        }
    }

    static AuditJson of(AuditReport report, StrayKeyRemoval.Outcome removal, Repair.Outcome repair) {
        return new AuditJson(
                report.name(),
                report.epoch(),
                report.maxKeysPerServer(),
                report.isComplete(),
                report.scannedKeys(),
                report.strayKeys(),
                report.strayKeysMissingOnOwner(),
                removal.removed(),
                repair.stopReason() == null ? removal.stopReason() : repair.stopReason(),
                report.servers().stream().map(Server::of).toList(),
                report.isReplicated() ? Copies.of(report.divergence(), repair) : null,
                ReplicationJson.of(report.revision()));
    }
}
