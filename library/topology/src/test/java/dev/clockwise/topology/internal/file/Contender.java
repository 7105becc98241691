package dev.clockwise.topology.internal.file;

import dev.clockwise.Node;
import dev.clockwise.testkit.ChildJvm;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.VersionConflictException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;

/**
 * A process that adds nodes to the topology in a file, in competition with others, and prints the epoch of each change.
 */
final class Contender {

    private Contender() {}

    /** Arguments: the file, the prefix of the nodes' ids, how many to add. */
    public static void main(String[] args) {
        int count = Integer.parseInt(args[2]);
        try (StoreSource source = StoreSource.builder(new FileStore(Path.of(args[0]), Duration.ofMillis(10), null))
                .open()) {
            for (int i = 0; i < count; i++) {
                System.out.println(add(source, Node.of(args[1] + i)).version());
            }
        }
    }

    /** Adds a node, retrying whenever another writer wins the race. */
    static Revision add(StoreSource source, Node node) {
        while (true) {
            Revision current = source.current();
            try {
                return source.propose(
                                current.version(),
                                current.then(current.topology().plus(node)),
                                "add")
                        .toCompletableFuture()
                        .join();
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof VersionConflictException)) {
                    throw e;
                }
            }
        }
    }

    static Process start(Path file, String prefix, int count) throws IOException {
        List<String> command = ChildJvm.command(Contender.class);
        command.addAll(List.of(file.toString(), prefix, Integer.toString(count)));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
