package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.done;
import static dev.clockwise.mover.copy.Steps.oneByOne;
import static dev.clockwise.wire.reply.Words.fieldsOf;
import static dev.clockwise.wire.reply.Words.listOf;

import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A stream in pieces. It reads pages, and adds them to the digests. */
final class StreamPieces extends Pieces {
    /** An entry costs more than a member of a set: it needs a command of its own. */
    private static final int COST = 4;

    private final boolean withEntries;
    private final Digest groups = new Digest();
    private final Digest idmp = new Digest();
    private final List<Value> groupNames = new ArrayList<>();
    private final StreamCommands builder = new StreamCommands(key);
    private @Nullable StreamId lastId;
    private String from = "-";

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
        List<byte[][]> commands = new ArrayList<>();
        return ask("XINFO", "STREAM", key)
                .thenAccept(stream -> counters(fieldsOf(stream), commands))
                .thenCompose(known -> ask("XINFO", "GROUPS", key))
                .thenCompose(all -> oneByOne(listOf(all), group -> group(fieldsOf(group), commands)))
                .thenApply(over -> commands);
    }

    private void counters(Function<String, Value> stream, List<byte[][]> commands) {
        if (!isTorn()) {
            lastId = StreamId.parse(stream.apply("last-generated-id"));
            groups.add(lastId);
            idmp.add(stream.apply("idmp-duration"), stream.apply("idmp-maxsize"), stream.apply("iids-added"));
            commands.addAll(builder.open(stream));
        }
    }

    private CompletableFuture<Void> group(Function<String, Value> group, List<byte[][]> commands) {
        Value name = group.apply("name");
        groupNames.add(name);
        groups.add("group", name, group.apply("last-delivered-id"));
        return ask("XINFO", "CONSUMERS", key, name).thenAccept(consumers -> {
            listOf(consumers)
                    .forEach(each -> groups.add("consumer", name, fieldsOf(each).apply("name")));
            commands.addAll(builder.group(group, listOf(consumers)));
        });
    }

    /** Reads a page of entries and one for each group. They are complete up to the lowest end of a full page. */
    private CompletableFuture<List<byte[][]>> page(int count, StreamId last) {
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
                    StreamId end = Stream.concat(Stream.of(found), pending.values().stream())
                            .filter(page -> page.size() == count)
                            .map(page -> StreamId.of(page.get(count - 1)))
                            .min(Comparator.naturalOrder())
                            .orElse(StreamId.LAST);
                    pending.replaceAll((group, page) -> upTo(end, page));
                    List<byte[][]> commands = build(upTo(end, found), pending);
                    from = "(" + end;
                    endIf(end.equals(StreamId.LAST));
                    if (!hasMore()) {
                        commands.addAll(builder.close());
                    }
                    return commands;
                });
    }

    private static List<Value> upTo(StreamId end, List<Value> page) {
        return page.stream()
                .filter(item -> StreamId.of(item).compareTo(end) <= 0)
                .toList();
    }

    private List<byte[][]> build(List<Value> found, Map<Value, List<Value>> pending) {
        found.forEach(
                entry -> content.add(StreamId.of(entry), listOf(listOf(entry).get(1))));
        pending.forEach((group, page) -> page.stream()
                .map(Words::listOf)
                .forEach(item -> groups.add(group, item.get(0), item.get(1), item.get(3))));
        return builder.page(found, pending);
    }
}
