package dev.clockwise.server.admin;

import dev.clockwise.server.RedisListener;
import dev.clockwise.server.admin.http.BadQueryException;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.admin.status.CommandTarget;
import dev.clockwise.server.admin.status.ServedCluster;
import java.util.List;
import java.util.Map;

/**
 * The fleets that the admin server reports on. A fleet is the set of Redis nodes behind one listener, called a cluster
 * in the configuration and the API. There is at least one, and their names are unique. Immutable.
 */
public final class AdminContext {

    private final String version;
    private final List<ServedCluster> clusters;

    private AdminContext(String version, List<ServedCluster> clusters) {
        this.version = version;
        this.clusters = clusters;
    }

    /**
     * Creates a context for the given listeners.
     *
     * @param version the Clockwise version
     */
    public static AdminContext of(List<RedisListener> listeners, String version) {
        return of(listeners, version, Map.of());
    }

    /** Creates a context whose suggested commands use the given targets, which are keyed by cluster name. */
    public static AdminContext of(List<RedisListener> listeners, String version, Map<String, CommandTarget> targets) {
        return new AdminContext(
                version,
                listeners.stream()
                        .map(listener -> new ServedCluster(
                                listener,
                                targets.getOrDefault(listener.clusterName(), CommandTarget.of(listener.source()))))
                        .toList());
    }

    String version() {
        return version;
    }

    List<ServedCluster> clusters() {
        return clusters;
    }

    boolean hasMultipleClusters() {
        return clusters.size() > 1;
    }

    /**
     * Returns the fleet selected by the {@code cluster} parameter, which is optional if there is only one.
     *
     * @throws BadQueryException if the name is unknown, or missing although there are several fleets
     */
    ServedCluster select(QueryParameters query) {
        String name = query.text("cluster");
        if (name == null && !hasMultipleClusters()) {
            return clusters.get(0);
        }
        return clusters.stream()
                .filter(cluster -> cluster.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new BadQueryException("unknown or missing cluster (was "
                        + (name == null ? "none" : "\"" + name + "\"") + "): add cluster=NAME with one of "
                        + String.join(
                                ", ", clusters.stream().map(ServedCluster::name).toList())));
    }

    /** Returns the fleet selected by the {@code cluster} parameter, or all fleets if it is absent. */
    List<ServedCluster> selectOrAll(QueryParameters query) {
        return query.text("cluster") == null ? clusters : List.of(select(query));
    }
}
