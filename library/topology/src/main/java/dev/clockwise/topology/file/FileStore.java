package dev.clockwise.topology.file;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFile;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.Scheduler;
import dev.clockwise.topology.store.SchedulerThread;
import dev.clockwise.topology.store.Store;
import dev.clockwise.topology.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A document in a file, for the processes of one host. Not for network file systems, whose locks and times cannot be
 * relied on. Thread-safe.
 *
 * <p>The file may be edited by hand, replaced, or mounted. A change is reported when two looks in a row found the file at
 * rest, or at the first look if Clockwise wrote it. A write replaces the file in one step; its rights stay, and a symbolic link stays one. A new file belongs to its
 * owner alone. Writers leave {@code .NAME.lock} and the folder {@code .NAME.history} beside it.
 */
public final class FileStore implements Store {

    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final Duration HURRIED = Duration.ofMillis(10);
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Path file;
    private final Duration interval;
    private final Duration patience;
    private final SchedulerThread ownThread = new SchedulerThread("clockwise-file");
    private final Scheduler scheduler;
    private final CountDownLatch closing = new CountDownLatch(1);

    /** The file as the last look found it; null until it is watched. */
    private volatile @Nullable FileStamp seen;
    /** The file as it was when it was last known to be at rest. */
    private volatile @Nullable FileStamp rested;

    private volatile @Nullable Watcher watching;
    private boolean hurried;
    private boolean glancing;

    /** A file that is looked at five times a second while it is watched. */
    public FileStore(Path file) {
        this(file, INTERVAL, null);
    }

    /**
     * A file whose changes are reported within two intervals.
     *
     * @param interval 10 milliseconds or more: it must exceed the grain of the file system's times
     * @param scheduler what runs the looks; null for a daemon thread of its own
     */
    public FileStore(Path file, Duration interval, @Nullable Scheduler scheduler) {
        this(file, interval, scheduler, PATIENCE);
    }

    FileStore(Path file, Duration interval, @Nullable Scheduler scheduler, Duration patience) {
        if (interval.compareTo(Duration.ofMillis(10)) < 0) {
            throw new IllegalArgumentException("interval must be 10 ms or more (was " + interval + ")");
        }
        this.file = file;
        this.interval = interval;
        this.patience = patience;
        this.scheduler = scheduler == null ? ownThread : scheduler;
    }

    @Override
    public String name() {
        return file.toString();
    }

    @Override
    public boolean isRemote() {
        return false;
    }

    @Override
    public Revision parse(Content content, int nodesInUse) {
        return CutFiles.parse(content.bytes(), name(), nodesInUse);
    }

    @Override
    public DocumentException missing(String remedy) {
        return new StoreException(name(), "cannot be read: no such file: check the path");
    }

    @Override
    public void requireNewest() {
        refuseConfigMap(file);
    }

    @Override
    public Optional<Content> read() {
        for (long left = patience.dividedBy(INTERVAL); left >= 0; left--) {
            if (Files.notExists(file)) {
                return Optional.empty();
            }
            FileStamp stamp = FileStamp.of(file);
            FileStamp earlier = seen;
            if (earlier != null && stamp.isNoFile()) { // to read it could take for ever
                throw new StoreException(
                        name(), "must be a file to be watched (was a pipe or a device): put a file in its place");
            }
            if (earlier != null && !stamp.equals(rested) && !stamp.isWhole()) {
                pause(interval.compareTo(INTERVAL) < 0 ? interval : INTERVAL); // somebody may be writing into it
            }
            byte[] bytes = bytes(file);
            if (FileStamp.of(file).equals(stamp)) {
                rested = stamp;
                return Optional.of(new Content(bytes, stamp));
            }
        }
        throw new StoreException(name(), "cannot be read, because it changes all the time: see who writes it");
    }

    private static byte[] bytes(Path path) {
        try {
            return DocumentFile.read(path);
        } catch (DocumentException e) {
            throw e.getCause() instanceof IOException ? new StoreException(e.document(), e.problem(), e.getCause()) : e;
        }
    }

    @Override
    public void watch(Watcher watcher) {
        watching = watcher;
        seen = FileStamp.of(file);
        scheduler.after(interval, () -> look(watcher, null));
    }

    private void look(Watcher watcher, @Nullable FileStamp reported) {
        if (closing.getCount() == 0) {
            return;
        }
        FileStamp stamp = FileStamp.of(file);
        boolean atRest = stamp.equals(seen) || stamp.isWhole();
        seen = stamp;
        scheduler.after(interval, () -> look(watcher, atRest ? stamp : null));
        if (atRest && !stamp.equals(reported)) {
            rested = stamp;
            watcher.onChange();
        }
    }

    @Override
    public synchronized void hurry(boolean wanted) {
        hurried = wanted;
        if (!glancing) {
            glanceLater(null);
        }
    }

    private synchronized void glanceLater(@Nullable FileStamp before) {
        glancing = hurried && closing.getCount() > 0;
        if (glancing) {
            scheduler.after(HURRIED, () -> glance(before));
        }
    }

