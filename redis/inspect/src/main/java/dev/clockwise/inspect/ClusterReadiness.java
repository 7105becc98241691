package dev.clockwise.inspect;

import dev.clockwise.wire.reply.ClientEntry;
import dev.clockwise.wire.reply.ClientName;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A router's announcement that it can follow a move into a Redis Cluster. It is the name of a separate connection to one node, because older releases cannot parse a {@link Presence} with more fields.
 *
 * @param router the name that the router uses for its other connections
 * @param crossSlotCommands the commands that have recently combined keys of different slots
 */
public record ClusterReadiness(String router, List<String> crossSlotCommands) {
    private static final String LABEL = ",can:cluster,cross-slot:";
    private static final int MAX_COMMANDS = 10;

    /** Returns the announcements in a {@code CLIENT LIST} reply. */
    public static List<ClusterReadiness> parseAll(List<ClientEntry> clients) {
        return clients.stream()
                .map(client -> client.name().owner().split(LABEL, 2))
                .filter(parts -> parts.length == 2)
                .map(parts -> new ClusterReadiness(
                        ClientName.parse(parts[0]).owner(),
                        parts[1].isEmpty() ? List.of() : List.of(parts[1].split(";", -1))))
                .toList();
    }

    String toClientName(long version) {
        return crossSlotCommands.stream()
                .limit(MAX_COMMANDS)
                .collect(Collectors.joining(";", new ClientName(router, version) + LABEL, ""));
    }
}
