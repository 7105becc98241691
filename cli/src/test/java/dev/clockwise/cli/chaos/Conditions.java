package dev.clockwise.cli.chaos;

import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * The actual state of the testbed from one moment until the next fault or repair.
 *
 * @param running the machines whose process is alive and not paused
 */
record Conditions(
        Instant since, Set<Machine> running, Set<VirtualNetwork.Link> dropped, List<Machine> store, boolean storeFull) {
    /** Returns whether two running processes can exchange packets in both directions. */
    boolean connects(Machine one, Machine other) {
        return running.contains(one)
                && running.contains(other)
                && !dropped.contains(new VirtualNetwork.Link(one, other))
                && !dropped.contains(new VirtualNetwork.Link(other, one));
    }

    /** Returns whether the router reaches a store member that is part of a majority. */
    boolean reachesStore(Machine router) {
        return store.stream().anyMatch(member -> connects(router, member) && hasQuorum(member));
    }

    /** Returns whether no fault affects the store or the router's access to it. */
    boolean hasIntactStoreAccess(Machine router) {
        return store.stream()
                .allMatch(member ->
                        connects(router, member) && store.stream().allMatch(other -> connects(member, other)));
    }

    boolean mayPublish(Machine router) {
        return !storeFull && reachesStore(router);
    }

    boolean isStoreWritable() {
        return !storeFull && store.stream().anyMatch(this::hasQuorum);
    }

    private boolean hasQuorum(Machine member) {
        return 2 * store.stream().filter(other -> connects(member, other)).count() > store.size();
    }
}
