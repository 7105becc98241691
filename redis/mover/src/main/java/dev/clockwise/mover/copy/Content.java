package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.repeatWhile;
import static dev.clockwise.mover.copy.Steps.sideBySide;

import dev.clockwise.inspect.client.AsyncNodeClient;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * What a server has under a key, in a form that can be compared with another server's.
 *
 * @param type as {@code TYPE} reports it; empty if the value was too big for a quick look
 * @param expires whether the key has an expiry
 * @param digest a digest of the value
 */
public record Content(String type, boolean expires, long digest) {

    private static final int MICROS = BatchSizer.micros(Throttle.DEFAULT);

    /** Whether the key does not exist. */
    public boolean isAbsent() {
        return type.equals("none");
    }

    /** Whether these are known to be equal. */
    public static boolean agree(List<Content> all) {
        return all.stream().allMatch(each -> !each.type.isEmpty() && each.equals(all.get(0)));
    }

    /** A quick look at some keys, by their {@code DUMP}. Equal collections may differ in it. Call it in the event loop. */
    public static CompletableFuture<List<Content>> quickly(AsyncNodeClient line, List<byte[]> keys) {
        Server server = new Server(line, new Halt());
        Deque<Key> rest = new ArrayDeque<>(keys.stream().map(Key::new).toList());
        List<Content> found = new ArrayList<>();
        return repeatWhile(
                        () -> !rest.isEmpty(),
                        () -> Reading.values(server, Reading.first(rest, Reading.keysIn(MICROS)), MICROS)
                                .thenAccept(readings -> readings.forEach(reading -> {
                                    rest.remove();
                                    found.add(ofDump(reading));
                                })))
                .thenApply(over -> found);
    }

    private static Content ofDump(Reading reading) {
        Digest digest = new Digest();
        digest.add((Object) reading.value());
        return new Content(reading.big() == null ? reading.type() : "", reading.expiry() >= 0, digest.sum());
    }

    /** A look at the elements of some keys, in any order. Values of modules' types are left out. Call it in the event loop. */
    public static CompletableFuture<List<Content>> exactly(AsyncNodeClient line, List<byte[]> keys) {
        Server server = new Server(line, new Halt());
        List<CompletableFuture<Content>> all = keys.stream()
                .map(key -> Reading.size(server, new Key(key)).thenCompose(reading -> ofElements(server, reading)))
                .toList();
        return sideBySide(all, each -> each)
                .thenApply(over -> all.stream().map(CompletableFuture::join).toList());
    }

    private static CompletableFuture<Content> ofElements(Server server, Reading reading) {
        BigKey size = reading.big();
        boolean expires = reading.expiry() >= 0;
        if (size == null || !Pieces.canRead(size.type())) {
            return CompletableFuture.completedFuture(new Content(reading.type(), expires, 0));
        }
        Pieces pieces = Pieces.ofElements(server, size, 0);
        return repeatWhile(pieces::hasMore, () -> pieces.next(MICROS))
                .thenApply(over -> new Content(size.type(), expires, pieces.digest()));
    }
}
