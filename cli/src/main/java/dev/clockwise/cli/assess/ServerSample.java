package dev.clockwise.cli.assess;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Sharding;
import dev.clockwise.cli.assess.prefix.ShardingAnalysis;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.traffic.TrafficAnalyzer;
import dev.clockwise.wire.internal.reply.InfoReply;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The totals of a sample of a server's keys.
 *
 * @param bytes the estimated memory of all keys, or 0 if it is unknown
 * @param databases the number of databases that the server offers, up to the default of Redis
 */
record ServerSample(long keys, long sampledKeys, long bytes, int databases, List<SampledKey> sizes) {

    /** A key, with the memory of all keys that it represents. */
    record SampledKey(
            @SuppressWarnings("ArrayRecordComponent") byte[] name, double bytes) {}

    private static final int DEFAULT_DATABASES = 16;
    private static final int MAX_KEYS = 20_000;

    static final ServerSample NONE = new ServerSample(0, 0, 0, DEFAULT_DATABASES, List.of());

    /**
     * Adds some keys of each database to the analysis. SCAN returns them in hash order, which is independent of
     * prefixes.
     */
    static ServerSample take(
            NodeClientFactory factory, BlockingNodeClient server, ShardingAnalysis analysis, TrafficAnalyzer traffic) {
        InfoReply info = InfoReply.parse(server.call("INFO", "all").toString());
        requirePrimary(NodeClientFactory.hostAndPort(server.node()), info);
        traffic.addStatistics(info);
        Map<Integer, Long> keysByDatabase = info.keysByDatabase();
        long total = 0;
        long sampled = 0;
        List<SampledKey> sizes = new ArrayList<>();
        for (Map.Entry<Integer, Long> database : keysByDatabase.entrySet()) {
            traffic.requirements().addDatabase(database.getKey());
            try (BlockingNodeClient client =
                    new BlockingNodeClient(factory, server.node(), database.getKey(), Long.MAX_VALUE)) {
                List<byte[]> keys = new ArrayList<>();
                while (client.hasMoreKeys(MAX_KEYS / keysByDatabase.size())) {
                    keys.addAll(client.nextKeys());
                }
                long count = client.isScanComplete() ? keys.size() : database.getValue();
                for (int i = 0; i < keys.size(); i += BlockingNodeClient.BATCH_SIZE) {
                    List<byte[]> batch = keys.subList(i, Math.min(keys.size(), i + BlockingNodeClient.BATCH_SIZE));
                    sizes.addAll(measure(client, batch, (double) count / keys.size(), analysis));
                }
                total += count;
                sampled += keys.size();
            }
        }
        double bytes = sizes.stream().mapToDouble(SampledKey::bytes).sum();
        if (sampled < total && bytes > 0) { // the sample may have missed a few large keys
            bytes = Math.max(bytes, (double) info.number("used_memory_dataset"));
        }
        int databases = DEFAULT_DATABASES;
        while (databases > 1 && server.send("SELECT", databases - 1) instanceof Value.Error) { // CONFIG is often denied
            databases--;
        }
        return new ServerSample(total, sampled, Math.round(bytes), databases, sizes);
    }

    /** Returns the memory of the fullest node under a placement. Memory that no sampled key explains counts as unsharded. */
    long largestNodeBytes(Placement placement) {
        Map<Node, Double> bytesByNode = new HashMap<>();
        sizes.forEach(key -> bytesByNode.merge(placement.owner(key.name), key.bytes, Double::sum));
        double unexplained =
                bytes - sizes.stream().mapToDouble(SampledKey::bytes).sum();
        bytesByNode.merge(placement.owner(Sharding.unshardedKey()), unexplained, Double::sum);
        return Math.round(Collections.max(bytesByNode.values()));
    }

    private static List<SampledKey> measure(
            BlockingNodeClient client, List<byte[]> keys, double weight, ShardingAnalysis analysis) {
        List<Value> types = client.callForEachKey("TYPE", keys);
        List<Value> sizes = client.await(
                "MEMORY",
                client.async()
                        .pipeline(keys.stream()
                                .map(key -> RespConversions.command("MEMORY", "USAGE", key))
                                .toList()));
        List<SampledKey> measured = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            if (!types.get(i).toString().equals("none")) {
                double bytes = sizes.get(i) instanceof Value.Number size ? weight * size.number() : 0;
                analysis.addKey(
                        client.async().database(), keys.get(i), types.get(i).toString(), bytes);
                measured.add(new SampledKey(keys.get(i), bytes));
            }
        }
        return measured;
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
