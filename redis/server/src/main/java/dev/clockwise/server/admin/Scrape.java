package dev.clockwise.server.admin;

import dev.clockwise.Balance;
import dev.clockwise.Topology;
import dev.clockwise.router.node.ConnectionStatus;
import dev.clockwise.router.node.NodeMeter.Outcome;
import dev.clockwise.router.route.HealthCause;
import dev.clockwise.server.front.Refusal;
import dev.clockwise.server.health.Problem;
import dev.clockwise.wire.command.CommandKind;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The metrics of routers at one moment. Used once. */
final class Scrape {

    private final String version;
    private final List<ClusterScrape> clusters;
    private final List<MetricSnapshot> families = new ArrayList<>();

    Scrape(String version, List<ClusterScrape> clusters) {
        this.version = version;
        this.clusters = clusters;
    }

    MetricSnapshots snapshots() {
        program();
        health();
        clients();
        topology();
        moves();
        nodes();
        replicas();
        replication();
        hotKeys();
        nearCache();
        calls();
        connections();
        return new MetricSnapshots(families);
    }

    private void program() {
        families.add(Family.gauge(
                "clockwise_build_info",
                "Always 1; the version that runs.",
                out -> out.put(1, "version", version, "java", Runtime.version().toString())));
        families.add(Family.gauge(
                "clockwise_loop_answers",
                "1 for an event loop that answered this scrape within a second, else 0.",
                out -> LoopAnswer.byNumber(
                                clusters.stream().map(ClusterScrape::answers).toList())
                        .forEach((loop, answered) -> out.put(flag(answered), "loop", Integer.toString(loop)))));
    }

    private void health() {
        gauge(
                "clockwise_readable_ratio",
                "The share of the key space that this router can read.",
                (of, out) -> out.put(of.health().readable()));
        gauge(
                "clockwise_writable_ratio",
                "The share of the key space that this router can write.",
                (of, out) -> out.put(of.health().writable()));
        gauge(
                "clockwise_unavailable_ratio",
                "The share of the key space whose reads or writes fail, by cause.",
                (of, out) -> {
                    for (HealthCause cause : HealthCause.values()) {
                        out.put(
                                of.health().share(cause, Problem::unreadable),
                                "access",
                                "read",
                                "cause",
                                cause.label());
                        out.put(
                                of.health().share(cause, Problem::unwritable),
                                "access",
                                "write",
                                "cause",
                                cause.label());
                    }
                });
        gauge(
                "clockwise_health_problems",
                "The number of problems by cause, including those that affect no key.",
                (of, out) -> {
                    for (HealthCause cause : HealthCause.values()) {
                        out.put(of.health().problems(cause).size(), "cause", cause.label());
                    }
                });
    }

    private void clients() {
        gauge(
                "clockwise_clients",
                "Clients that are connected.",
                (of, out) -> out.put(of.cluster().listener().clients().all().size()));
        gauge(
                "clockwise_clients_limit",
                "So many clients may be connected.",
                (of, out) -> out.put(of.cluster().listener().mostClients()));
        counter(
                "clockwise_clients_accepted",
                "Clients that have come.",
                (of, out) -> out.put(of.cluster().listener().clients().come()));
        counter("clockwise_clients_refused", "Clients that were refused or closed, by why.", (of, out) -> {
            for (Refusal reason : Refusal.values()) {
                out.put(of.cluster().listener().refusals().count(reason), "reason", reason.toString());
            }
        });
        counter(
                "clockwise_client_pauses",
                "Times that a client's commands were left to be read later, for it sent more than it may.",
                (of, out) -> out.put(of.cluster().listener().clients().pauses()));
        gauge(
                "clockwise_draining",
                "1 while no more clients are accepted, else 0.",
                (of, out) -> out.put(flag(of.cluster().listener().isDraining())));
    }

    private void topology() {
        gauge(
                "clockwise_topology_version",
                "The version of the topology that holds.",
                (of, out) -> out.put(of.table().version()));
        gauge(
                "clockwise_topology_store_away",
                "1 while the store of the topology cannot be read, else 0.",
                (of, out) -> out.put(flag(of.cluster().fleet().storeAway() != null)));
        gauge(
                "clockwise_topology_epoch",
                "The epoch of the topology that holds.",
                (of, out) -> out.put(of.table().topology().epoch()));
        gauge(
                "clockwise_topology_refused",
                "1 while what the topology's source has is refused and an earlier topology is active, else 0.",
                (of, out) -> out.put(flag(of.cluster().fleet().refusal() != null)));
        gauge("clockwise_topology_info", "Always 1; the placement and both fingerprints.", (of, out) -> {
            Topology topology = of.table().topology();
            out.put(
                    1,
                    "placement",
                    topology.rule().type(),
                    "placement_fingerprint",
                    topology.placementFingerprint().toString(),
                    "document_fingerprint",
                    topology.documentFingerprint().toString());
        });
    }

