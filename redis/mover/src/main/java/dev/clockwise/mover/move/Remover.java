package dev.clockwise.mover.move;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.reply.ClientEntry;
import dev.clockwise.wire.reply.ClientName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A mover that still deletes leftovers. It may hear of a new topology later than the routers, and delete what they have
 * written. A move shuts it out. Any other change must wait for its end.
 *
 * @param node where it is connected
 * @param address where it comes from
 * @param process its process id
 */
public record Remover(Node node, String address, String process) {
    /** The nodes are asked only if one of so many last versions belongs to a move. */
    private static final int RECENT = 4;

    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Pattern PROCESS = Pattern.compile(ClientName.MOVER_PREFIX + "(\\d+)");

    /** Looks for one at the nodes of a coming topology. A node that does not answer shows none. */
    public static Optional<Remover> at(Topology coming, TopologySource source) {
        Revision present = source.current();
        if (present.next().isPresent()
                || source.history(present.version() - RECENT, present.version()).stream()
                        .allMatch(entry -> entry.revision().next().isEmpty())) {
            return Optional.empty();
        }
        List<Remover> found = new CopyOnWriteArrayList<>();
        try (Nodes nodes = Nodes.open(List.of(), present.version(), options -> options)) {
            BlockingNodeClient.each(coming.nodes(), node -> {
                try (BlockingNodeClient visit = new BlockingNodeClient(nodes, node, PATIENCE.toNanos())) {
                    for (ClientEntry client : visit.clients()) {
                        Matcher process = PROCESS.matcher(client.name().owner());
                        if (process.lookingAt()) {
                            found.add(new Remover(node, client.address(), process.group(1)));
                        }
                    }
                } catch (MoveException ignored) {
                    // A dead node must not keep anybody from changing the topology.
                }
            });
        }
        return found.stream().findFirst();
    }
}
