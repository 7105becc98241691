package dev.clockwise.topology.internal.file;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.DocumentFile;
import dev.clockwise.topology.internal.store.Scheduler;
import dev.clockwise.topology.internal.store.SchedulerThread;
import dev.clockwise.topology.internal.store.Store;
import dev.clockwise.topology.internal.store.StoreException;
import java.io.File;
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
 * A {@link Store} backed by a file that the processes of one host share. Not suitable for network file systems, whose
 * locks and timestamps are unreliable. Thread-safe.
 *
 * <p>The file may be edited by hand, replaced or mounted. A change is reported once two consecutive polls see the same
 * metadata, or on the first poll if Clockwise wrote the file. Writes are atomic and preserve permissions and symbolic
 * links. A new file is accessible only to its owner. Writers create {@code .NAME.lock} and the directory
 * {@code .NAME.history} next to the file.
 */
public final class FileStore implements Store {

    private static final Duration DEFAULT_POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration FAST_POLL_INTERVAL = Duration.ofMillis(10);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LOCK_RETRY_DELAY = Duration.ofMillis(20);

    private final Path file;
    private final Duration pollInterval;
    private final Duration timeout;
    private final SchedulerThread defaultScheduler = new SchedulerThread("clockwise-file");
    private final Scheduler scheduler;
    private final CountDownLatch closing = new CountDownLatch(1);

    /**
     * The file's stamp (modification time, size and identity) at the latest poll, or null until the file is watched.
     */
    private volatile @Nullable FileStamp lastPolled;
    /** The latest stamp at which the file was known to be completely written. */
    private volatile @Nullable FileStamp lastStable;

    private volatile @Nullable Watcher activeWatcher;
    private boolean fastPollEnabled;
    private boolean fastPollScheduled;

    /** Creates a store that polls the file five times per second while it is watched. */
    public FileStore(Path file) {
        this(file, DEFAULT_POLL_INTERVAL, null);
    }

    /**
     * Creates a store that reports changes within two poll intervals.
     *
     * @param pollInterval the poll interval; at least 10 milliseconds, so that it exceeds the file system's timestamp
     *     resolution
     * @param scheduler runs the polls, or null to use a dedicated daemon thread
     */
    public FileStore(Path file, Duration pollInterval, @Nullable Scheduler scheduler) {
        this(file, pollInterval, scheduler, DEFAULT_TIMEOUT);
    }