    private void moves() {
        gauge(
                "clockwise_move_running",
                "1 from when a move begins to copy keys until it switches or is cancelled, else 0.",
                (of, out) -> out.put(flag(of.table().revision().next().isPresent())));
        gauge(
                "clockwise_move_holding",
                "1 while a move lets commands wait, else 0.",
                (of, out) -> out.put(flag(of.table().holds())));
        counter(
                "clockwise_move_waits",
                "Commands that have waited for a move.",
                (of, out) -> out.put(of.cluster().fleet().waits().commands()));
        gauge(
                "clockwise_move_longest_wait_seconds",
                "The longest wait of a command in the present or last move.",
                (of, out) -> out.put(of.cluster().fleet().waits().longest().toNanos() / 1e9));
    }

    private void nodes() {
        gauge(
                "clockwise_node_weight",
                "The weight of a node; 0 for one that is drained.",
                (of, out) -> of.table()
                        .topology()
                        .nodes()
                        .forEach(node -> out.put(node.weight().doubleValue(), "node", node.id())));
        gauge("clockwise_node_share_ratio", "The part of all keys that a node owns, from 0 to 1.", (of, out) -> {
            for (Balance.NodeShare each : of.cluster().shares(of.table()).nodes()) {
                out.put(each.share().toDouble(), "node", each.node().id());
            }
        });
        gauge(
                "clockwise_node_up",
                "1 for a node that commands can be sent to now, else 0.",
                (of, out) -> of.states().stream()
                        .filter(state -> state.node().isActive())
                        .forEach(state -> out.put(flag(state.isUp()), "node", id(state))));
        gauge(
                "clockwise_node_state",
                "1 for the state of a node as the whole router sees it: up, suspect, down, returning, drained.",
                (of, out) -> of.states()
                        .forEach(state -> out.put(
                                1,
                                "node",
                                id(state),
                                "state",
                                word(state.status().state()))));
        gauge(
                "clockwise_node_waiting",
                "Calls that wait until a node is connected.",
                (of, out) -> of.states().forEach(state -> out.put(state.waiting(), "node", id(state))));
        gauge(
                "clockwise_node_unanswered",
                "Calls that were sent to a node and have no reply yet.",
                (of, out) -> of.states().forEach(state -> out.put(state.unanswered(), "node", id(state))));
    }

    private void replicas() {
        gauge(
                "clockwise_node_sync_state",
                "1 for the state of a node of a replicated topology: in-sync, out-of-sync, joining, promoting.",
                (of, out) -> of.eachReplica((id, replica) ->
                        out.put(1, "node", id, "state", replica.member().state().word())));
        gauge(
                "clockwise_node_hints",
                "Keys that a node has noted for another that is out of sync.",
                (of, out) -> of.eachReplica((id, replica) -> out.put(replica.hints(), "node", id)));
        gauge(
                "clockwise_node_refilled_keys",
                "Keys that the running refill has brought to a node.",
                (of, out) -> of.eachReplica((id, replica) -> out.put(replica.refilled(), "node", id)));
    }

    private void replication() {
        gauge(
                "clockwise_replicas",
                "On so many nodes each key is stored; 1 without replication.",
                (of, out) -> out.put(of.table().revision().storedReplicas()));
        gauge(
                "clockwise_replication_unavailable_ratio",
                "The part of all keys that has no reachable in-sync copy, from 0 to 1; 0 without replication.",
                (of, out) -> out.put(of.health().withoutCopy()));
        gauge(
                "clockwise_replication_blocked",
                "1 while a failover or the return of a node cannot go on, else 0.",
                (of, out) -> out.put(flag(of.meter().problem() != null)));
        gauge(
                "clockwise_replication_pending_bytes",
                "Bytes that are kept for keys that wait for their replicas.",
                (of, out) -> out.put(of.meter().openBytes()));
        counter(
                "clockwise_replication_copied_keys",
                "Keys of clients' commands that were copied to their replicas.",
                (of, out) -> out.put(of.meter().copiedKeys()));
        counter(
                "clockwise_replication_copied_bytes",
                "Bytes of the keys that were copied to their replicas.",
                (of, out) -> out.put(of.meter().copiedBytes()));
        counter(
                "clockwise_replication_unconfirmed_keys",
                "Keys that were written at their primary, and not confirmed by their replicas.",
                (of, out) -> out.put(of.meter().unconfirmedKeys()));
        counter(
                "clockwise_replication_too_large",
                "Commands that were refused, because a key was too large to copy.",
                (of, out) -> out.put(of.meter().tooLargeRefusals()));
        counter(
                "clockwise_replication_failovers",
                "Times that this router has published a node as out of sync.",
                (of, out) -> out.put(of.meter().failovers()));
        counter(
                "clockwise_replication_refills",
                "Refills that this router has completed.",
                (of, out) -> out.put(of.meter().refills()));
    }

