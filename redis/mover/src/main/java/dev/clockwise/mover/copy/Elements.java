package dev.clockwise.mover.copy;

import static dev.clockwise.wire.reply.Words.command;
import static dev.clockwise.wire.reply.Words.fieldsOf;
import static dev.clockwise.wire.reply.Words.listOf;
import static dev.clockwise.wire.reply.Words.numberOf;

import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Builds a small collection from its elements, for a target that refuses the source's {@code DUMP}. */
final class Elements {

    private Elements() {}

    /** The commands that replace the key, without its expiry. The target's clock is {@code ahead} milliseconds. */
    static List<byte[][]> commands(Key key, String type, List<Value> elements, long ahead) {
        List<byte[][]> commands = new ArrayList<>();
        commands.add(command("UNLINK", key));
        switch (type) {
            case "list" -> commands.add(command("RPUSH", key, elements));
            case "set" -> commands.add(command("SADD", key, elements));
            case "zset" -> commands.add(command("ZADD", key, scoresFirst(elements)));
            case "hash" -> hash(key, listOf(elements.get(0)), listOf(elements.get(1)), ahead, commands);
            default -> stream(key, elements, commands);
        }
        return commands;
    }

    /** From the order of {@code ZRANGE WITHSCORES} to that of {@code ZADD}. */
    static List<Value> scoresFirst(List<Value> membersFirst) {
        List<Value> swapped = new ArrayList<>(membersFirst);
        for (int i = 0; i < swapped.size(); i += 2) {
            Collections.swap(swapped, i, i + 1);
        }
        return swapped;
    }

    private static void hash(Key key, List<Value> fields, List<Value> expiries, long ahead, List<byte[][]> commands) {
        if (!fields.isEmpty()) { // all of them may have expired
            commands.add(command("HSET", key, fields));
        }
        for (int i = 0; i < expiries.size(); i++) {
            long expiry = numberOf(expiries.get(i));
            if (expiry >= 0) {
                commands.add(command("HPEXPIREAT", key, expiry + ahead, "FIELDS", 1, fields.get(2 * i)));
            } else if (expiry != -1) {
                commands.add(command("HDEL", key, fields.get(2 * i)));
            }
        }
    }

    /** The parts are the stream's info, its entries, and then for each group its info, consumers and pending entries. */
    private static void stream(Key key, List<Value> parts, List<byte[][]> commands) {
        StreamCommands stream = new StreamCommands(key);
        commands.addAll(stream.open(fieldsOf(parts.get(0))));
        Map<Value, List<Value>> pending = new LinkedHashMap<>();
        for (Value each : parts.subList(2, parts.size())) {
            Function<String, Value> group = fieldsOf(listOf(each).get(0));
            commands.addAll(stream.group(group, listOf(listOf(each).get(1))));
            pending.put(group.apply("name"), listOf(listOf(each).get(2)));
        }
        commands.addAll(stream.page(listOf(parts.get(1)), pending));
        commands.addAll(stream.close());
    }
}
