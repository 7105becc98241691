package dev.clockwise.mover.copy;

import static dev.clockwise.wire.reply.Words.command;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * A big key that is copied whole, by DUMP and RESTORE. That is exact, but it blocks both servers.
 *
 * <p>The groups of a stream can change without being named. So their digest is read before and after the DUMP.
 */
final class OnePiece extends Pieces {
    private final long bytes;
    private final @Nullable Pieces before;
    private final @Nullable Pieces after;
    private boolean dumped;

    OnePiece(Server server, BigKey size) {
        super(server, size);
        requireFits(size);
        boolean stream = size.type().equals(Reading.STREAM);
        this.bytes = size.bytes();
        this.before = stream ? StreamPieces.groupsOnly(server, size) : null;
        this.after = stream ? StreamPieces.groupsOnly(server, size) : null;
    }

    static void requireFits(BigKey size) {
        size.refusal().ifPresent(why -> {
            throw new MoveException(why);
        });
    }

    @Override
    CompletableFuture<List<byte[][]>> read(int elements) {
        if (before != null && before.hasMore()) {
            return before.read(elements).thenApply(unused -> List.of());
        }
        if (dumped && after != null) {
            return after.read(elements).thenApply(unused -> {
                endIf(!after.hasMore());
                if (after.isTorn() || (!after.hasMore() && after.unnamedDigest() != unnamedDigest())) {
                    tear();
                }
                return List.of();
            });
        }
        return ask("DUMP", key).thenApply(dump -> {
            dumped = true;
            endIf(after == null);
            if (dump instanceof Value.Nothing) {
                tear();
            }
            return List.<byte[][]>of(command("RESTORE", key, 0, dump, "REPLACE"));
        });
    }

    @Override
    long unnamedDigest() {
        return before == null ? 0 : before.unnamedDigest();
    }

    /** A value that is too large ends its connection. That is no doubt: each new try would block the servers again. */
    @Override
    Throwable explain(Throwable problem) {
        if ((problem instanceof CompletionException ? problem.getCause() : problem) instanceof MoveException stop) {
            String why = String.valueOf(stop.getMessage());
            if (why.matches("(DUMP|RESTORE) failed .*") && (stop.isRetryable() || why.contains("Protocol error"))) {
                return new MoveException(
                        "the key \"" + key + "\" has " + bytes + " bytes and may be too large to be copied whole ("
                                + why
                                + "): split it, or raise proto-max-bulk-len and client-query-buffer-limit at the new server",
                        stop);
            }
        }
        return problem;
    }
}
