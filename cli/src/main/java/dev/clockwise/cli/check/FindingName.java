package dev.clockwise.cli.check;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The types of finding that {@code clockwise check} reports. Scripts and {@code --accept} depend on these names, so
 * they must not change. A test compares names, meanings and order with the table in {@code docs/reference/findings.md}.
 */
public enum FindingName {
    TOO_FEW_POINTS("the ring has too few points (virtual nodes) to meet --balance"),
    UNEVEN_SHARES("the node shares are more uneven than --balance allows, and adding points is not an option"),
    NARROW_HASH("the hash range is so small that points collide or shares are imprecise"),
    MODULO("adding or removing a node moves nearly all keys"),
    ONE_COPY("each key is stored on only one node"),
    ONE_ZONE("all nodes are in one zone, or a replicated topology has no zones"),
    COPIES_OVER_NODES("the replication factor exceeds the number of active nodes"),
    COPIES_OVER_ZONES("the replication factor exceeds the number of zones"),
    UNEVEN_COPIES("the stored copies are more uneven than --balance allows"),
    MISSING_ZONE("only some nodes of a replicated topology have a zone"),
    SAME_SERVER("nodes of a replicated topology share a server"),
    NOT_IN_SYNC("nodes of a replicated topology are out of sync or resyncing"),
    REPLICATION_MISFIT("a replicated topology was changed without a move, so routers reject it"),
    EQUAL_WEIGHTS("the nodes have equal weights but different capacities (--size)"),
    WEIGHTS_UNLIKE_SIZES("the weights are not proportional to the node capacities (--size)"),
    VANISHING_WEIGHT("a weight amounts to less than one point or slot, or its node owns no keys"),
    IDS_LIKE_ADDRESSES("node ids look like addresses, so changing an address would move keys"),
    ADDRESSES_NOT_HASHED("the dialect hashes node ids, but the original system's clients may hash addresses"),
    IDS_LIKE_POSITIONS("node ids are list indexes, so removing a node would renumber the others"),
    SIMILAR_IDS("node ids differ only in case or whitespace"),
    SIMILAR_ZONES("zone names differ only in case or whitespace, so one zone counts as two"),
    BLANKS_IN_IDS("a node id has leading or trailing whitespace, or whitespace other than a space"),
    NO_HEADROOM("the failure of one node would overload another"),
    RING_MEMORY("the placement uses a lot of memory or is close to the maximum number of points"),
    COLLIDING_POINTS("several points share a ring position, so only one of them owns keys"),
    NO_HOT_KEY_STRATEGY("hot keys were not measured (--keys)"),
    HOT_KEY("a single key or hash tag accounts for a large part of its node's target load (--keys)"),
    SKEWED_KEYS("keys are distributed evenly, but accesses are not (--keys)"),
    NO_LOAD_CHECK("node load was not measured (--load)"),
    UNEVEN_LOAD("the measured load is more uneven than --balance allows (--load)"),
    SPLIT_WITHOUT_TAG("a running router splits transactions, but the placement has no hash tag"),
    OPEN_SLOTS("Redis Cluster slots are in the migrating or importing state"),
    NODES_DISAGREE("Redis Cluster nodes disagree on the owner of a slot"),
    UNCOVERED_SLOTS("Redis Cluster slots have no reachable owner"),
    NO_REPLICA("a Redis Cluster primary has no replica"),
    FULL_COVERAGE("cluster-require-full-coverage is on, so one uncovered slot makes the whole cluster unavailable");

    private final String meaning;

    FindingName(String meaning) {
        this.meaning = meaning;
    }

    /** Returns a short description of this finding. */
    public String meaning() {
        return meaning;
    }

    /** Returns the finding with the given external name, if any. */
    static Optional<FindingName> parse(String name) {
        return Arrays.stream(values())
                .filter(finding -> finding.toString().equals(name))
                .findFirst();
    }

    /** Returns the external names of all findings. */
    public static List<String> names() {
        return Arrays.stream(values()).map(FindingName::toString).toList();
    }

    /** Returns the external name, such as {@code too-few-points}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
