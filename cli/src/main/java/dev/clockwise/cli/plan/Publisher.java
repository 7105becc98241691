package dev.clockwise.cli.plan;

import dev.clockwise.Topology;
import dev.clockwise.cli.files.CommentedCopy;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.SyncState;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.mover.move.Remover;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.VersionConflictException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.file.FileStore;
import dev.clockwise.topology.text.Wording;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/** Publishes a topology by compare-and-set. If somebody else was first, it reports what they changed. */
public final class Publisher {

    private static final int LISTED = 5;

    /** {@code ID=PASSWORD@HOST}: an address needs no scheme. */
    private static final Pattern BARE_LOGIN = Pattern.compile("(?s)^((?:--address=|--replace=)?[^-=][^=]*=).*@");

    private final TopologyName name;
    private final TopologySource source;

    /** The caller closes the source. */
    public Publisher(TopologyName name, TopologySource source) {
        this.name = name;
        this.source = source;
    }

    /** The running command, as the history keeps it. */
    public static String command(CommandSpec verb) {
        return verb.root().commandLine().getParseResult().originalArgs().stream()
                .map(TopologyName::withoutSecrets)
                .map(argument -> Wording.shell(BARE_LOGIN.matcher(argument).replaceFirst("$1")))
                .collect(Collectors.joining(" ", "clockwise ", ""));
    }

    /** The next revision with that topology; the present one if there is nothing to publish. */
    public static Revision following(Revision present, Topology wanted) {
        return holds(present, wanted) ? present : present.then(wanted);
    }

    private static boolean holds(Revision present, Topology wanted) {
        return present.state() == Revision.State.PLAIN
                && wanted.withEpoch(present.topology().epoch()).equals(present.topology());
    }

    /** Refuses to end a move by accident. */
    public static void requirePlain(Revision present, boolean force) {
        if (!force && present.state() != Revision.State.PLAIN) {
            throw new Fault(
                    "a move is under way (version " + present.version() + " is "
                            + present.state().word()
                            + "): wait for its end, run clockwise move --cancel, or add --force to cancel it; nothing was written");
        }
    }

    /** Refuses a replicated revision that routers would refuse. Only a move may change which nodes hold a key. */
    public static void requireSameHolders(Revision next) {
        try {
            next.requireReplicationFits();
        } catch (IllegalArgumentException e) {
            throw new Fault(e.getMessage() + "; nothing was written", e);
        }
        if (next.replication().isPresent()) {
            Addresses.requireDistinct(next.topology());
        }
    }

    /** Refuses a document with a move, because nobody would carry it out. */
    public static void requireNoMoveIn(NamedTopology prepared) {
        if (prepared.revision().state() != Revision.State.PLAIN) {
            throw new Fault(prepared.name() + " must have the state plain (was "
                    + prepared.revision().state().word() + "): remove state, next and deadline; nothing was written");
        }
    }

    /** Refuses a prepared document that could undo a change which its author has not seen. */
    public void requireNext(Revision present, Revision prepared, String document) {
        if (prepared.version() - 1 != present.version() && !holds(present, prepared.topology())) {
            throw new Fault(document + " must have version " + (present.version() + 1) + " to follow " + name + " (was "
                    + prepared.version() + ")" + changesSince(prepared.version() - 1)
                    + "; make a new draft, or use topology apply --over " + present.version()
                    + " if it undoes no newer change; nothing was written");
        }
    }

    /** Replaces {@code before}, and passes the result to {@code done}. */
    public void publish(Revision before, Revision next, String command, Consumer<String> done) {
        // An edit by hand may leave the version as it was, so the whole document is compared.
        if (!source.current().equals(before)) {
            throw conflict(before.version());
        }
        if (next.equals(before)) {
            done.accept("nothing to apply: " + name + " stays at version " + before.version());
            return;
        }
        Remover.at(next.topology(), source).ifPresent(remover -> {
            throw new Fault("a move still deletes keys (process " + remover.process() + ", connected to node "
                    + remover.node().quotedId() + " from " + remover.address()
                    + "), and could delete new writes: stop it with Ctrl-C, or wait for its end; nothing was written");
        });
        Runnable proposal = () -> {
            propose(before.version(), next, command);
            done.accept(applied(name, next));
        };
        Path file = name.file();
        if (file == null) {
            proposal.run();
        } else {
            replaceFile(file, before.version(), proposal, done);
        }
    }

    /** The line that reports a success. */
    public static String applied(TopologyName name, Revision revision) {
        return "applied: " + name + " is now at version " + revision.version();
    }

    private void propose(long expected, Revision next, String command) {
        try {
            source.propose(expected, next, command).toCompletableFuture().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof VersionConflictException
                    ? conflict(expected)
                    : new Fault(
                            String.valueOf(
                                    Objects.requireNonNullElse(e.getCause(), e).getMessage()),
                            e);
        }
    }

    /** The refusal of a change that was meant for that version. */
    public Fault conflict(long expected) {
        String changes = changesSince(expected);
        return new Fault(name + " was changed by someone else (read at version " + expected + ", now at version "
                + source.current().version() + ")" + changes + "; look at it, then plan again; nothing was written");
    }

    /** Such as {@code ; version 5 by ana@ops-1: c joined}, for the latest versions. */
    private String changesSince(long version) {
        long first = Math.max(version, source.current().version() - LISTED);
        StringBuilder text =
                new StringBuilder(first > version ? "; clockwise topology history shows more than these" : "");
        NamedTopology previous = null;
        for (HistoryEntry entry : source.history(first, Long.MAX_VALUE)) {
            NamedTopology each = NamedTopology.byVersion(entry.revision());
            if (entry.version() > first) {
                String what = previous == null
                                || !SyncState.changes(previous.revision(), entry.revision())
                                        .isEmpty()
                        ? entry.command()
                        : Wording.list(
                                new TopologyChanges(previous, each)
                                        .report(false)
                                        .sentences(),
                                LISTED);
                text.append("; ")
                        .append(each.name())
                        .append(" by ")
                        .append(entry.who())
                        .append(": ")
                        .append(what);
            }
            previous = each;
        }
        return text.toString();
    }

    /** Refuses a file that cannot be replaced. */
    public static void requireWritable(Path file) {
        FileStore.refuseConfigMap(file);
        if (!Files.isRegularFile(file) || !Files.isWritable(file)) {
            throw new Fault("a change needs a regular file that you may write (was " + file
                    + "): check its rights; nothing was written");
        }
    }

    /** Runs what replaces a file. The file can lose its comments and its owner; {@code done} is informed of that. */
    public static void replaceFile(Path file, long version, Runnable proposal, Consumer<String> done) {
        requireWritable(file);
        try {
            String owners = owners(file);
            Path copy = CommentedCopy.of(file, version);
            try {
                proposal.run();
            } catch (RuntimeException e) {
                if (copy != null) {
                    Files.delete(copy);
                }
                throw e;
            }
            if (copy != null) {
                done.accept("note: the new file has no comments; the old text is in " + copy);
            }
            if (!owners(file).equals(owners)) {
                done.accept("note: the file now belongs to " + owners(file) + " (was " + owners
                        + "): check that your routers can read it");
            }
        } catch (IOException e) {
            throw new Fault(
                    "could not use the folder of " + file + " (" + e.getMessage()
                            + "): check its rights and free space",
                    e);
        }
    }

    /** User and group. Only root can keep them for a file of somebody else. */
    private static String owners(Path file) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        return view == null ? "" : view.getOwner() + ":" + view.readAttributes().group();
    }
}