    FileStore(Path file, Duration pollInterval, @Nullable Scheduler scheduler, Duration timeout) {
        if (pollInterval.compareTo(Duration.ofMillis(10)) < 0) {
            throw new IllegalArgumentException("interval must be 10 ms or more (was " + pollInterval + ")");
        }
        this.file = file;
        this.pollInterval = pollInterval;
        this.timeout = timeout;
        this.scheduler = scheduler == null ? defaultScheduler : scheduler;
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
    public Revision parse(Content content, int currentNodeCount) {
        return TruncationDetector.parse(content.bytes(), name(), currentNodeCount);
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
        for (long retriesLeft = timeout.dividedBy(DEFAULT_POLL_INTERVAL); retriesLeft >= 0; retriesLeft--) {
            if (Files.notExists(file)) {
                return Optional.empty();
            }
            FileStamp stamp = FileStamp.of(file);
            FileStamp previous = lastPolled;
            if (previous != null && stamp.isSpecialFile()) { // reading it could block forever
                throw new StoreException(
                        name(),
                        "must be a regular file to be watched (was a pipe or a device): replace it with a file");
            }
            if (previous != null && !stamp.equals(lastStable) && !stamp.isMarkedComplete()) {
                sleep(
                        pollInterval.compareTo(DEFAULT_POLL_INTERVAL) < 0
                                ? pollInterval
                                : DEFAULT_POLL_INTERVAL); // another process may still be writing
            }
            byte[] bytes = readBytes(file);
            if (FileStamp.of(file).equals(stamp)) {
                lastStable = stamp;
                return Optional.of(new Content(bytes, stamp));
            }
        }
        throw new StoreException(
                name(), "cannot be read because it keeps changing: find the process that is writing it");
    }

    private static byte[] readBytes(Path path) {
        try {
            return DocumentFile.read(path);
        } catch (DocumentException e) {
            throw e.getCause() instanceof IOException ? new StoreException(e.document(), e.problem(), e.getCause()) : e;
        }
    }

    @Override
    public void watch(Watcher watcher) {
        activeWatcher = watcher;
        lastPolled = FileStamp.of(file);
        scheduler.after(pollInterval, () -> poll(watcher, null));
    }

    private void poll(Watcher watcher, @Nullable FileStamp reported) {
        if (closing.getCount() == 0) {
            return;
        }
        FileStamp stamp = FileStamp.of(file);
        boolean isStable = stamp.equals(lastPolled) || stamp.isMarkedComplete();
        lastPolled = stamp;
        scheduler.after(pollInterval, () -> poll(watcher, isStable ? stamp : null));
        if (isStable && !stamp.equals(reported)) {
            lastStable = stamp;
            watcher.onChange();
        }
    }

    @Override
    public synchronized void hurry(boolean enabled) {
        fastPollEnabled = enabled;
        if (!fastPollScheduled) {
            scheduleFastPoll(null);
        }
    }

    private synchronized void scheduleFastPoll(@Nullable FileStamp previous) {
        fastPollScheduled = fastPollEnabled && closing.getCount() > 0;
        if (fastPollScheduled) {
            scheduler.after(FAST_POLL_INTERVAL, () -> fastPoll(previous));
        }
    }

    /**
     * Polls between the regular polls. Reports only files written by Clockwise, so a manual edit still has a full
     * interval to finish.
     */
    private void fastPoll(@Nullable FileStamp previous) {
        FileStamp stamp = FileStamp.of(file);
        Watcher watcher = activeWatcher;
        scheduleFastPoll(stamp);
        if (watcher != null && stamp.isMarkedComplete() && !stamp.equals(previous)) {
            watcher.onChange();
        }
    }

    /**
     * Rejects a file mounted by Kubernetes, recognized by an ancestor directory that is the target of a {@code ..data}
     * link.
     *
     * @throws StoreException if the file is a mounted ConfigMap or Secret
     */
    public static void refuseConfigMap(Path file) {
        try {
            for (Path directory = file.toRealPath().getParent(); directory != null; directory = directory.getParent()) {
                Path link = directory.resolveSibling("..data");
                if (Files.isSymbolicLink(link) && Files.isSameFile(link, directory)) {
                    throw new StoreException(
                            file.toString(),
                            "is a mounted Kubernetes ConfigMap or Secret, which is read-only: run the command on"
                                    + " a writable original and copy the result with kubectl, or use etcd or ZooKeeper; nothing was changed");
                }
            }
        } catch (IOException e) {
            // Not a mount. Any I/O problem is reported when the file is written.
        }
    }

    @Override
    public boolean replace(@Nullable Content expected, byte[] document, Map<Long, byte[]> added, Set<Long> dropped) {
        refuseConfigMap(file);
        try {
            Path target = realPath();
            for (long retriesLeft = timeout.dividedBy(LOCK_RETRY_DELAY); retriesLeft >= 0; retriesLeft--) {
                try (LockFile lock = LockFile.tryAcquire(target)) {
                    if (lock != null) {
                        boolean unchanged = Arrays.equals(
                                Files.notExists(target) ? null : readBytes(target),
                                expected == null ? null : expected.bytes());
                        if (unchanged) {
                            write(target, document, added, dropped);
                        }
                        return unchanged;
                    }
                }
                sleep(LOCK_RETRY_DELAY);
            }
            throw new StoreException(
                    name(),
                    "is locked (another process has held "
                            + LockFile.pathFor(target).getFileName() + " for " + timeout.toSeconds()
                            + " s): check whether that process is stuck; nothing was changed");
        } catch (IOException e) {
            throw new StoreException(
                    name(), "cannot be replaced: " + DocumentFile.reason(e) + "; the file is unchanged", e);
        }
    }

    @Override
    public boolean mayReplace() {
        return writeProblem().isEmpty();
    }

    @Override
    public Optional<String> writeProblem() {
        try {
            refuseConfigMap(file);
            Path target = realPath();
            File directory = target.resolveSibling(".").normalize().toFile();
            if (directory.getTotalSpace() > 0 && directory.getUsableSpace() == 0) {
                return Optional.of(name() + ": cannot be replaced: the file system is full");
            }
            return Stream.of(target, directory.toPath(), LockFile.pathFor(target), historyDirectory(target))
                    .filter(path -> !Files.isWritable(path) && !Files.notExists(path))
                    .findFirst()
                    .map(path -> name() + ": cannot be replaced: " + path + " is read-only");
        } catch (IOException e) {
            return Optional.of(name() + ": cannot be replaced: " + DocumentFile.reason(e));
        } catch (StoreException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    /**
     * Writes the history before the document. A crash in between leaves an entry newer than the document, which readers
     * ignore.
     */
    private void write(Path target, byte[] document, Map<Long, byte[]> added, Set<Long> dropped) throws IOException {
        if (!added.isEmpty()) {
            createHistoryDirectory(target);
        }
        for (long version : dropped) {
            Files.deleteIfExists(entryFile(target, version));
        }
        try {
            for (Map.Entry<Long, byte[]> entry : added.entrySet()) {
                AtomicFile.replaceLocked(entryFile(target, entry.getKey()), entry.getValue(), target);
            }
            lastStable = AtomicFile.replaceLocked(target, document, target);
        } catch (IOException e) {
            for (long version : added.keySet()) {
                Files.deleteIfExists(entryFile(target, version));
            }
            throw e;
        }
    }

    private static void createHistoryDirectory(Path target) throws IOException {
        Path directory = historyDirectory(target);
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            FilePermissions.copy(target, Files.createDirectory(directory));
        }
    }

    @Override
    public void addEntry(long version, byte[] entry) {
        refuseConfigMap(file);
        try {
            Path target = realPath();
            try (LockFile lock = LockFile.tryAcquire(target)) {
                if (lock == null) {
                    throw new IOException("another process is writing the file");
                }
                createHistoryDirectory(target);
                AtomicFile.replaceLocked(entryFile(target, version), entry, target);
            }
        } catch (IOException e) {
            throw new StoreException(name(), "cannot write the history: " + DocumentFile.reason(e), e);
        }
    }

    @Override
    public List<Long> versions() {
        try {
            Path directory = historyDirectory(realPath());
            if (!Files.isDirectory(directory)) {
                return List.of();
            }
            try (Stream<Path> files = Files.list(directory)) {
                return files.map(path -> path.getFileName().toString())
                        .filter(name -> name.matches("[0-9]{1,19}\\.gz"))
                        .map(name -> Long.parseUnsignedLong(name.substring(0, name.indexOf('.'))))
                        .filter(version -> version >= 0)
                        .sorted()
                        .toList();
            }
        } catch (IOException e) {
            throw historyReadError(e);
        }
    }

    @Override
    public Optional<byte[]> entry(long version) {
        try {
            Path entry = entryFile(realPath(), version);
            return Files.isRegularFile(entry) ? Optional.of(readBytes(entry)) : Optional.empty();
        } catch (IOException e) {
            throw historyReadError(e);
        }
    }

    private StoreException historyReadError(IOException problem) {
        return new StoreException(name(), "cannot read the history: " + DocumentFile.reason(problem), problem);
    }

    /** Returns the real path of the file, which need not exist. */
    private Path realPath() throws IOException {
        return Files.exists(file)
                ? file.toRealPath()
                : file.resolveSibling(".").toRealPath().resolve(file.getFileName());
    }

    private static Path historyDirectory(Path target) {
        return target.resolveSibling("." + target.getFileName() + ".history");
    }

    private static Path entryFile(Path target, long version) {
        return historyDirectory(target).resolve(version + ".gz");
    }

    private void sleep(Duration time) {
        try {
            if (closing.await(time.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new StoreException(
                        name(), "the store was closed while waiting for the file; nothing was changed");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(name(), "interrupted while waiting for the file; nothing was changed", e);
        }
    }

    @Override
    public void close() {
        closing.countDown();
        defaultScheduler.close();
    }
}
