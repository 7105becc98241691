package dev.clockwise.router.node;

/**
 * How a node knows one connection of the router. Another connection needs this to end it.
 *
 * @param id the node's number for it; a node gives the same numbers again after a restart
 * @param address where the node sees it come from, so that a stranger with the same number is left alone
 * @param runId that of the server, or {@link Handshake#UNKNOWN_RUN}
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public record ConnectionId(long id, String address, String runId) {}
