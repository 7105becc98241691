package dev.clockwise.mover.move;

import dev.clockwise.Node;
import java.util.List;
import java.util.Optional;

/** The names of the keys that have moved off each server, if known. They allow cleanup without a scan. */
@FunctionalInterface
interface KnownKeys {
    KnownKeys NONE = (server, database) -> Optional.empty();

    Optional<List<byte[]>> movedFrom(Node server, int database);
}
