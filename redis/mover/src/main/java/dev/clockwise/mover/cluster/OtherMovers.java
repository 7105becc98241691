package dev.clockwise.mover.cluster;

import dev.clockwise.inspect.client.Nodes;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Keeps two movers of one cluster apart. Each names its connections first, and then lists those of the primaries. So at least
 * one of two sees the other, and a mover that dies leaves no lock behind.
 */
final class OtherMovers {
    private static final String MOVING = Nodes.MOVER + "slots-";
    private static final String CANCELLING = MOVING + "cancel-";
    private static final Pattern CLIENT = Pattern.compile("(?m)^id=(\\d+) addr=(\\S+) .*? name=(" + MOVING + "\\S+)");

    private final Cluster cluster;
    private final String name;

    /** A connection of another mover. */
    record Client(String server, String id, String address, boolean cancels) {}

    OtherMovers(Cluster cluster, boolean cancels) {
        this.cluster = cluster;
        name = (cancels ? CANCELLING : MOVING) + UUID.randomUUID();
        cluster.name(name);
    }

    List<Client> at(List<String> servers) {
        return servers.stream()
                .flatMap(server -> CLIENT.matcher(
                                cluster.ask(server, "CLIENT LIST TYPE normal").toString())
                        .results()
                        .filter(client -> !client.group(3).equals(name))
                        .map(client -> new Client(
                                server,
                                client.group(1),
                                client.group(2),
                                client.group(3).startsWith(CANCELLING))))
                .toList();
    }

    /** For movers whose machine has died. One that lives connects again, sees this one, and ends. */
    void disconnect(List<Client> clients) {
        clients.forEach(client -> cluster.ask(client.server(), "CLIENT KILL ID " + client.id()));
    }
}
