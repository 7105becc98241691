package dev.clockwise.cli.chaos;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.Revision;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Three servers without replicas. Histories are linearizable, unless the key's server loses its disk or is replaced by an unmarked one. */
final class StandaloneBackend extends Backend {
    StandaloneBackend(Testbed testbed) {
        super(testbed);
    }

    @Override
    Topology start() throws Exception {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            nodes.add(Node.of("n" + i).withAddress(uriOf(startServer(""))));
        }
        return topologyOf(nodes.subList(0, 3)).withDatabases(DATABASES);
    }

    @Override
    boolean mustReportLoss(Node node, Instant start) {
        return serversOf(node).stream()
                .anyMatch(server -> server.hasLostDiskSince(start)
                        && !server.hasMovedSince(start)
                        && !server.wasForeignSince(start));
    }

    @Override
    Guarantees guaranteesSince(Instant start, List<Revision> revisions) {
        return unreplicatedGuarantees(start, revisions, false);
    }
}