    private void hotKeys() {
        gauge(
                "clockwise_hot_keys",
                "Keys that are hot now.",
                (of, out) -> out.put(of.hotKeys().hot()));
        gauge(
                "clockwise_key_info",
                "1 for the node and the remedy of one of the ten busiest keys; 0 where no key has the rank.",
                (of, out) -> of.hotKeys().labels(out));
        gauge(
                "clockwise_key_reads_per_second",
                "Reads of the key of this rank, from samples.",
                (of, out) -> of.hotKeys().byRank(out, key -> key.load().reads()));
        gauge(
                "clockwise_key_writes_per_second",
                "Writes of the key of this rank, from samples.",
                (of, out) -> of.hotKeys().byRank(out, key -> key.load().writes()));
        gauge(
                "clockwise_key_part_of_node_ratio",
                "The part of its node's load that the key of this rank has, from 0 to 1.",
                (of, out) -> of.hotKeys().byRank(out, key -> key.load().partOfNode()));
        gauge(
                "clockwise_key_hot_seconds",
                "How long the key of this rank has been hot; 0 if it is not.",
                (of, out) -> of.hotKeys().byRank(out, HotKeyScrape::hotSeconds));
        gauge(
                "clockwise_key_cached",
                "1 while the near cache answers the key of this rank, else 0.",
                (of, out) -> of.hotKeys().byRank(out, key -> flag(key.cached())));
        gauge(
                "clockwise_node_commands_per_second",
                "Commands for the keys of a node, from samples; with those that the near cache answers.",
                (of, out) -> of.table()
                        .topology()
                        .nodes()
                        .forEach(node ->
                                out.put(of.hotKeys().nodeRates().getOrDefault(node.id(), 0.0), "node", node.id())));
    }

    private void nearCache() {
        counter(
                "clockwise_near_cache_hits",
                "Reads that the near cache has answered.",
                (of, out) -> out.put(of.hotKeys().meter().hits()));
        counter(
                "clockwise_near_cache_fills",
                "Reads that the near cache has sent to nodes.",
                (of, out) -> out.put(of.hotKeys().meter().fills()));
        counter(
                "clockwise_near_cache_invalidations",
                "Changes of cached keys that nodes have reported.",
                (of, out) -> out.put(of.hotKeys().meter().invalidations()));
        counter(
                "clockwise_near_cache_resets",
                "Times that a tracking connection was lost, or silent for half a lease.",
                (of, out) -> out.put(of.hotKeys().meter().resets()));
        gauge(
                "clockwise_near_cache_bytes",
                "The memory of cached replies.",
                (of, out) -> out.put(of.hotKeys().meter().bytes()));
    }

    private void calls() {
        counter(
                "clockwise_commands",
                "Calls to a node, by what they do to keys and what became of them.",
                (of, out) -> of.counts().forEach(node -> commands(node, out)));
        families.add(Family.histogram(
                "clockwise_reply_seconds",
                "From when a call is to be sent until its reply is read; without those that block.",
                out -> clusters.forEach(of -> of.counts().forEach(node -> node.times(of.named(out))))));
        counter(
                "clockwise_sent_bytes",
                "Bytes of calls that were written to a node.",
                (of, out) -> of.counts().forEach(node -> out.put(node.sentBytes(), "node", node.node())));
        counter(
                "clockwise_received_bytes",
                "Bytes of replies that were read from a node.",
                (of, out) -> of.counts().forEach(node -> out.put(node.receivedBytes(), "node", node.node())));
    }

    /** Outcomes that have happened, and answers from the beginning, so that their rate is known from the first on. */
    private static void commands(NodeCounts node, Family.Values out) {
        for (CommandKind kind : CommandKind.values()) {
            for (Outcome outcome : Outcome.values()) {
                long calls = node.calls(kind, outcome);
                if (calls > 0 || outcome == Outcome.ANSWERED) {
                    out.put(calls, "node", node.node(), "kind", word(kind), "outcome", word(outcome));
                }
            }
        }
    }

    private void connections() {
        gauge(
                "clockwise_connections",
                "Connections to a node that the clients of an event loop share, by state.",
                (of, out) -> of.answers().forEach(answer -> connections(answer, out)));
    }

    private static void connections(LoopAnswer answer, Family.Values out) {
        List<ConnectionStatus> standings = answer.standings();
        if (standings != null) {
            TreeMap<String, TreeMap<String, Integer>> byNode = new TreeMap<>();
            standings.forEach(each ->
                    byNode.computeIfAbsent(each.node(), any -> new TreeMap<>()).merge(each.state(), 1, Integer::sum));
            String loop = Integer.toString(answer.number());
            byNode.forEach((node, byState) ->
                    byState.forEach((state, number) -> out.put(number, "node", node, "loop", loop, "state", state)));
        }
    }

    private void gauge(String name, String help, BiConsumer<ClusterScrape, Family.Values> values) {
        families.add(Family.gauge(
                name, help, out -> clusters.forEach(cluster -> values.accept(cluster, cluster.named(out)))));
    }

    private void counter(String name, String help, BiConsumer<ClusterScrape, Family.Values> values) {
        families.add(Family.counter(
                name, help, out -> clusters.forEach(cluster -> values.accept(cluster, cluster.named(out)))));
    }

    private static String id(NodeFacts state) {
        return state.node().id();
    }

    private static double flag(boolean value) {
        return value ? 1 : 0;
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
