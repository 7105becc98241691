package dev.clockwise.mover.cluster;

import dev.clockwise.wire.reply.ClientEntry;
import dev.clockwise.wire.reply.ClientName;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Keeps two movers of one cluster apart. Each names its connections first, and then lists those of the primaries. So at least
 * one of two sees the other, and a mover that dies leaves no lock behind.
 */
final class OtherMovers {
    private static final String MOVING = ClientName.MOVER_PREFIX + "slots-";
    private static final String CANCELLING = MOVING + "cancel-";

    private final Cluster cluster;
    private final String name;

    /** A connection of another mover. */
    record Client(String server, long id, String address, boolean cancels) {}

    OtherMovers(Cluster cluster, boolean cancels) {
        this.cluster = cluster;
        name = (cancels ? CANCELLING : MOVING) + UUID.randomUUID();
        cluster.name(name);
    }

    List<Client> at(List<String> servers) {
        List<Client> others = new ArrayList<>();
        for (String server : servers) {
            String list = cluster.ask(server, "CLIENT LIST TYPE normal").toString();
            for (ClientEntry client : ClientEntry.parseList(list)) {
                String owner = client.name().owner();
                if (owner.startsWith(MOVING) && !owner.equals(name)) {
                    others.add(new Client(server, client.id(), client.address(), owner.startsWith(CANCELLING)));
                }
            }
        }
        return others;
    }

    /** For movers whose machine has died. One that lives connects again, sees this one, and ends. */
    void disconnect(List<Client> clients) {
        clients.forEach(client -> cluster.ask(client.server(), "CLIENT KILL ID " + client.id()));
    }
}
