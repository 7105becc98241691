package dev.clockwise.cli.trial;

import java.util.List;
import java.util.stream.Stream;

/**
 * The types of keys. The model sees each as a list of items, which is empty if the key is absent. Items are numbers of
 * one length that rise, so their order is the same in every type. Replies are as {@link Replies#flat} gives them.
 */
enum Kind {
    COUNTER("INCR $key", "GET $key"),
    TEXT("APPEND $key $item", "GET $key"),
    EXPIRING("SET $key $item GET EX 86400", "GET $key"),
    LIST("RPUSH $key $item", "LRANGE $key 0 -1"),
    HASH("HSET $key $item $item", "HGETALL $key"),
    SET("SADD $key $item", "SMEMBERS $key"),
    SORTED("ZADD $key $item $item", "ZRANGE $key 0 -1 WITHSCORES"),
    STREAM("XADD $key $item-0 field $item", "XRANGE $key - +");

    private final String adding;
    private final String reading;

    Kind(String adding, String reading) {
        this.adding = adding;
        this.reading = reading;
    }

    Action add(String key, String item) {
        return Action.of(
                adding.replace("$key", key).replace("$item", item),
                items -> new Action.Effect(
                        replyToAdd(items, item),
                        Stream.concat(items.stream(), Stream.of(item)).toList()));
    }

    private List<String> replyToAdd(List<String> before, String item) {
        return switch (this) {
            case COUNTER, LIST -> List.of("" + (before.size() + 1));
            case TEXT -> List.of("" + (before.size() + 1) * item.length());
            case EXPIRING -> content(before);
            case HASH, SET, SORTED -> List.of("1");
            case STREAM -> List.of(item + "-0");
        };
    }

    Action read(String key) {
        return Action.of(reading.replace("$key", key), items -> new Action.Effect(content(items), items));
    }

    private List<String> content(List<String> items) {
        if (items.isEmpty()) {
            return items;
        }
        return switch (this) {
            case COUNTER -> List.of("" + items.size());
            case TEXT -> List.of(String.join("", items));
            case EXPIRING -> List.of(items.get(items.size() - 1));
            case LIST, SET -> items;
            case HASH, SORTED ->
                items.stream().flatMap(item -> Stream.of(item, item)).toList();
            case STREAM ->
                items.stream()
                        .flatMap(item -> Stream.of(item + "-0", "field", item))
                        .toList();
        };
    }

    /** Hashes and sets answer in any order. */
    List<String> ordered(List<String> reply) {
        return this == HASH || this == SET ? reply.stream().sorted().toList() : reply;
    }
}
