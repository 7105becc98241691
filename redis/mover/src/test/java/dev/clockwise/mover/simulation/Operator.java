package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.move.RecoveryLoss;
import dev.clockwise.placement.RingRule;
import java.util.List;
import java.util.stream.IntStream;

/** Chooses changes of a replicated topology, and starts the movers. */
final class Operator {
    private static final int FEWEST_NODES = 3;

    private final Cast cast;
    private final World world;

    Operator(Cast cast) {
        this.cast = cast;
        this.world = cast.world;
    }

    static Topology first(int nodes) {
        return Topology.of(
                RingRule.ofPoints(8),
                IntStream.range(0, nodes)
                        .mapToObj(i -> Node.of("n" + i).withAddress(Cast.HOSTS.get(i) + ":1"))
                        .toList());
    }

    /** Six nodes in three zones. */
    static Topology inZones() {
        Topology topology = first(6);
        for (int i = 0; i < 6; i++) {
            topology = topology.with(topology.nodes().get(i).withZone("zone" + i % 3));
        }
        return topology;
    }

    Topology present() {
        return cast.store.newest().topology();
    }

    /** Keys have replicas before the move to it, or after. */
    Topology anyTarget() {
        Topology present = present();
        Topology target = present;
        while (target.withEpoch(present.epoch()).equals(present)) {
            target = anyChange(world.chance(25) ? anyChange(present) : present);
        }
        return present.replicas() == 1 ? target.withReplicas(2 + world.below(2)) : target;
    }

    private Topology anyChange(Topology from) {
        Node node = world.oneOf(from.nodes());
        return switch (world.below(7)) {
            case 0, 1 -> plusOne(from);
            case 2 -> from.nodes().size() > FEWEST_NODES ? from.minus(node.id()) : from;
            case 3 -> replaced(from, node);
            case 4 -> exchanged(from, node, world.oneOf(from.nodes()));
            default -> from.withReplicas(1 + world.below(3));
        };
    }

    private Topology plusOne(Topology from) {
        List<String> ids = IntStream.range(0, Cast.HOSTS.size())
                .mapToObj(i -> "n" + i)
                .filter(id -> from.node(id).isEmpty())
                .toList();
        return ids.isEmpty() ? from : from.plus(Node.of(world.oneOf(ids)).withAddress(world.oneOf(spare(from))));
    }

    /** The node gets a spare server, if there is one. */
    Topology replaced(Topology from, Node node) {
        return spare(from).isEmpty() ? from : from.with(node.withAddress(world.oneOf(spare(from))));
    }

    private static Topology exchanged(Topology from, Node one, Node other) {
        return from.with(one.withAddress(other.address())).with(other.withAddress(one.address()));
    }

    private static List<String> spare(Topology topology) {
        return Cast.HOSTS.stream()
                .map(host -> host + ":1")
                .filter(address -> topology.nodes().stream().noneMatch(node -> address.equals(node.address())))
                .toList();
    }

    void move(Topology target) {
        Topology before = present();
        if (before.replicas() > 1 || target.replicas() > 1) {
            cast.startMover("mover", mover -> mover.replicate(before, target));
        }
    }

    /** Accepts the loss that the survey finds. If that fails, the recovery reports why. */
    void recover() {
        cast.startMover("recovery", mover -> {
            RecoveryLoss accepted;
            try {
                accepted = mover.assessLoss();
            } catch (MoveException e) {
                accepted = new RecoveryLoss(List.of(), 0, 0, 0);
            }
            return mover.recover(accepted);
        });
    }
}
