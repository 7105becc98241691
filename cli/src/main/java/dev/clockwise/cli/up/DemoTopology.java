package dev.clockwise.cli.up;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.local.Watchdog;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/** A topology of embedded nodes in a temporary folder. The user may edit the file, to see nodes join and leave. */
final class DemoTopology implements AutoCloseable {

    /** Nodes are placed evenly, and keys with the same tag together. */
    private static final SlotsRule SLOTS = SlotsRule.of(PositionHash.NATIVE.withTag(HashTag.BRACES), 16);

    private final Watchdog watchdog;

    /** Writes so many nodes, named node-1 and so on. The version is 0, so it is 1 when they have their addresses. */
    DemoTopology(int count) throws IOException {
        List<Node> nodes = IntStream.rangeClosed(1, count)
                .mapToObj(i -> Node.of("node-" + i).withAddress(NodeAddress.EMBEDDED))
                .toList();
        String text = TopologyDocument.write(Revision.of(0, Topology.of(SLOTS, nodes)), DocumentFormat.YAML);
        watchdog = Watchdog.ofFolder("clockwise-up-");
        try {
            Files.writeString(file(), text);
        } catch (IOException e) {
            watchdog.close();
            throw e;
        }
    }

    Path file() {
        return watchdog.folder().resolve("topology.yaml");
    }

    /** Deletes the folder with all that is in it by now. */
    @Override
    public void close() {
        watchdog.close();
    }
}
