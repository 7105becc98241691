package dev.clockwise.topology;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.Store;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class DocumentCacheTest {

    private final Revision copying =
            Revision.of(7, Topology.of(Node.of("a"))).thenCopying(Topology.of(Node.of("a"), Node.of("b")));
    private final DocumentCache mover = new DocumentCache();
    private final DocumentCache router = new DocumentCache();
    private final Store.Content content = new Store.Content(mover.serialize(copying, null), 1);

    @Test
    void cachesOnlyTheUpcomingHoldAndCutoverDocuments() {
        Revision holding = copying.thenHolding(Instant.parse("2026-01-01T00:00:00.123Z"));
        Revision switched = holding.then(holding.next().orElseThrow());

        router.precomputeCutover(copying, content);
        assertThat(router.serialize(holding, content)).isEqualTo(mover.serialize(holding, content));

        assertThat(router.lookUp(mover.serialize(switched, content))).isEqualTo(switched);
        assertThat(router.lookUp(mover.serialize(holding, content))).isEqualTo(holding);
        assertThat(router.lookUp(mover.serialize(holding.withVersion(12), content)))
                .isNull();
        Revision other = copying.withVersion(7).thenCopying(Topology.of(Node.of("a"), Node.of("c")));
        assertThat(router.lookUp(
                        mover.serialize(other.thenHolding(holding.deadline().orElseThrow()), content)))
                .isNull();
        assertThat(router.lookUp(mover.serialize(holding.then(holding.topology()), content)))
                .isNull();
        assertThat(router.lookUp(mover.serialize(switched.withVersion(11), content)))
                .isNull();
    }
}
