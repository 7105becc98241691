package dev.clockwise.mover.preflight;

import dev.clockwise.Node;
import dev.clockwise.router.internal.resharding.MovingKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The estimated keys that each target receives from all sources. Immutable. */
final class IncomingKeys {
    private final Map<String, Long> keysByServer = new HashMap<>();
    private final Map<String, Long> bytesByServer = new HashMap<>();

    IncomingKeys(List<ServerFacts> sources) {
        for (ServerFacts source : sources) {
            for (DatabaseSample sample : source.keys().databases()) {
                for (String server : sample.targetServers()) {
                    keysByServer.merge(server, sample.keysTo(server), Long::sum);
                    bytesByServer.merge(server, sample.bytesTo(server), Long::sum);
                }
            }
        }
    }

    Preflight.Gain to(Node target) {
        String server = MovingKeys.server(target);
        return new Preflight.Gain(
                target, keysByServer.getOrDefault(server, 0L), bytesByServer.getOrDefault(server, 0L));
    }
}
