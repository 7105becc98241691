package dev.clockwise.mover.cluster;

import java.util.List;

/**
 * A cluster member that did not respond while a node was removed, and so may still list that node or replicate it.
 *
 * @param server the member's {@code HOST:PORT}
 * @param id the member's node id
 * @param commands the commands to send to the member, in order, when it returns
 */
public record MissedMember(String server, String id, List<String> commands) {}
