package dev.clockwise.server.admin.status;

import dev.clockwise.Node;

/** Implemented by a topology source that starts Redis servers itself. Such servers have no data files. */
public interface EmbeddedNodes {

    /** Returns whether this source has started the node's server, which may have stopped since. */
    boolean isEmbedded(Node node);
}
