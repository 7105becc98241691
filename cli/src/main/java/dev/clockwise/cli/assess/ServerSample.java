package dev.clockwise.cli.assess;

import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.inspect.traffic.PrefixAnalysis;
import dev.clockwise.inspect.traffic.RouterRequirements;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The totals of a sample of a server's keys.
 *
 * @param bytes the estimated memory of all keys, or 0 if it is unknown
 * @param databases the number of databases that the server offers, up to the default of Redis
 */
record ServerSample(long keys, long sampledKeys, long bytes, int databases) {

    private static final int DEFAULT_DATABASES = 16;
    private static final int MAX_KEYS = 20_000;

    static final ServerSample NONE = new ServerSample(0, 0, 0, DEFAULT_DATABASES);

    /**
     * Adds some keys of each database to the analysis. SCAN returns them in hash order, which is independent of
     * prefixes.
     */
    static ServerSample take(
            NodeClientFactory factory,
            BlockingNodeClient server,
            PrefixAnalysis analysis,
            RouterRequirements requirements) {
        InfoReply info = InfoReply.parse(server.call("INFO", "all").toString());
        requirePrimary(NodeClientFactory.hostAndPort(server.node()), info);
        requirements.addStatistics(info);
        Map<Integer, Long> keysByDatabase = info.keysByDatabase();
        long total = 0;
        long sampled = 0;
        double bytes = 0;
        for (Map.Entry<Integer, Long> database : keysByDatabase.entrySet()) {
            requirements.addDatabase(database.getKey());
            try (BlockingNodeClient client =
                    new BlockingNodeClient(factory, server.node(), database.getKey(), Long.MAX_VALUE)) {
                List<byte[]> keys = new ArrayList<>();
                while (client.hasMoreKeys(MAX_KEYS / keysByDatabase.size())) {
                    keys.addAll(client.nextKeys());
                }
                long count = client.isScanComplete() ? keys.size() : database.getValue();
                for (int i = 0; i < keys.size(); i += BlockingNodeClient.BATCH_SIZE) {
                    List<byte[]> batch = keys.subList(i, Math.min(keys.size(), i + BlockingNodeClient.BATCH_SIZE));
                    bytes += measure(client, batch, (double) count / keys.size(), analysis);
                }
                total += count;
                sampled += keys.size();
            }
        }
        if (sampled < total && bytes > 0) { // the sample may have missed a few large keys
            bytes = Math.max(bytes, (double) info.number("used_memory_dataset"));
        }
        int databases = DEFAULT_DATABASES;
        while (databases > 1 && server.send("SELECT", databases - 1) instanceof Value.Error) { // CONFIG is often denied
            databases--;
        }
        return new ServerSample(total, sampled, Math.round(bytes), databases);
    }

    private static double measure(
            BlockingNodeClient client, List<byte[]> keys, double weight, PrefixAnalysis analysis) {
        List<Value> types = client.callForEachKey("TYPE", keys);
        List<Value> sizes = client.await(
                "MEMORY",
                client.async()
                        .pipeline(keys.stream()
                                .map(key -> RespConversions.command("MEMORY", "USAGE", key))
                                .toList()));
        double total = 0;
        for (int i = 0; i < keys.size(); i++) {
            if (!types.get(i).toString().equals("none")) {
                double bytes = sizes.get(i) instanceof Value.Number size ? weight * size.number() : 0;
                analysis.addKey(
                        client.async().database(), keys.get(i), types.get(i).toString(), bytes);
                total += bytes;
            }
        }
        return total;
    }

    private static void requirePrimary(String server, InfoReply info) {
        if (info.number("cluster_enabled") == 1) {
            throw new CliException(server
                    + " belongs to a Redis Cluster, which is already sharded: serve it with clockwise up -t cluster://"
                    + server);
        }
        if (info.has("master_host")) {
            throw new CliException(server + " is a replica, which does not see all commands: assess its primary, "
                    + info.text("master_host") + ":" + info.text("master_port"));
        }
        if (info.has("sentinel_masters")) {
            throw new CliException(server + " is a Sentinel, which has no keys: assess the primary that it monitors");
        }
    }
}
