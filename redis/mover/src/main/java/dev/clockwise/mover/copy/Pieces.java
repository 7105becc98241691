package dev.clockwise.mover.copy;

import static dev.clockwise.wire.reply.Words.command;
import static dev.clockwise.wire.reply.Words.listOf;
import static dev.clockwise.wire.reply.Words.numberOf;
import static dev.clockwise.wire.reply.Words.word;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.clockwise.wire.reply.ScanCursor;
import dev.clockwise.wire.resp.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Reads one key in short steps. Each step gives the commands that build its piece elsewhere, and adds to a digest. */
abstract class Pieces {
    private static final int BYTES_PER_MICRO = 300;

    final Server server;
    final Key key;
    final Digest content = new Digest();
    private final String type;
    private final long bytesPerElement;
    private boolean more = true;
    private boolean torn;

    Pieces(Server server, BigKey size) {
        this.server = server;
        this.key = new Key(size.key());
        this.type = size.type();
        this.bytesPerElement = size.bytes() / Math.max(1, size.elements());
    }

    /** Other types, such as arrays and those of modules, cannot be read. */
    static boolean canRead(String type) {
        return List.of("string", "list", "zset", "set", "hash", "stream").contains(type);
    }

    /** The pieces for a copy. {@code ahead} is added to the expiry of each field. */
    static Pieces of(Server server, BigKey size, long ahead) {
        return size.whole() ? new OnePiece(server, size) : ofElements(server, size, ahead);
    }

    /** The same, but never whole. That is enough for a digest. */
    static Pieces ofElements(Server server, BigKey size, long ahead) {
        return switch (size.type()) {
            case "string" -> new OfString(server, size);
            case "list", "zset" -> new ByRank(server, size);
            case "set", "hash" -> new ByCursor(server, size, ahead);
            case "stream" -> StreamPieces.whole(server, size);
            default -> throw new IllegalArgumentException(size.type());
        };
    }

    /** Reads about so many elements. */
    abstract CompletableFuture<List<byte[][]>> read(int elements);

    final CompletableFuture<List<byte[][]>> next(int micros) {
        return read((int) (1 + (long) micros * BYTES_PER_MICRO / (BYTES_PER_MICRO + bytesPerElement)))
                .thenApply(commands -> torn ? List.of() : commands);
    }

    /** Asks about the key. If it is gone or has another type now, the pieces are torn and the reply is nothing. */
    final CompletableFuture<Value> ask(Object... parts) {
        String name = new String(word(parts[0]), StandardCharsets.UTF_8);
        return server.send(command(parts)).thenApply(reply -> unlessTorn(name, reply));
    }

    final Value unlessTorn(String name, Value reply) {
        if (!(reply instanceof Value.Error error)) {
            return reply;
        }
        if (Stream.of("WRONGTYPE", "NOGROUP", "ERR no such key").noneMatch(error.text()::startsWith)) {
            throw server.refusal(name, error.text());
        }
        tear();
        return new Value.Nothing();
    }

    final String type() {
        return type;
    }

    final void tear() {
        torn = true;
    }

    final void endIf(boolean last) {
        more = !last;
    }

    final boolean hasMore() {
        return more && !torn;
    }

    /** Whether the key was seen to change, so that the pieces do not fit together. */
    final boolean isTorn() {
        return torn;
    }

    final long digest() {
        return content.sum() + groupsDigest();
    }

    /** The digest of what can change without being named. */
    long groupsDigest() {
        return 0;
    }

    /** The same, and also what two servers may report differently. Compare it only at one server. */
    long unnamedDigest() {
        return groupsDigest();
    }

    /** The problem to report if a piece could not be copied. */
    Throwable explain(Throwable problem) {
        return problem;
    }

    /** When the first field expires; {@link Long#MAX_VALUE} for never. */
    long firstExpiry() {
        return Long.MAX_VALUE;
    }

    /** One command that adds elements to the key, or none. */
    final List<byte[][]> adding(String name, List<Value> elements) {
        List<byte[][]> commands = new ArrayList<>();
        if (!elements.isEmpty()) {
            commands.add(command(name, key, elements));
        }
        return commands;
    }

    /** Its pieces have one size, so that equal strings have equal digests. */
    private static final class OfString extends Pieces {
        private static final int PIECE = 128 * 1024;
        private long offset;

