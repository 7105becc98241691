package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.done;
import static dev.clockwise.mover.copy.Steps.oneByOne;
import static dev.clockwise.mover.copy.Words.command;
import static dev.clockwise.mover.copy.Words.fieldsOf;
import static dev.clockwise.mover.copy.Words.listOf;

import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A stream in pieces: first its groups and consumers, then entries and pending entries in the order of their ids, last its
 * counters. A pending entry may have been deleted from the stream. Then a placeholder is added, claimed and deleted.
 */
final class StreamPieces extends Pieces {
    /** An entry costs more than a member of a set: it needs a command of its own. */
    private static final int COST = 4;

    private record Id(long time, long sequence) implements Comparable<Id> {
        static final Id LAST = new Id(-1, -1);

        static Id parse(Value text) {
            String[] parts = text.toString().split("-", 2);
            return new Id(Long.parseUnsignedLong(parts[0]), Long.parseUnsignedLong(parts[1]));
        }

        /** The id of an entry or of a pending entry. */
        static Id of(Value item) {
            return parse(listOf(item).get(0));
        }

        @Override
        public int compareTo(Id other) {
            return time == other.time
                    ? Long.compareUnsigned(sequence, other.sequence)
                    : Long.compareUnsigned(time, other.time);
        }

        @Override
        public String toString() {
            return Long.toUnsignedString(time) + "-" + Long.toUnsignedString(sequence);
        }
    }

    private final boolean withEntries;
    private final Digest groups = new Digest();
    private final Digest idmp = new Digest();
    private final List<Value> groupNames = new ArrayList<>();
    private final List<byte[][]> closing = new ArrayList<>();
    private @Nullable Id lastId;
    private String from = "-";
    private long entries;

    private StreamPieces(Server server, BigKey size, boolean withEntries) {
        super(server, size);
        this.withEntries = withEntries;
    }

    static Pieces whole(Server server, BigKey size) {
        return new StreamPieces(server, size, true);
    }

    /** Reads only what {@link #unnamedDigest} needs. */
    static Pieces groupsOnly(Server server, BigKey size) {
        return new StreamPieces(server, size, false);
    }

    @Override
    long groupsDigest() {
        return groups.sum();
    }

    @Override
    long unnamedDigest() {
        return groups.sum() + idmp.sum();
    }

    @Override
    CompletableFuture<List<byte[][]>> read(int elements) {
        return lastId == null ? head() : page(1 + elements / COST, lastId);
    }

    private CompletableFuture<List<byte[][]>> head() {
        // Only a group can create a stream that has no entries.
        List<byte[][]> commands = new ArrayList<>(List.of(
                command("XGROUP", "CREATE", key, "clockwise", 0, "MKSTREAM"),
                command("XGROUP", "DESTROY", key, "clockwise")));
        return ask("XINFO", "STREAM", key)
                .thenAccept(stream -> counters(fieldsOf(stream)))
                .thenCompose(known -> ask("XINFO", "GROUPS", key))
                .thenCompose(all -> oneByOne(listOf(all), group -> group(fieldsOf(group), commands)))
                .thenApply(over -> commands);
    }

    private void counters(Function<String, Value> stream) {
        if (!isTorn()) {
            lastId = Id.parse(stream.apply("last-generated-id"));
            groups.add(lastId);
            closing.add(command(
                    "XSETID",
                    key,
                    lastId,
                    option("ENTRIESADDED", stream.apply("entries-added")),
                    option("MAXDELETEDID", stream.apply("max-deleted-entry-id"))));
            Value duration = stream.apply("idmp-duration");
            if (!(duration instanceof Value.Nothing)) {
                Value most = stream.apply("idmp-maxsize");
                idmp.add(duration, most, stream.apply("iids-added"));
                closing.add(command("XCFGSET", key, "IDMP-DURATION", duration, "IDMP-MAXSIZE", most));
            }
        }
    }

    private static List<Object> option(String name, Value value) {
        return value instanceof Value.Nothing ? List.of() : List.of(name, value);
    }

    private CompletableFuture<Void> group(Function<String, Value> group, List<byte[][]> commands) {
        Value name = group.apply("name");
        Value delivered = group.apply("last-delivered-id");
        groupNames.add(name);
        groups.add("group", name, delivered);
        commands.add(command("XGROUP", "CREATE", key, name, delivered));
        closing.add(
                command("XGROUP", "SETID", key, name, delivered, option("ENTRIESREAD", group.apply("entries-read"))));
        return ask("XINFO", "CONSUMERS", key, name).thenAccept(consumers -> {
            for (Value each : listOf(consumers)) {
                Value consumer = fieldsOf(each).apply("name");
                groups.add("consumer", name, consumer);
                commands.add(command("XGROUP", "CREATECONSUMER", key, name, consumer));
            }
        });
    }

    /** Reads a page of entries and one for each group. They are complete up to the lowest end of a full page. */
    private CompletableFuture<List<byte[][]>> page(int count, Id last) {
        List<Value> found = new ArrayList<>();
        Map<Value, List<Value>> pending = new LinkedHashMap<>();
        CompletableFuture<Void> range = withEntries
                ? ask("XRANGE", key, from, last, "COUNT", count).thenAccept(page -> found.addAll(listOf(page)))
                : done();
        return range.thenCompose(read -> oneByOne(
                        groupNames,
                        group -> ask("XPENDING", key, group, from, last, count)
                                .thenAccept(page -> pending.put(group, listOf(page)))))
                .thenApply(read -> {
                    Id end = Stream.concat(Stream.of(found), pending.values().stream())
                            .filter(page -> page.size() == count)
                            .map(page -> Id.of(page.get(count - 1)))
                            .min(Comparator.naturalOrder())
                            .orElse(Id.LAST);
                    pending.replaceAll((group, page) -> upTo(end, page));
                    List<byte[][]> commands = build(upTo(end, found), pending);
                    from = "(" + end;
                    endIf(end.equals(Id.LAST));
                    if (!hasMore()) {
                        commands.addAll(closing);
                    }
                    return commands;
                });
    }

    private static List<Value> upTo(Id end, List<Value> page) {
        return page.stream().filter(item -> Id.of(item).compareTo(end) <= 0).toList();
    }

    private List<byte[][]> build(List<Value> found, Map<Value, List<Value>> pending) {
        NavigableMap<Id, byte[][]> adds = new TreeMap<>();
        for (Value entry : found) {
            Id id = Id.of(entry);
            List<Value> fields = listOf(listOf(entry).get(1));
            content.add(id, fields);
            adds.put(id, command("XADD", key, id, fields));
        }
        Id first = found.isEmpty() ? Id.LAST : adds.firstKey();
        List<byte[][]> claims = new ArrayList<>();
        List<byte[][]> deletes = new ArrayList<>();
        pending.forEach((group, page) -> page.forEach(item -> {
            Id id = Id.of(item);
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
        groups.add(group, id, consumer, deliveries);
        return command(
                "XCLAIM", key, group, consumer, 0, id, "IDLE", idle, "RETRYCOUNT", deliveries, "FORCE", "JUSTID");
    }
}
