package dev.clockwise.cli.check;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The names of all findings. Scripts and {@code --accept} use them, so do not rename one. A test compares names,
 * meanings and order with the table in {@code docs/checklist.md}.
 */
public enum FindingName {
    TOO_FEW_POINTS("a ring has too few points for the wanted balance"),
    UNEVEN_SHARES("the shares of another placement are more uneven than wanted"),
    NARROW_HASH("the hash has so few values that points collide or shares are coarse"),
    MODULO("a change of the nodes moves nearly all keys"),
    ONE_COPY("each key is on one node only"),
    ONE_ZONE("all copies of a key may lie in one zone, or no zones are named"),
    COPIES_OVER_NODES("more copies are asked for than there are active nodes"),
    COPIES_OVER_ZONES("more copies are asked for than there are zones"),
    NOT_IN_SYNC("nodes of a replicated topology are out of sync, or are being refilled"),
    REPLICATION_MISFIT("a replicated topology was changed without a move, so routers refuse it"),
    EQUAL_WEIGHTS("the weights are equal, but the machines are not (--size)"),
    WEIGHTS_UNLIKE_SIZES("the weights do not follow the sizes of the machines (--size)"),
    VANISHING_WEIGHT("a weight asks for less than a point or slot, or its node gets nothing"),
    IDS_LIKE_ADDRESSES("ids look like addresses, so that a new address moves keys"),
    ADDRESSES_NOT_HASHED("a dialect hashes the ids, but its clients may hash the addresses"),
    IDS_LIKE_POSITIONS("ids are places in a list, so that dropping one shifts the others"),
    SIMILAR_IDS("ids differ only in case or blanks"),
    SIMILAR_ZONES("zones differ only in case or blanks, so that one zone counts as two"),
    BLANKS_IN_IDS("an id has a blank at its start or end, or a blank other than a space"),
    NO_HEADROOM("another node cannot take the load when one fails"),
    RING_MEMORY("the placement takes much memory, or nearly all points that are allowed"),
    COLLIDING_POINTS("points lie at the same position, so that all but one own nothing"),
    NO_HOT_KEY_STRATEGY("hot keys were not measured (--keys)"),
    HOT_KEY("one key, or the keys of one hash tag, are a large part of what their node should get (--keys)"),
    SKEWED_KEYS("the shares are even, but the accesses are not (--keys)"),
    NO_LOAD_CHECK("no load was measured since the last change (--load)"),
    UNEVEN_LOAD("the measured load is more uneven than wanted (--load)"),
    OPEN_SLOTS("a cluster has slots that are half moved"),
    NODES_DISAGREE("nodes of a cluster name different owners of a slot"),
    UNCOVERED_SLOTS("slots of a cluster have no owner that answers"),
    NO_REPLICA("a primary of a cluster has no replica"),
    FULL_COVERAGE("a cluster stops all slots when one has no owner");

    private final String meaning;

    FindingName(String meaning) {
        this.meaning = meaning;
    }

    /** What it means, in half a sentence. */
    public String meaning() {
        return meaning;
    }

    /** The finding of that name, if there is one. */
    static Optional<FindingName> parse(String name) {
        return Arrays.stream(values())
                .filter(each -> each.toString().equals(name))
                .findFirst();
    }

    /** All names. */
    public static List<String> names() {
        return Arrays.stream(values()).map(FindingName::toString).toList();
    }

    /** The name: lower case with dashes, such as {@code too-few-points}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
