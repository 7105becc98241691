package dev.clockwise.server.admin;

import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.json.PublicAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** {@code /status}: the health, nodes, routers and running move of each cluster. {@code clockwise status} prints it. */
final class StatusPage implements Page {

    /** A node that answers later is reported without its size. */
    private static final long NODE_TIMEOUT_MILLIS = 1500;

    private final Served served;
    private final Map<String, FleetWatch> watches;

    StatusPage(Served served, Map<String, FleetWatch> watches) {
        this.served = served;
        this.watches = watches;
    }

    @Override
    public Answer answer(Query query) {
        query.allow("cluster");
        List<FleetWatch> asked = served.askedOrAll(query).stream()
                .map(cluster -> Objects.requireNonNull(watches.get(cluster.name())))
                .toList();
        CompletableFuture.allOf(asked.stream().map(FleetWatch::refresh).toArray(CompletableFuture<?>[]::new))
                .orTimeout(NODE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(failedOrLate -> null)
                .join();
        return Answer.json(200, json -> json.objects("clusters", asked, watch -> write(json, watch.facts())));
    }

    private static void write(Json json, FleetFacts fleet) {
        json.text("cluster", fleet.cluster().name())
                .text(
                        "backend",
                        fleet.table().isCluster()
                                ? "cluster"
                                : fleet.table().revision().storedReplicas() > 1 ? "replicated" : "standalone")
                .number("version", fleet.table().version())
                .object("health", () -> fleet.health().write(json))
                .objects("headlines", Headline.of(fleet), headline -> FleetPage.write(json, headline))
                .objects("nodes", fleet.rows(), row -> writeNode(json, fleet, row));
        FleetPage.routers(json, fleet);
        FleetPage.work(json, fleet);
    }

    private static void writeNode(Json json, FleetFacts fleet, FleetFacts.Row row) {
        ReplicaFacts replica = row.facts().replica();
        FleetProbe.Size size = row.size();
        json.text("id", row.node().id())
                .text("address", PublicAddress.of(row.node()))
                .text("state", fleet.stateOf(row))
                .text("sync", replica == null ? null : replica.member().state().word())
                .text("zone", row.node().zone())
                .number("share", row.share())
                .count("keys", size == null ? null : size.keys())
                .count("usedBytes", size == null ? null : size.bytes())
                .count("maxBytes", size == null || size.limit() == 0 ? null : size.limit());
    }
}
