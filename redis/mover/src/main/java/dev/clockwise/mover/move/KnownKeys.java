package dev.clockwise.mover.move;

import dev.clockwise.Node;
import java.util.List;
import java.util.Optional;

/** The keys that have left a server, where their names are known. Then their removal needs no scan. */
@FunctionalInterface
interface KnownKeys {
    KnownKeys NONE = server -> Optional.empty();

    Optional<List<byte[]>> at(Node server);
}
