package dev.clockwise.router.channels;

import dev.clockwise.Node;
import dev.clockwise.router.error.ErrorReply;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.Endpoint;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The nodes on which a topic has lost its subscription, while it continues on the others. Reports when one of them
 * returns or is replaced. Confined to one event loop.
 */
final class MissingNodes {
    /** Also gives the shared connection time to notice a crash, and limits the retries on a node that refuses them. */
    private static final long CHECK_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final FleetLoop loop;
    private final BooleanSupplier isClosed;
    private final Consumer<ErrorReply> onReturn;
    private final Set<Endpoint> missing = new HashSet<>();

    /** Creates an empty set. {@code onReturn} receives the error with which the node was lost. */
    MissingNodes(FleetLoop loop, BooleanSupplier isClosed, Consumer<ErrorReply> onReturn) {
        this.loop = loop;
        this.isClosed = isClosed;
        this.onReturn = onReturn;
    }

    void add(Node node, ErrorReply cause) {
        if (missing.add(Endpoint.of(node))) {
            checkLater(node, cause);
        }
    }

    private void checkLater(Node node, ErrorReply cause) {
        loop.schedule(CHECK_INTERVAL_NANOS, () -> {
            boolean isServing =
                    loop.table().serving().stream().map(Endpoint::of).anyMatch(Endpoint.of(node)::equals);
            if (isClosed.getAsBoolean()) {
                return;
            }
            if (isServing && !loop.connections().isConnected(node)) {
                checkLater(node, cause);
            } else {
                missing.remove(Endpoint.of(node));
                onReturn.accept(cause);
            }
        });
    }
}
