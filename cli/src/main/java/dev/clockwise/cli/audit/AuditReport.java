package dev.clockwise.cli.audit;

import dev.clockwise.mover.audit.Audit.Count;
import java.util.List;
import java.util.Objects;

/** What {@code audit} found, before any removal. */
record AuditReport(String name, long epoch, int budget, List<Count> servers) {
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
        return servers.stream().allMatch(Count::complete);
    }

    List<String> problems() {
        return servers.stream().map(Count::problem).filter(Objects::nonNull).toList();
    }
}
