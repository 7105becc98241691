package dev.clockwise.router.internal.command.transaction;

import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.backend.QueuedCommand;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.resp.Request;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/** The queued commands of one transaction, with their keys and the watched keys. Confined to one event loop. */
final class TransactionBody {
    /** Approximate memory per stored key or command, excluding its bytes. */
    private static final int ENTRY_OVERHEAD_BYTES = 48;

    private final List<QueuedCommand> commands = new ArrayList<>();
    private final List<byte[]> keys = new ArrayList<>();

    /** The positions in {@link #keys} of PUBLISH channels, which select a standalone node but no cluster slot. */
    private final BitSet channels = new BitSet(0);

    private long bytes;
    private boolean onlyPlainWrites = true;
    private int highestTargetDatabase;

    void addKeys(List<byte[]> added) {
        for (byte[] key : added) {
            keys.add(key);
            bytes += key.length + ENTRY_OVERHEAD_BYTES;
        }
    }

    /** Queues a copy of a command. Returns false if the client was disconnected for lack of memory. */
    boolean tryAdd(Command command, List<byte[]> commandKeys, int targetDatabase) {
        Request request = command.request();
        if (command.spec().id() == CommandId.PUBLISH) {
            channels.set(keys.size(), keys.size() + commandKeys.size());
        }
        addKeys(commandKeys);
        onlyPlainWrites = onlyPlainWrites && command.spec().isPlainWrite(request);
        bytes += request.frame().readableBytes() + ENTRY_OVERHEAD_BYTES;
        highestTargetDatabase = Math.max(highestTargetDatabase, targetDatabase);
        if (!command.session().reserveOrEvict(0)) {
            return false;
        }
        commands.add(QueuedCommand.of(request.frame().retain(), command.spec(), commandKeys, command.script()));
        return true;
    }

    List<QueuedCommand> commands() {
        return commands;
    }

    List<byte[]> keys() {
        return keys;
    }

    List<byte[]> keysWithoutChannels() {
        return channels.isEmpty()
                ? keys
                : IntStream.range(0, keys.size())
                        .filter(i -> !channels.get(i))
                        .mapToObj(keys::get)
                        .toList();
    }

    boolean hasOnlyPlainWrites() {
        return onlyPlainWrites;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the highest database that a queued MOVE or COPY names. */
    int highestTargetDatabase() {
        return highestTargetDatabase;
    }
}
