package dev.clockwise.mover.copy;

import static dev.clockwise.wire.reply.Words.command;
import static dev.clockwise.wire.reply.Words.fieldsOf;
import static dev.clockwise.wire.reply.Words.listOf;

import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Turns what was read of a stream into the commands that build it: first its groups and consumers, then entries and pending
 * entries in the order of their ids, last its counters. A pending entry may have been deleted from the stream. Then a
 * placeholder is added, claimed and deleted.
 */
final class StreamCommands {

    private final Key key;
    private final List<byte[][]> closing = new ArrayList<>();
    private long entries;

    StreamCommands(Key key) {
        this.key = key;
    }

    /** From {@code XINFO STREAM}. */
    List<byte[][]> open(Function<String, Value> stream) {
        closing.add(command(
                "XSETID",
                key,
                stream.apply("last-generated-id"),
                option("ENTRIESADDED", stream.apply("entries-added")),
                option("MAXDELETEDID", stream.apply("max-deleted-entry-id"))));
        Value duration = stream.apply("idmp-duration");
        if (!(duration instanceof Value.Nothing)) {
            closing.add(
                    command("XCFGSET", key, "IDMP-DURATION", duration, "IDMP-MAXSIZE", stream.apply("idmp-maxsize")));
        }
        // Only a group can create a stream that has no entries.
        return List.of(
                command("XGROUP", "CREATE", key, "clockwise", 0, "MKSTREAM"),
                command("XGROUP", "DESTROY", key, "clockwise"));
    }

    private static List<Object> option(String name, Value value) {
        return value instanceof Value.Nothing ? List.of() : List.of(name, value);
    }

    /** From one group of {@code XINFO GROUPS}, and its {@code XINFO CONSUMERS}. */
    List<byte[][]> group(Function<String, Value> group, List<Value> consumers) {
        Value name = group.apply("name");
        Value delivered = group.apply("last-delivered-id");
        closing.add(
                command("XGROUP", "SETID", key, name, delivered, option("ENTRIESREAD", group.apply("entries-read"))));
        List<byte[][]> commands = new ArrayList<>();
        commands.add(command("XGROUP", "CREATE", key, name, delivered));
        consumers.forEach(each -> commands.add(
                command("XGROUP", "CREATECONSUMER", key, name, fieldsOf(each).apply("name"))));
        return commands;
    }

    /** From {@code XRANGE}, and {@code XPENDING} of each group, all for one range of ids. */
    List<byte[][]> page(List<Value> found, Map<Value, List<Value>> pending) {
        NavigableMap<StreamId, byte[][]> adds = new TreeMap<>();
        for (Value entry : found) {
            StreamId id = StreamId.of(entry);
            adds.put(id, command("XADD", key, id, listOf(listOf(entry).get(1))));
        }
        StreamId first = found.isEmpty() ? StreamId.LAST : adds.firstKey();
        List<byte[][]> claims = new ArrayList<>();
        List<byte[][]> deletes = new ArrayList<>();
        pending.forEach((group, page) -> page.forEach(item -> {
            StreamId id = StreamId.of(item);
            claims.add(claim(group, listOf(item)));
            boolean placeholder = adds.putIfAbsent(id, command("XADD", key, id, "", "")) == null;
            if (placeholder && (entries > 0 || id.compareTo(first) > 0)) {
                deletes.add(command("XDEL", key, id));
            }
        }));
        entries += found.size();
        List<byte[][]> commands = new ArrayList<>(adds.values());
        commands.addAll(claims);
        commands.addAll(deletes);
        if (adds.size() > found.size() + deletes.size()) {
            // Placeholders before the first entry are trimmed, because XDEL would change the stream's counters.
            commands.add(command("XTRIM", key, "MAXLEN", entries));
        }
        return commands;
    }

    private byte[][] claim(Value group, List<Value> pending) {
        Value id = pending.get(0);
        Value consumer = pending.get(1);
        Value idle = pending.get(2);
        Value deliveries = pending.get(3);
        return command(
                "XCLAIM", key, group, consumer, 0, id, "IDLE", idle, "RETRYCOUNT", deliveries, "FORCE", "JUSTID");
    }

    /** After the last page. */
    List<byte[][]> close() {
        return closing;
    }
}