        OfString(Server server, BigKey size) {
            super(server, size);
        }

        @Override
        CompletableFuture<List<byte[][]>> read(int elements) {
            return ask("GETRANGE", key, offset, offset + PIECE - 1).thenApply(piece -> {
                content.add(offset, piece);
                offset += PIECE;
                endIf(word(piece).length < PIECE);
                return adding("APPEND", List.of(piece));
            });
        }
    }

    /** A list or a sorted set. */
    private static final class ByRank extends Pieces {
        private final boolean list;
        private long rank;

        ByRank(Server server, BigKey size) {
            super(server, size);
            this.list = size.type().equals("list");
        }

        @Override
        CompletableFuture<List<byte[][]>> read(int elements) {
            long last = rank + elements - 1;
            return (list ? ask("LRANGE", key, rank, last) : ask("ZRANGE", key, rank, last, "WITHSCORES"))
                    .thenApply(reply -> {
                        List<byte[][]> commands = list ? items(listOf(reply)) : members(listOf(reply));
                        endIf(rank <= last);
                        return commands;
                    });
        }

        private List<byte[][]> items(List<Value> items) {
            items.forEach(item -> content.add(rank++, item));
            return adding("RPUSH", items);
        }

        private List<byte[][]> members(List<Value> flat) {

            for (int i = 0; i < flat.size(); i += 2) {
                // Versions spell one score differently, and some drop the sign of zero.
                double score = Double.parseDouble(flat.get(i + 1).toString().replace("inf", "Infinity")) + 0.0;
                content.add(flat.get(i), Double.doubleToLongBits(score));

                rank++;
            }
            return adding("ZADD", Elements.scoresFirst(flat));
        }
    }

    /** A set or a hash. */
    private static final class ByCursor extends Pieces {
        private final boolean set;
        private final long ahead;
        private final ScanCursor cursor;
        private boolean fieldsCanExpire = true;
        private long firstExpiry = Long.MAX_VALUE;

        ByCursor(Server server, BigKey size, long ahead) {
            super(server, size);
            this.set = size.type().equals("set");
            this.ahead = ahead;
            this.cursor = ScanCursor.ofElements(set ? "SSCAN" : "HSCAN", size.key());
        }

        @Override
        CompletableFuture<List<byte[][]>> read(int elements) {
            return ask((Object[]) cursor.nextCommand(elements)).thenCompose(page -> {
                if (isTorn()) {
                    return completedFuture(List.of());
                }
                List<Value> found = cursor.advance(page);
                endIf(!cursor.hasNext());
                if (set) {
                    found.forEach(content::add);
                    return completedFuture(adding("SADD", found));
                }
                return fields(found);
            });
        }

        private CompletableFuture<List<byte[][]>> fields(List<Value> flat) {
            List<Value> names = new ArrayList<>();
            for (int i = 0; i < flat.size(); i += 2) {
                names.add(flat.get(i));
                content.add(flat.get(i), flat.get(i + 1));
            }
            return expiries(names).thenApply(expiries -> {
                List<byte[][]> commands = adding("HSET", flat);
                for (int i = 0; i < expiries.size(); i++) {
                    long expiry = numberOf(expiries.get(i));
                    if (expiry >= 0) {
                        content.add(names.get(i));
                        firstExpiry = Math.min(firstExpiry, expiry);
                        commands.add(command("HPEXPIREAT", key, expiry + ahead, "FIELDS", 1, names.get(i)));
                    } else if (expiry != -1) {
                        tear();
                    }
                }
                return commands;
            });
        }

        /** Empty if the server is too old for fields that expire. */
        private CompletableFuture<List<Value>> expiries(List<Value> names) {
            if (!fieldsCanExpire || names.isEmpty()) {
                return completedFuture(List.of());
            }
            return server.send(command("HPEXPIRETIME", key, "FIELDS", names.size(), names))
                    .thenApply(reply -> {
                        fieldsCanExpire = !(reply instanceof Value.Error error
                                && error.text().startsWith("ERR unknown command"));
                        return fieldsCanExpire ? listOf(unlessTorn("HPEXPIRETIME", reply)) : List.of();
                    });
        }

        @Override
        long firstExpiry() {
            return firstExpiry;
        }
    }
}
