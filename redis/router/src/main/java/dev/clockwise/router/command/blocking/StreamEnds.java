package dev.clockwise.router.command.blocking;

import dev.clockwise.router.backend.DedicatedConnection;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The id {@code $} of XREAD means "from now on". If the command is sent again, it must mean the same moment. Stateless. */
final class StreamEnds {
    private StreamEnds() {}

    /** Asks for the last id of each stream, just ahead of the XREAD. The answers replace each {@code $} in its words. */
    static void note(DedicatedConnection connection, byte[][] words, List<byte[]> streams) {
        for (int i = 0; i < streams.size(); i++) {
            int at = words.length - streams.size() + i;
            if (words[at].length == 1 && words[at][0] == '$') {
                CompletableFuture<?> unused = connection
                        .sendControl("XREVRANGE", streams.get(i), "+", "-", "COUNT", "1")
                        .thenAccept(last -> words[at] = id(((Value.Values) last).values()));
            }
        }
    }

    private static byte[] id(List<Value> entries) {
        return Words.word(
                entries.isEmpty()
                        ? "0-0"
                        : ((Value.Values) entries.get(0)).values().get(0).toString());
    }
}
