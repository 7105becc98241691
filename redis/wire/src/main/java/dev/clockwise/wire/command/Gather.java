package dev.clockwise.wire.command;

/**
 * How the replies of several nodes become one. Unless it says otherwise, an error of one node is the whole reply's.
 */
public enum Gather {
    /** There is but one reply. */
    NONE("as the node says"),
    /** The values of arrays, in the order of the keys that were asked for; an error stands in its key's place. */
    MERGE("values in the order of the keys"),
    /** The numbers' sum. */
    SUM("the sum"),
    /** The first reply. */
    FIRST("once all have done it"),
    /** The first reply that is no error; where all are errors, the first of them. */
    ANY("once one has done it"),
    /** One of the replies that are not nil, by chance; nil where all are. */
    CHANCE("one of them by chance"),
    /** The largest number. */
    LARGEST("the largest"),
    /** Arrays one behind the other. */
    CONCAT("all values"),
    /** Arrays one behind the other, each value once. */
    UNION("all values, each once"),
    /** Arrays of numbers, of which each is the smallest in its place. */
    SMALLEST("yes where all say so"),
    /** Arrays of names and numbers by turns: the largest for each name, in the order of the first reply. */
    LARGEST_BY_NAME("the largest for each name"),

    /** Names and values that all replies have alike; else an error that names those that differ. */
    AGREED("if all nodes agree"),
    /** The text of INFO: what can be added is, and what differs otherwise is left out. */
    INFO("sums, the oldest version, and the facts that all share");

    private final String words;

    Gather(String words) {
        this.words = words;
    }

    /** How replies become one, in a few words for people. */
    public String words() {
        return words;
    }
}
