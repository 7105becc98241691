package dev.clockwise.mover.simulation;

import dev.clockwise.Node;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.topology.document.Member.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Several nodes fail at once, or servers evict the keys of the protocol. */
final class AvailabilityScenes extends Scenes {
    AvailabilityScenes(Cast cast, Outages outages) {
        super(cast, outages);
    }

    /** A whole zone fails in one of several ways. Every key must be served meanwhile. Returns the clients' errors. */
    List<String> lostZone() {
        Gate back = cues.gate();
        List<Node> zone = copies.nodes().stream()
                .filter(node -> Objects.equals(node.zone(), primary.zone()))
                .toList();
        traffic.burst();
        zone.forEach(node -> fail(node, back));
        keepWriting(3, 300);
        zone.forEach(node -> await(node, State.OUT_OF_SYNC));
        world.until(traffic::isIdle, LONGEST_WAIT);
        pass(100);
        traffic.errors.clear();
        changeSomeKeys();
        keepWriting(3, 100);
        world.until(traffic::isIdle, LONGEST_WAIT);
        List<String> errors = List.copyOf(traffic.errors);
        back.open();
        keepWriting(10, 500);
        return errors;
    }

    /** All holders of a key fail, and perhaps other nodes. They return one by one, and some fail again. */
    void allHoldersDown() {
        List<Gate> returns = new ArrayList<>();
        List<Node> failing = new ArrayList<>(copies.holders(key));
        for (int steps = failing.size() + 2 + world.below(5); steps > 0; steps--) {
            if (!failing.isEmpty() || world.chance(40)) {
                Node node =
                        failing.isEmpty() ? world.oneOf(copies.nodes()) : failing.remove(world.below(failing.size()));
                returns.add(cues.gate());
                fail(node, returns.get(returns.size() - 1));
                if (world.chance(70)) {
                    await(node, State.OUT_OF_SYNC);
                }
            } else if (!returns.isEmpty()) {
                returns.remove(world.below(returns.size())).open();
                keepWriting(4, 6000);
            }
            changeSomeKeys();
            keepWriting(1, 50);
        }
    }

    /** Servers evict the keys of the protocol at any moment, also while copies overtake each other or a node is refilled. */
    void eviction() {
        outages.storm(world.below(4), false);
        for (int i = 0; i < 25; i++) {
            Gate late = cues.millis(5, 1500);
            if (world.chance(30)) {
                cues.before((wire, command) -> command.isStep("put"), wire -> disturb.delayRequests(wire, late));
                traffic.write(world.oneOf(cast.routers), key);
                pass(3);
                traffic.write(world.oneOf(cast.routers), key);
                pass(3);
            }
            ModelServer server = cast.server(world.oneOf(world.chance(60) ? copies.holders(key) : copies.nodes()));
            for (String name : ReservedKeys.ALL) {
                if (world.chance(40)) {
                    world.report("!", server, "evicts", name);
                    server.script.evict(name);
                }
            }
            keepWriting(1, 700);
        }
    }

    private void fail(Node node, Gate back) {
        ModelServer server = cast.server(node);
        switch (world.below(4)) {
            case 0 -> outages.crash(server, outages.anyDisk(), back);
            case 1 -> outages.pause(server, back);
            default -> outages.refuseAll(server, back);
        }
    }

    private void keepWriting(int bursts, int longestMillis) {
        for (int i = 0; i < bursts; i++) {
            traffic.setAndGetTwo(world.oneOf(cast.routers));
            keepBusy(1, longestMillis);
        }
    }
}
