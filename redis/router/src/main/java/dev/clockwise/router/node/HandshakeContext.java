package dev.clockwise.router.node;

import java.util.concurrent.CompletableFuture;

/**
 * A new channel as its {@link NodeProtocol} sees it: what it notifies the node, and what it hears back.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public interface HandshakeContext {
    /** The run id of a server that does not report it. */
    String UNKNOWN_RUN = "unknown";

    /** Where the node is, with user and password. */
    NodeAddress address();

    /** Who speaks. */
    Role role();

    /** The name that the channel gets at the node. */
    String name();

    /** The version that the process has for this node now. */
    long version();

    /** Reads the version from the store itself, now. It completes in the connection's event loop. */
    CompletableFuture<Long> storedVersion();

    /** Whether others may publish while this process cannot read the store. */
    boolean hasRemoteStore();

    /** Whether a warning about this server was not given lately. */
    boolean isNews(String warning);

    /** Sends a call before all that wait. */
    void send(Call call);

    /** The node knows the channel by this id. */
    void identified(ConnectionId id);

    /** The server has this run id until it is restarted. */
    void runsAs(String runId);

    /** What {@link #runsAs} has reported. */
    String runId();

    /** The channel may serve under this version or a higher one. */
    void fencedAt(long version);

    /** The channel may serve. */
    void accepted();

    /** The node is alive, but runs a script and serves nobody. */
    void busy();

    /** The channel may not serve. */
    void refused(String why);
}
