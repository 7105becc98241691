package dev.clockwise.router.internal.hot;

import dev.clockwise.Node;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.resp.Request;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Samples one in 64 commands on average, for hot key detection. The interval is random, because a fixed interval would
 * keep hitting the same key of a repeated pipeline. Confined to one event loop.
 */
public final class Sampler {

    public static final int MEAN_INTERVAL = 64;

    private final FleetLoop loop;

    private final KeySampleSink samples;
    private int countdown = MEAN_INTERVAL;

    public Sampler(FleetLoop loop, KeySampleSink samples) {
        this.loop = loop;

        this.samples = samples;
    }

    /** Called for every accepted command. */
    public void onCommand(RoutePlanner planner, CommandSpec spec, Request request, int database) {
        if (--countdown == 0) {
            sample(planner, spec, request, database);
        }
    }

    /**
     * Samples each key of a command separately. Attributing a large multi-key command to one key would make that key
     * look hot.
     */
    private void sample(RoutePlanner planner, CommandSpec spec, Request request, int database) {
        countdown = MEAN_INTERVAL;
        if (samples == KeySampleSink.NONE) {
            return;
        }
        RandomGenerator random = loop.random();
        countdown = random.nextInt(1, 2 * MEAN_INTERVAL);
        List<byte[]> keys =
                spec.kind() == CommandKind.KEYLESS ? List.of() : planner.keys().copyAllIfKnown(spec, request);
        KeySampleSink.Access access = spec.kind() != CommandKind.READ
                ? KeySampleSink.Access.WRITE
                : database == 0 && spec.has(CommandTrait.CACHEABLE) && !planner.requiresReplication(spec)
                        ? KeySampleSink.Access.CACHEABLE
                        : KeySampleSink.Access.READ;
        for (byte[] key : keys) {
            Node node = planner.selectReadNode(key);
            samples.add(key, access, node.isNone() ? KeyOwners.ownerOf(planner.table(), key) : node, MEAN_INTERVAL);
        }
    }
}