    /** A quick look between the usual ones. A file that is written by hand still gets its full time to come to rest. */
    private void glance(@Nullable FileStamp before) {
        FileStamp stamp = FileStamp.of(file);
        Watcher watcher = watching;
        glanceLater(stamp);
        if (watcher != null && stamp.isWhole() && !stamp.equals(before)) {
            watcher.onChange();
        }
    }

    /**
     * Refuses a file that Kubernetes has mounted. It lies in the folder that a link {@code ..data} points to.
     *
     * @throws StoreException if it is one
     */
    public static void refuseConfigMap(Path file) {
        try {
            for (Path folder = file.toRealPath().getParent(); folder != null; folder = folder.getParent()) {
                Path link = folder.resolveSibling("..data");
                if (Files.isSymbolicLink(link) && Files.isSameFile(link, folder)) {
                    throw new StoreException(
                            file.toString(),
                            "is a mounted Kubernetes ConfigMap or Secret, which can only be followed:"
                                    + " change it with kubectl and raise its version, or use etcd or ZooKeeper; nothing was changed");
                }
            }
        } catch (IOException e) {
            // No mount is there. Whoever writes the file hears what is wrong with it.
        }
    }

    @Override
    public boolean replace(@Nullable Content expected, byte[] document, Map<Long, byte[]> added, Set<Long> dropped) {
        refuseConfigMap(file);
        try {
            Path target = target();
            for (long left = patience.dividedBy(PAUSE); left >= 0; left--) {
                try (LockFile lock = LockFile.tryTake(target)) {
                    if (lock != null) {
                        boolean unchanged = Arrays.equals(
                                Files.notExists(target) ? null : bytes(target),
                                expected == null ? null : expected.bytes());
                        if (unchanged) {
                            write(target, document, added, dropped);
                        }
                        return unchanged;
                    }
                }
                pause(PAUSE);
            }
            throw new StoreException(
                    name(),
                    "must be free to be replaced (another process has held "
                            + LockFile.beside(target).getFileName() + " for " + patience.toSeconds()
                            + " s): see whether it hangs; nothing was changed");
        } catch (IOException e) {
            throw new StoreException(
                    name(), "cannot be replaced: " + DocumentFile.reason(e) + "; the file is unchanged", e);
        }
    }

    @Override
    public boolean mayReplace() {
        try {
            refuseConfigMap(file);
            Path target = target();
            return Stream.of(target, target.resolveSibling("."), LockFile.beside(target), history(target))
                    .allMatch(path -> Files.isWritable(path) || Files.notExists(path));
        } catch (IOException | StoreException noAccess) {
            return false;
        }
    }

    /** The history comes first. A crash then leaves an entry above the document's version, which readers ignore. */
    private void write(Path target, byte[] document, Map<Long, byte[]> added, Set<Long> dropped) throws IOException {
        Path folder = history(target);
        if (!added.isEmpty() && !Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
            FileRights.copy(target, Files.createDirectory(folder));
        }
        for (long version : dropped) {
            Files.deleteIfExists(entryFile(target, version));
        }
        try {
            for (Map.Entry<Long, byte[]> entry : added.entrySet()) {
                FileReplacement.replace(entryFile(target, entry.getKey()), entry.getValue(), target);
            }
            rested = FileReplacement.replace(target, document, target);
        } catch (IOException e) {
            for (long version : added.keySet()) {
                Files.deleteIfExists(entryFile(target, version));
            }
            throw e;
        }
    }

    @Override
    public List<Long> versions() {
        try {
            Path folder = history(target());
            if (!Files.isDirectory(folder)) {
                return List.of();
            }
            try (Stream<Path> files = Files.list(folder)) {
                return files.map(path -> path.getFileName().toString())
                        .filter(name -> name.matches("[0-9]{1,19}\\.gz"))
                        .map(name -> Long.parseUnsignedLong(name.substring(0, name.indexOf('.'))))
                        .filter(version -> version >= 0)
                        .sorted()
                        .toList();
            }
        } catch (IOException e) {
            throw noHistory(e);
        }
    }

    @Override
    public Optional<byte[]> entry(long version) {
        try {
            Path entry = entryFile(target(), version);
            return Files.isRegularFile(entry) ? Optional.of(bytes(entry)) : Optional.empty();
        } catch (IOException e) {
            throw noHistory(e);
        }
    }

    private StoreException noHistory(IOException problem) {
        return new StoreException(name(), "its history cannot be read: " + DocumentFile.reason(problem), problem);
    }

    /** The real path of the file, which need not exist. */
    private Path target() throws IOException {
        return Files.exists(file)
                ? file.toRealPath()
                : file.resolveSibling(".").toRealPath().resolve(file.getFileName());
    }

    private static Path history(Path target) {
        return target.resolveSibling("." + target.getFileName() + ".history");
    }

    private static Path entryFile(Path target, long version) {
        return history(target).resolve(version + ".gz");
    }

    private void pause(Duration time) {
        try {
            if (closing.await(time.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new StoreException(name(), "was closed while it waited; nothing was changed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(name(), "was interrupted while it waited; nothing was changed", e);
        }
    }

    @Override
    public void close() {
        closing.countDown();
        ownThread.close();
    }
}
