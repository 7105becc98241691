package dev.clockwise.router.hot;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.route.Planner;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.resp.Request;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Samples about every 64th command. The gaps are random, because a fixed one would meet the same key again and again in a
 * client that repeats a pipeline. Used in one event loop.
 */
public final class Sampler {

    /** The mean gap. */
    public static final int GAP = 64;

    private final FleetLoop loop;

    private final KeySamples samples;
    private int left = GAP;

    /** The sampler of one event loop. */
    public Sampler(FleetLoop loop, KeySamples samples) {
        this.loop = loop;

        this.samples = samples;
    }

    /** Sees a command that was accepted. */
    public void see(Planner planner, CommandSpec spec, Request request) {
        if (--left == 0) {
            sample(planner, spec, request);
        }
    }

    /** Each key is a sample of its own. One that stood for all keys of a big command would look hot. */
    private void sample(Planner planner, CommandSpec spec, Request request) {
        left = GAP;
        if (samples == KeySamples.NONE) {
            return;
        }
        RandomGenerator random = loop.random();
        left = random.nextInt(1, 2 * GAP);
        List<byte[]> keys = spec.kind() == CommandKind.KEYLESS ? List.of() : planner.knownKeysOf(spec, request);
        KeySamples.Access access = spec.kind() != CommandKind.READ
                ? KeySamples.Access.WRITE
                : Query.isCacheable(spec) && !planner.needsConfirmation(spec)
                        ? KeySamples.Access.CACHEABLE
                        : KeySamples.Access.READ;
        for (byte[] key : keys) {
            Node node = planner.reader(key);
            samples.add(key, access, node.isNone() ? Planner.ownerOf(planner.table(), key) : node, GAP);
        }
    }
}
