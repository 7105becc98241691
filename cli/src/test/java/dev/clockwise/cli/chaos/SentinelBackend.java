package dev.clockwise.cli.chaos;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Two primaries with one replica each, and three Sentinels. Replication is asynchronous, so a promotion may lose recent
 * writes. A server that restarts empty may also empty its replica.
 */
final class SentinelBackend extends Backend {
    private static final int GROUPS = 2;

    private final List<Machine> sentinels = new ArrayList<>();

    SentinelBackend(Testbed testbed) {
        super(testbed);
    }

    @Override
    Topology start() throws Exception {
        StringBuilder settings = new StringBuilder("sentinel sentinel-pass " + Secrets.DEFAULT_USER_PASSWORD + "\n");
        for (int group = 0; group < GROUPS; group++) {
            String primary = startServer("").address() + " " + Testbed.REDIS_PORT;
            startServer("replicaof " + primary + "\n");
            settings.append("""
                    sentinel monitor n%d %s 2
                    sentinel down-after-milliseconds n%1$d 2000
                    sentinel failover-timeout n%1$d 6000
                    sentinel auth-pass n%1$d %3$s
                    """.formatted(group, primary, Secrets.DEFAULT_USER_PASSWORD));
        }
        startServer("");
        for (String zone : Testbed.ZONES) {
            sentinels.add(testbed.addMachine("sentinel-" + zone, zone));
            startRedis(sentinels.get(sentinels.size() - 1), settings.toString(), "--sentinel");
        }
        String address = (testbed.options.usesTls() ? "rediss" : "redis") + "-sentinel://"
                + sentinels.stream().map(this::endpointOf).collect(Collectors.joining(","));
        return topologyOf(IntStream.range(0, GROUPS)
                        .mapToObj(group -> Node.of("n" + group).withAddress(address + "/n" + group))
                        .toList())
                .withDatabases(DATABASES);
    }

    @Override
    List<Machine> serversOf(Node node) {
        if (!node.id().matches("n[0-9]")) {
            return super.serversOf(node);
        }
        int group = Integer.parseInt(node.id().substring(1));
        return servers.subList(2 * group, 2 * group + 2);
    }

    /** Restarts one Sentinel at a time, because they cannot reload TLS files. */
    @Override
    void onSecretsChanged() throws IOException {
        for (Machine sentinel : sentinels) {
            sentinel.kill();
            sentinel.start();
            awaitPing(sentinel);
        }
    }

    /** Returns the Sentinels. They track the servers by IP address, so a server that moves must be reconfigured. */
    @Override
    List<Machine> movableMachines(Revision current) {
        return sentinels;
    }

    @Override
    boolean isSettled() throws IOException {
        for (Machine sentinel : sentinels) {
            String info = testbed.callServer(sentinel, "INFO sentinel");
            if (info.contains("sentinel_tilt:1")
                    || info.split("status=ok,[^,]+,slaves=1,sentinels=3", -1).length <= GROUPS) {
                return false;
            }
        }
        int primaries = 0;
        for (Machine server : servers.subList(0, 2 * GROUPS)) {
            primaries += testbed.callServer(server, "INFO replication").contains("role:master") ? 1 : 0;
        }
        return primaries == GROUPS && areRedisReplicasInSync();
    }

    @Override
    Guarantees guaranteesSince(Instant start, List<Revision> revisions) {
        return unreplicatedGuarantees(start, revisions, hasLoggedAgain("MODE enabled"));
    }
}
