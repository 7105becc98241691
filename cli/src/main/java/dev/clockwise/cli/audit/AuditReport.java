package dev.clockwise.cli.audit;

import dev.clockwise.cli.options.SyncState;
import dev.clockwise.mover.audit.Audit.Count;
import dev.clockwise.mover.audit.Divergence;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** What {@code audit} found, before any removal or repair. */
record AuditReport(String name, Revision revision, int budget, List<Count> servers, Divergence copies) {

    long epoch() {
        return revision.topology().epoch();
    }

    boolean isReplicated() {
        return revision.storedReplicas() > 1;
    }

    List<Member> notInSync() {
        return revision.replication().map(Replication::notInSync).orElse(List.of());
    }

    Optional<SyncState.Unavailable> unavailable() {
        return SyncState.unavailable(revision);
    }

    /** Such a server is not asked. */
    boolean isOutOfSync(Count server) {
        return notInSync().stream()
                .anyMatch(member -> !member.isJoining() && server.ids().contains(member.id()));
    }

    boolean exceedsBudget() {
        return servers.stream().anyMatch(server -> !server.complete() && !isOutOfSync(server));
    }

    long seen() {
        return servers.stream().mapToLong(Count::seen).sum();
    }

    long stray() {
        return servers.stream().mapToLong(Count::stray).sum();
    }

    long onlyCopies() {
        return servers.stream().mapToLong(Count::onlyCopies).sum();
    }

    boolean isComplete() {
        return servers.stream().allMatch(Count::complete)
                && notInSync().isEmpty()
                && unavailable().isEmpty()
                && copies.unconfirmed() == 0;
    }

    List<String> problems() {
        return servers.stream().map(Count::problem).filter(Objects::nonNull).toList();
    }
}
