package dev.clockwise.server.admin;

import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.replication.ReplicationMeter;
import dev.clockwise.server.health.Health;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * What is known of a cluster when its metrics are asked for.
 *
 * @param answers what each event loop said
 * @param states how each node stands
 * @param counts what became of calls to each node
 * @param hotKeys its busiest keys
 */
record ClusterScrape(
        ServedCluster cluster,
        RoutingTable table,
        Health health,
        List<LoopAnswer> answers,
        List<NodeFacts> states,
        List<NodeCounts> counts,
        HotKeyScrape hotKeys) {

    /** Asks all event loops of all clusters at once. */
    static List<ClusterScrape> of(List<ServedCluster> clusters) throws InterruptedException {
        List<List<LoopAnswer>> answers =
                LoopAnswer.of(clusters.stream().map(ServedCluster::fleet).toList());
        List<ClusterScrape> all = new ArrayList<>();
        for (int i = 0; i < clusters.size(); i++) {
            ServedCluster cluster = clusters.get(i);
            Fleet fleet = cluster.fleet();
            RoutingTable table = fleet.table();
            all.add(new ClusterScrape(
                    cluster,
                    table,
                    cluster.monitor().health(),
                    answers.get(i),
                    NodeFacts.of(cluster, table, answers.get(i)),
                    NodeCounts.of(fleet),
                    HotKeyScrape.of(cluster)));
        }
        return all;
    }

    ReplicationMeter meter() {
        return cluster.router().replication();
    }

    /** Gives the id and the facts of each node that holds replicas. */
    void eachReplica(BiConsumer<String, ReplicaFacts> action) {
        for (NodeFacts state : states) {
            ReplicaFacts replica = state.replica();
            if (replica != null) {
                action.accept(state.node().id(), replica);
            }
        }
    }

    /** These values, with the label that names the cluster. */
    Family.Values named(Family.Values values) {
        return (value, labels) -> values.put(value, withName(labels));
    }

    /** The same of histograms. */
    Family.Histograms named(Family.Histograms histograms) {
        return (bounds, counts, sum, labels) -> histograms.put(bounds, counts, sum, withName(labels));
    }

    private String[] withName(String[] labels) {
        String[] all = new String[labels.length + 2];
        all[0] = "cluster";
        all[1] = cluster.name();
        System.arraycopy(labels, 0, all, 2, labels.length);
        return all;
    }
}
