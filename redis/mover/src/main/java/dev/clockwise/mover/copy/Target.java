package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.sideBySide;
import static dev.clockwise.wire.reply.Words.command;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A target server. All writes go over one line, so two writes of a key keep their order. */
final class Target {
    /** Evictions are looked for after so many bytes. So a full server does not lose much. */
    private static final long BYTES_BETWEEN_LOOKS = 1 << 20;

    private final Server server;
    private final Server tracking;
    private boolean mayEvict;
    private boolean before7;
    private long evictedBefore;
    private long evicted;
    private long bytesSinceLook;

    Target(Nodes nodes, Node node, Halt halt) {
        this.server = new Server(nodes.line(node), halt);
        this.tracking = Changes.tracking(nodes, node, halt, key -> {});
    }

    Server server() {
        return server;
    }

    /** Begins to watch for flushes and evictions. Evictions are allowed only if the keys come from caches. */
    CompletableFuture<Void> watch(Nodes nodes, boolean fromCaches) {
        server.keepAlive(nodes);
        tracking.keepAlive(nodes);
        mayEvict = fromCaches;
        return tracking.ask("CLIENT", "TRACKING", "ON", "OPTIN")
                .thenCompose(on -> server.info("server"))
                .thenAccept(info -> before7 = info.text("redis_version").startsWith("6."))
                .thenCompose(known -> evictions())
                .thenAccept(count -> evictedBefore = count);
    }

    /** The commands that make small keys equal to their readings. This server's clock is {@code ahead} milliseconds. */
    static List<byte[][]> commands(List<Reading> readings, long ahead) {
        List<byte[][]> commands = new ArrayList<>();
        List<byte[]> strings = new ArrayList<>(2 * readings.size());
        List<Key> absent = new ArrayList<>();
        for (Reading each : readings) {
            long expiry = each.expiry() < 0 ? 0 : each.expiry() + ahead;
            if (each.isAbsent()) {
                absent.add(each.key());
            } else if (each.elements() != null) {
                commands.addAll(Elements.commands(each.key(), each.type(), each.elements(), ahead));
                if (expiry != 0) {
                    commands.add(command("PEXPIREAT", each.key(), expiry));
                }
            } else if (!each.type().equals(Reading.STRING)) {
                commands.add(command("RESTORE", each.key(), expiry, each.value(), "REPLACE", "ABSTTL"));
            } else if (expiry != 0) {
                commands.add(command("SET", each.key(), each.value(), "PXAT", expiry));
            } else {
                strings.add(each.key().bytes());
                strings.add(each.value());
            }
        }
        if (!strings.isEmpty()) {
            commands.add(command("MSET", strings));
        }
        if (!absent.isEmpty()) {
            commands.add(command("UNLINK", absent));
        }
        return commands;
    }

    /** {@code refusedDump} gets each key whose {@code RESTORE} this server cannot read. It may throw. */
    CompletableFuture<Void> write(List<byte[][]> commands, long bytes, Consumer<Key> refusedDump) {
        CompletableFuture<Void> written =
                sideBySide(commands, words -> run(before7 ? withoutStreamCounters(words) : words, refusedDump));
        bytesSinceLook += bytes;
        if (bytesSinceLook < BYTES_BETWEEN_LOOKS) {
            return written;
        }
        bytesSinceLook = 0;
        return CompletableFuture.allOf(written, lookForEvictions());
    }

    private CompletableFuture<Void> run(byte[][] words, Consumer<Key> refusedDump) {
        return server.send(words).thenAccept(reply -> {
            if (!(reply instanceof Value.Error error)) {
                return;
            }
            String name = new String(words[0], UTF_8);
            boolean unknown = error.text().startsWith("ERR unknown command");
            if (name.equals("RESTORE") && error.text().matches("ERR (DUMP payload version|Bad data format).*")) {
                refusedDump.accept(new Key(words[1]));
            } else if (unknown && name.equals("HPEXPIREAT")) {
                refuse(new Key(words[1]), "hash with fields that expire");
            } else if (!(unknown && name.equals("XCFGSET"))) { // settings of a feature that this server lacks
                throw server.refusal(name, error.text());
            }
        });
    }

    /** Streams have these counters since Redis 7.0. */
    private static byte[][] withoutStreamCounters(byte[][] words) {
        return switch (new String(words[0], UTF_8)) {
            case "XSETID" -> Arrays.copyOf(words, 3);
            case "XGROUP" -> new String(words[1], UTF_8).equals("SETID") ? Arrays.copyOf(words, 5) : words;
            default -> words;
        };
    }

    /** Ends the move for a key that this server takes neither by {@code RESTORE} nor by elements. */
    void refuse(Key key, String type) {
        String what = type.startsWith(Reading.STREAM) ? "stream with IDMP or XNACK state" : type;
        throw new MoveException("the key \"" + key + "\" (" + what + ") cannot be carried to " + server
                + ", which lacks that feature or its format: delete or convert such keys, or use a server that has it");
    }

    /** Fails if the server has lost keys by a flush, a restart, or an eviction that is not allowed. */
    CompletableFuture<Void> check() {
        return CompletableFuture.allOf(tracking.ask("PING"), lookForEvictions()).thenRun(server.halt()::check);
    }

    private CompletableFuture<Void> lookForEvictions() {
        return evictions().thenAccept(count -> {
            // CONFIG RESETSTAT sets the counter back.
            evicted += count < evictedBefore ? count : count - evictedBefore;
            evictedBefore = count;
            if (evicted > 0 && !mayEvict) {
                throw new MoveException(server + " is full and has evicted " + evicted
                        + " keys: raise its maxmemory, or give it a smaller weight");
            }
        });
    }

    private CompletableFuture<Long> evictions() {
        return server.info("stats").thenApply(stats -> stats.number("evicted_keys"));
    }

    long evicted() {
        return evicted;
    }

    void close() {
        server.line().close();
        tracking.line().close();
    }
}
