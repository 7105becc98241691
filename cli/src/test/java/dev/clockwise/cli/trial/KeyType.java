package dev.clockwise.cli.trial;

import java.util.List;
import java.util.stream.Stream;

/**
 * The types of keys in a {@link KeyspaceModel}, each with a command that adds an item and one that reads the value.
 *
 * <p>Every value is modeled as a list of items, which is empty if the key is absent. Items are increasing numbers of
 * equal length, so insertion, numeric and lexicographic order agree. Expected replies have the format of
 * {@link RespCalls#flatten}.
 */
enum KeyType {
    COUNTER("INCR $key", "GET $key"),
    TEXT("APPEND $key $item", "GET $key"),
    EXPIRING("SET $key $item GET EX 86400", "GET $key"),
    LIST("RPUSH $key $item", "LRANGE $key 0 -1"),
    HASH("HSET $key $item $item", "HGETALL $key"),
    SET("SADD $key $item", "SMEMBERS $key"),
    SORTED("ZADD $key $item $item", "ZRANGE $key 0 -1 WITHSCORES"),
    STREAM("XADD $key $item-0 field $item", "XRANGE $key - +");

    private final String addTemplate;
    private final String readTemplate;

    KeyType(String addTemplate, String readTemplate) {
        this.addTemplate = addTemplate;
        this.readTemplate = readTemplate;
    }

    KeyOperation add(String key, String item) {
        return KeyOperation.of(
                addTemplate.replace("$key", key).replace("$item", item),
                items -> new KeyOperation.Effect(
                        replyToAdd(items, item),
                        Stream.concat(items.stream(), Stream.of(item)).toList()));
    }

    private List<String> replyToAdd(List<String> before, String item) {
        return switch (this) {
            case COUNTER, LIST -> List.of("" + (before.size() + 1));
            case TEXT -> List.of("" + (before.size() + 1) * item.length());
            case EXPIRING -> replyToRead(before);
            case HASH, SET, SORTED -> List.of("1");
            case STREAM -> List.of(item + "-0");
        };
    }

    KeyOperation read(String key) {
        return KeyOperation.of(
                readTemplate.replace("$key", key), items -> new KeyOperation.Effect(replyToRead(items), items));
    }

    private List<String> replyToRead(List<String> items) {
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

    /** Sorts the replies for hashes and sets, whose order Redis does not define. */
    List<String> normalizeOrder(List<String> reply) {
        return this == HASH || this == SET ? reply.stream().sorted().toList() : reply;
    }
}
