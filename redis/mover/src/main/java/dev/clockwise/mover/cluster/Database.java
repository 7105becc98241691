package dev.clockwise.mover.cluster;

import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** One numbered database of a node. A slot of Valkey 9 spans all databases, but commands see only the selected one. */
record Database(Cluster cluster, String server, int index) {

    /** A key and its memory usage. */
    record SizedKey(Value name, long bytes) {}

    /** Returns the databases of a server that hold keys. */
    static List<Database> inUse(Cluster cluster, String server) {
        return cluster.info(server, "INFO keyspace").fields().keySet().stream()
                .filter(name -> name.matches("db\\d+"))
                .sorted()
                .map(name -> new Database(cluster, server, Integer.parseInt(name.substring(2))))
                .toList();
    }

    /** Returns the number of keys in each slot, summed over all databases of a server. */
    static long[] totalCounts(Cluster cluster, String server, List<Integer> slots) {
        long[] totals = new long[slots.size()];
        for (Database database : inUse(cluster, server)) {
            long[] counts = database.counts(slots);
            Arrays.setAll(totals, i -> totals[i] + counts[i]);
        }
        return totals;
    }

    long[] counts(List<Integer> slots) {
        return askEach("CLUSTER COUNTKEYSINSLOT ", slots, "").stream()
                .mapToLong(count -> Long.parseLong(count.toString()))
                .toArray();
    }

    List<Value> keys(List<Integer> slots, long maxPerSlot) {
        return askEach("CLUSTER GETKEYSINSLOT ", slots, " " + maxPerSlot).stream()
                .flatMap(reply -> Cluster.list(reply).stream())
                .toList();
    }

    /** Measures keys by this many elements of each, or by all with 0. A key that is gone has size 0. */
    List<SizedKey> measure(List<Value> keys, int samples) {
        List<SizedKey> sized = new ArrayList<>();
        for (int from = 0; from < keys.size(); from += BlockingNodeClient.BATCH) {
            List<byte[][]> commands =
                    keys.subList(from, Math.min(keys.size(), from + BlockingNodeClient.BATCH)).stream()
                            .map(key -> Words.command("MEMORY", "USAGE", key, "SAMPLES", samples))
                            .toList();
            for (Value reply : selected(() -> cluster.tryAll(server, commands))) {
                if (reply instanceof Value.Error error && error.text().matches("NOPERM.* to access.*")) {
                    Cluster.checked(server, "MEMORY USAGE", reply);
                }
                sized.add(new SizedKey(keys.get(sized.size()), reply instanceof Value.Number size ? size.number() : 0));
            }
        }
        return sized;
    }

    String type(Value key) {
        return selected(() -> cluster.attempt(server, Words.command("TYPE", key)))
                .toString();
    }

    /** Returns why a target cannot take the keys of this database, if it lacks the database. */
    Optional<String> missingAt(String target) {
        if (index == 0) {
            return Optional.empty();
        }
        Value reply = cluster.tryAll(target, List.of(Cluster.words("SELECT " + index), Cluster.words("SELECT 0")))
                .get(0);
        return Cluster.isDenied(reply) || reply.toString().startsWith("ERR")
                ? Optional.of(server + " has keys in database " + index + ", which " + target + " refuses (" + reply
                        + "): give it the same cluster-databases and rights")
                : Optional.empty();
    }

    /** Sends commands with this database selected. */
    <T> T selected(Supplier<T> commands) {
        return cluster.inDatabase(server, index, commands);
    }

    private List<Value> askEach(String prefix, List<Integer> slots, String suffix) {
        return selected(() -> cluster.askAll(
                server, slots.stream().map(slot -> prefix + slot + suffix).toList()));
    }
}
