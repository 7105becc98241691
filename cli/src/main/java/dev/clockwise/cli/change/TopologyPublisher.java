package dev.clockwise.cli.change;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.files.CommentBackup;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.ReplicationStatus;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.VersionConflictException;
import dev.clockwise.topology.internal.file.FileStore;
import dev.clockwise.topology.internal.text.Formatting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Writes an approved topology to its store using compare-and-set. On a conflict, the error describes the concurrent changes. */
public final class TopologyPublisher {

    private static final int MAX_LISTED_CHANGES = 5;

    private final TopologyLocation location;
    private final TopologySource source;

    /** Creates a publisher. The caller remains responsible for closing the source. */
    public TopologyPublisher(TopologyLocation location, TopologySource source) {
        this.location = location;
        this.source = source;
    }

    /** Returns the next revision with the target topology, or the current revision if nothing changes. */
    public static Revision nextRevision(Revision current, Topology target) {
        return isAlreadyApplied(current, target) ? current : current.then(target);
    }

    private static boolean isAlreadyApplied(Revision current, Topology target) {
        return current.state() == Revision.State.PLAIN && target.equalsIgnoringEpoch(current.topology());
    }

    /** Rejects the address {@code embedded} in ZooKeeper and etcd, because routers support it only in files. */
    public static void requireEmbeddedOnlyInFile(TopologyLocation store, Topology topology) {
        for (Node node : topology.nodes()) {
            if (store.file() == null && NodeAddress.EMBEDDED.equals(node.address())) {
                throw new CliException("the address \"embedded\" is supported only in a topology file, not in " + store
                        + ": set the address of node " + node.quotedId()
                        + " to redis://HOST:PORT; nothing was written");
            }
        }
    }

    /** Rejects a document that describes a move in progress, because no mover would be running to finish it. */
    public static void requireNoMoveIn(NamedTopology draft) {
        if (draft.revision().state() != Revision.State.PLAIN) {
            throw new CliException(draft.name() + " describes a move in progress (\"state: "
                    + draft.revision().state().word()
                    + "\"): remove the fields \"state\", \"next\" and \"deadline\"; nothing was written");
        }
    }

    /** Rejects a draft that is not based on the current version, because it could undo a newer change. */
    public void requireNextVersion(Revision current, Revision draft, String documentName) {
        if (draft.version() - 1 != current.version() && !isAlreadyApplied(current, draft.topology())) {
            throw new CliException(documentName + " must have version " + (current.version() + 1)
                    + ", the next version of " + location + ", but has version " + draft.version()
                    + describeChangesSince(draft.version() - 1) + "; create a new draft, or use topology apply --over "
                    + current.version() + " if this draft does not undo a newer change; nothing was written");
        }
    }

    /** Replaces {@code before} with {@code next} and reports the result to {@code messages}. */
    public void publish(Revision before, Revision next, String command, Consumer<String> messages) {
        // Compare the whole document, because a manual edit may not change the version.
        if (!source.current().equals(before)) {
            throw conflictError(before.version());
        }
        if (next.equals(before)) {
            messages.accept("nothing to apply: " + location + " stays at version " + before.version());
            return;
        }
        Runnable write = () -> {
            propose(before.version(), next, command);
            messages.accept(appliedMessage(location, next));
        };
        Path file = location.file();
        if (file == null) {
            write.run();
        } else {
            replaceFile(file, before.version(), write, messages);
        }
    }

    public static String appliedMessage(TopologyLocation location, Revision revision) {
        return "applied: " + location + " is now at version " + revision.version();
    }

    /** Publishes a revision over a version, whatever its content. */
    public void propose(long expectedVersion, Revision next, String command) {
        try {
            source.propose(expectedVersion, next, command).toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof VersionConflictException
                    ? conflictError(expectedVersion)
                    : new CliException(
                            String.valueOf(
                                    Objects.requireNonNullElse(e.getCause(), e).getMessage()),
                            e);
        }
    }

    /** Returns the error for a change that was based on an outdated version. */
    public CliException conflictError(long expectedVersion) {
        String changes = describeChangesSince(expectedVersion);
        return new CliException(location + " was changed by someone else (read at version " + expectedVersion
                + ", now at version " + source.current().version() + ")" + changes
                + "; review the change, then plan again; nothing was written");
    }

    /** Describes the latest changes after a version, such as {@code ; version 5 by ana@ops-1: c joined}. */
    private String describeChangesSince(long version) {
        long first = Math.max(version, source.current().version() - MAX_LISTED_CHANGES);
        StringBuilder text =
                new StringBuilder(first > version ? "; see clockwise topology history for earlier changes" : "");
        NamedTopology previous = null;
        for (HistoryEntry entry : source.history(first, Long.MAX_VALUE)) {
            NamedTopology named = NamedTopology.byVersion(entry.revision());
            if (entry.version() > first) {
                String description = previous == null
                                || !ReplicationStatus.changes(previous.revision(), entry.revision())
                                        .isEmpty()
                        ? entry.command()
                        : Formatting.list(
                                new TopologyChanges(previous, named)
                                        .report(false)
                                        .descriptions(),
                                MAX_LISTED_CHANGES);
                text.append("; ")
                        .append(named.name())
                        .append(" by ")
                        .append(entry.who())
                        .append(": ")
                        .append(description);
            }
            previous = named;
        }
        return text.toString();
    }

    /** Fails if the file cannot be replaced. */
    public static void requireWritable(Path file) {
        FileStore.refuseConfigMap(file);
        if (!Files.isRegularFile(file) || !Files.isWritable(file)) {
            throw new CliException("the topology must be a writable regular file (was " + file
                    + "): check its permissions; nothing was written");
        }
    }

    /**
     * Runs a write that replaces a topology file. Backs up the file if it has comments, and reports lost comments or a
     * changed owner to {@code messages}.
     */
    public static void replaceFile(Path file, long version, Runnable write, Consumer<String> messages) {
        requireWritable(file);
        try {
            String originalOwner = ownerAndGroup(file);
            Path backup = CommentBackup.create(file, version);
            try {
                write.run();
            } catch (RuntimeException e) {
                if (backup != null) {
                    Files.delete(backup);
                }
                throw e;
            }
            if (backup != null) {
                messages.accept("note: comments were not preserved; the previous file is saved as " + backup);
            }
            if (!ownerAndGroup(file).equals(originalOwner)) {
                messages.accept("note: the file now belongs to " + ownerAndGroup(file) + " (was " + originalOwner
                        + "): check that your routers can read it");
            }
        } catch (IOException e) {
            throw new CliException(
                    "could not write to the directory of " + file + " (" + e.getMessage()
                            + "): check its permissions and free space",
                    e);
        }
    }

    /** Returns the file's user and group. Only root can preserve these when replacing another user's file. */
    private static String ownerAndGroup(Path file) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        return view == null ? "" : view.getOwner() + ":" + view.readAttributes().group();
    }
}
