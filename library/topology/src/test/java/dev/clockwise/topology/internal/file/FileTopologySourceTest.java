package dev.clockwise.topology.internal.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.topology.RecordingListener;
import dev.clockwise.topology.SteppedScheduler;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests file-specific behavior beyond the source contract: auxiliary files and the detection of manual edits. Each test
 * starts with a file at version 7 that has the nodes a and b and is polled once per simulated second.
 */
class FileTopologySourceTest {

    private final SteppedScheduler scheduler = new SteppedScheduler();
    private final RecordingListener listener = new RecordingListener();

    @TempDir
    private Path directory;

    private Path file;
    private StoreSource source;

    @BeforeEach
    void openSource() throws IOException {
        file = directory.resolve("topology.yaml");
        Files.writeString(file, document(7));
        source = open(file);
        source.watch(listener);
        pollOnce();
    }

    @AfterEach
    void closeSource() {
        source.close();
    }

    private static Revision revisionAt(long epoch) {
        return Revision.of(Topology.of(Node.of("a"), Node.of("b").withAddress("host:" + epoch))
                .withEpoch(epoch));
    }

    private static String document(long epoch) {
        return TopologyDocument.write(revisionAt(epoch), DocumentFormat.YAML);
    }

    /** Puts a whole new file in place, as editors do. */
    private void replace(String document) throws IOException {
        Path next = Files.writeString(directory.resolve("next"), document);
        Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
    }

    private CompletionStage<Revision> propose(long epoch) {
        CompletionStage<Revision> stage = source.propose(epoch - 1, revisionAt(epoch), "test");
        scheduler.run();
        return stage;
    }

    private List<String> fileNames() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    void changeIsAdoptedAfterTwoIdenticalPolls() throws IOException {
        replace(document(8));
        pollOnce();
        assertThat(source.current()).isEqualTo(revisionAt(7));
        pollOnce();
        assertThat(source.current()).isEqualTo(revisionAt(8));
    }

    @Test
    void fileIsNotAdoptedWhileBeingWritten() throws IOException {
        String fullDocument = document(8);
        Files.writeString(file, fullDocument.substring(0, fullDocument.indexOf("  - { id: b")));
        pollOnce();
        Files.writeString(file, fullDocument);
        pollOnce();
        assertThat(source.current())
                .as("one node of two would have been a valid topology")
                .isEqualTo(revisionAt(7));
        pollOnce();
        assertThat(source.current()).isEqualTo(revisionAt(8));
        assertThat(listener.versions()).containsExactly(7L, 8L);
        assertThat(listener.problems()).isEmpty();
    }

    /** While ext4 truncates a file, it shows the new size with the old modification time. */
    @Test
    void publishedFileIsNotReadWhileAnEditorTruncatesIt() throws IOException {
        Files.write(file, new byte[0]);
        FileStamp.markComplete(file);
        pollOnce();
        Files.writeString(file, document(8));
        pollRepeatedly();

        assertThat(listener.problems()).isEmpty();
        assertThat(listener.versions()).containsExactly(7L, 8L);
    }

    private StoreSource open(Path path) {
        return StoreSource.builder(new FileStore(path, Duration.ofSeconds(1), scheduler, Duration.ZERO))
                .scheduler(scheduler)
                .open();
    }

    private void pollOnce() {
        scheduler.advance(Duration.ofSeconds(1));
    }

    private void pollRepeatedly() {
        scheduler.advance(Duration.ofSeconds(5));
    }

    @Test
    void rejectsFileTruncatedAtBlockBoundary() throws IOException {
        // Pad the document so that its first 4,096 bytes end just before node b, and are valid on their own.
        String fullDocument = " ".repeat(4095 - document(8).indexOf("  - { id: b")) + "\n" + document(8);
        Files.writeString(file, fullDocument.substring(0, 4096));
        pollRepeatedly();
        assertThat(source.current()).isEqualTo(revisionAt(7));
        assertThat(listener.problems()).singleElement().asString().contains("appears truncated", "4096 bytes");
        assertThat(propose(9)).isCompletedExceptionally();
        assertThatThrownBy(() -> TopologySource.open(file)).hasMessageContaining("appears truncated");
        Files.writeString(file, fullDocument);
        pollRepeatedly();
        assertThat(listener.versions()).containsExactly(7L, 8L);
    }

    @Test
    void fewerNodesRequireFinalNewline() throws IOException {
        String truncatedDocument = "clockwise: 1\nepoch: 8\nnodes:\n  - id: a\n    address: host:63";
        Files.writeString(file, truncatedDocument);
        pollRepeatedly();
        assertThat(listener.problems()).singleElement().asString().contains("appears truncated");
        Files.writeString(file, truncatedDocument + "79\n");
        pollRepeatedly();
        assertThat(listener.versions()).containsExactly(7L, 8L);
    }

    @Test
    @Tag("long")
    void publishedFileNeverAppearsTruncated() {
        Revision next = revisionAt(8);
        // Find a document whose length is a multiple of 1,024 bytes, which a reader would take for truncation.
        for (int i = 0; TopologyDocument.write(next, DocumentFormat.YAML).length() % 1024 != 0; i++) {
            Node[] nodes = new Node[1 + i / 50];
            for (int n = 0; n < nodes.length; n++) {
                nodes[n] = Node.of(n == 0 ? "a".repeat(1 + i % 50) : "node" + n);
            }
            next = revisionAt(7).then(Topology.of(nodes));
        }
        source.propose(7, next, "test");
        scheduler.run();
        try (StoreSource otherSource = TopologySource.open(file)) {
            assertThat(otherSource.current()).isEqualTo(next);
        }
    }

    @Test
    void unreadableFileIsAdoptedOnceReadable() throws IOException {
        replace(document(8));
        Files.setPosixFilePermissions(file, Set.of());
        assumeFalse(Files.isReadable(file), "root reads every file");
        pollRepeatedly();
        assertThat(listener.problems()).singleElement().asString().contains("permission denied");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        pollOnce();
        assertThat(source.current()).isEqualTo(revisionAt(8));
    }

    /** A symlink loop fails even for root. It exists only during one read, so polling sees no change. */
    @Test
    void failedReadIsRetriedEvenIfFileAppearsUnchanged() throws IOException {
        SteppedScheduler readScheduler = new SteppedScheduler();
        RecordingListener otherListener = new RecordingListener();
        try (StoreSource otherSource = StoreSource.builder(new FileStore(file, Duration.ofSeconds(1), scheduler))
                .scheduler(readScheduler)
                .open()) {
            otherSource.watch(otherListener);
            replace(document(8));
            pollRepeatedly();
            Path movedFile = Files.move(file, directory.resolve("aside"));
            Files.createSymbolicLink(file, file);
            readScheduler.run();
            assertThat(otherListener.problems()).singleElement().asString().contains("cannot be read");
            Files.move(movedFile, file, StandardCopyOption.ATOMIC_MOVE);
            pollRepeatedly();
            readScheduler.advance(Duration.ofSeconds(1));
            assertThat(otherSource.current()).isEqualTo(revisionAt(8));
        }
    }

    @Test
    void errorAtMaximumEpochDoesNotSuggestHigherOne() throws IOException {
        replace(document(Long.MAX_VALUE));
        pollRepeatedly();
        replace(document(8));
        pollRepeatedly();
        assertThat(listener.problems())
                .singleElement()
                .asString()
                .contains("no higher epoch exists")
                .doesNotContain("set it to");
    }

    @Test
    void contentChangeIsDetectedIfModificationTimeDiffers() throws IOException {
        Files.writeString(file, document(8));
        Files.setLastModifiedTime(file, FileTime.fromMillis(1));
        pollOnce();
        pollOnce();
        assertThat(source.current()).isEqualTo(revisionAt(8));
        Files.writeString(file, document(9));
        Files.setLastModifiedTime(file, FileTime.fromMillis(2));
        pollOnce();
        pollOnce();
        assertThat(source.current()).isEqualTo(revisionAt(9));
    }

    @Test
    void missingFileIsReportedOnceAndAdoptedWhenRestored() throws IOException {
        Files.delete(file);
        for (int i = 0; i < 5; i++) {
            pollOnce();
        }
        assertThat(listener.problems())
                .singleElement()
                .satisfies(problem ->
                        assertThat(problem).hasMessage(file + ": cannot be read: no such file: check the path"));
        assertThat(source.current()).isEqualTo(revisionAt(7));
        replace(document(8));
        pollOnce();
        pollOnce();
        assertThat(source.current()).isEqualTo(revisionAt(8));
    }

    /** Reading a pipe would block until something writes to it, which would stop polling. */
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aPipeOrDeviceInItsPlaceIsReportedOnceAndNotRead() throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        for (Path specialFile : List.of(Path.of("/dev/null"), pipe)) {
            Files.delete(file);
            Files.createSymbolicLink(file, specialFile);
            for (int i = 0; i < 5; i++) {
                pollOnce();
            }
        }
        assertThat(listener.problems())
                .hasSize(1)
                .allSatisfy(
                        problem -> assertThat(problem)
                                .hasMessage(
                                        file
                                                + ": must be a regular file to be watched (was a pipe or a device): replace it with a file"));
        Files.delete(file);
        replace(document(8));
        pollOnce();
        pollOnce();
        assertThat(source.current()).isEqualTo(revisionAt(8));
    }

    @Test
    void theSameProblemIsReportedOnce() throws IOException {
        replace("clockwise: 1");
        for (int i = 0; i < 5; i++) {
            pollOnce();
        }
        assertThat(listener.problems()).hasSize(1);
        replace("clockwise: 2\n");
        pollOnce();
        pollOnce();
        assertThat(listener.problems()).as("the file is bad in another way").hasSize(2);
    }

    @Test
    void pollsOncePerInterval() throws IOException {
        replace(document(8));
        scheduler.advance(Duration.ofMillis(999));
        assertThat(source.current()).isEqualTo(revisionAt(7));
        scheduler.advance(Duration.ofMillis(1001));
        assertThat(source.current()).isEqualTo(revisionAt(8));
    }

    @Test
    void nothingIsScheduledAfterItWasClosed() {
        source.close();
        scheduler.advance(Duration.ofSeconds(10));
        assertThat(scheduler.waiting()).isZero();
    }

    @Test
    void rejectsTooShortPollInterval() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new FileStore(file, Duration.ofMillis(9), scheduler))
                .withMessage("interval must be 10 ms or more (was PT0.009S)");
    }

    @Test
    void writeLeavesOnlyLockAndHistoryFiles() throws IOException {
        assertThat(propose(8)).isCompletedWithValue(revisionAt(8));
        assertThat(Files.readString(file)).isEqualTo(document(8));
        assertThat(fileNames()).containsExactly(".topology.yaml.history", ".topology.yaml.lock", "topology.yaml");
    }

    @Test
    void leftoversOfACrashAreRemovedAndNothingElse() throws IOException {
        for (String name : List.of(
                ".topology.yaml.123.tmp",
                ".topology.yaml.old.tmp",
                ".topology.yaml.5.123.tmp",
                "topology.yaml.1.tmp")) {
            Files.writeString(directory.resolve(name), "half a docum");
        }
        assertThat(propose(8)).isCompletedWithValue(revisionAt(8));
        assertThat(fileNames())
                .containsExactly(
                        ".topology.yaml.5.123.tmp",
                        ".topology.yaml.history",
                        ".topology.yaml.lock",
                        ".topology.yaml.old.tmp",
                        "topology.yaml",
                        "topology.yaml.1.tmp");
    }

    @Test
    void writePreservesPermissions() throws IOException {
        for (String permissions : List.of("rw-rw-r--", "rw-r-----")) {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions));
            propose(source.current().version() + 1);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo(permissions);
        }
    }

    @Test
    void writePreservesSymbolicLinkAndReplacesTarget() throws IOException {
        Path otherDirectory = Files.createDirectory(directory.resolve("elsewhere"));
        Path target = Files.writeString(otherDirectory.resolve("real.yaml"), document(7));
        Path link = Files.createSymbolicLink(directory.resolve("link.yaml"), target);
        try (StoreSource linkedSource = open(link)) {
            linkedSource.propose(7, revisionAt(8), "test");
            scheduler.run();
            assertThat(linkedSource.current()).isEqualTo(revisionAt(8));
        }
        assertThat(Files.isSymbolicLink(link)).isTrue();
        assertThat(Files.readString(target)).isEqualTo(document(8));
    }

    /** In a mounted Kubernetes ConfigMap, the file is a symlink through a directory that is also a symlink. */
    @Test
    void aConfigMapIsFollowedButNotWritten() throws IOException {
        Path mount = Files.createDirectory(directory.resolve("mount"));
        for (long epoch : new long[] {7, 8}) {
            Files.writeString(Files.createDirectory(mount.resolve("v" + epoch)).resolve("t.yaml"), document(epoch));
        }
        Files.createSymbolicLink(mount.resolve("..data"), Path.of("v7"));
        Path link = Files.createSymbolicLink(mount.resolve("t.yaml"), Path.of("..data", "t.yaml"));
        try (StoreSource mountedSource = open(link)) {
            Files.createSymbolicLink(mount.resolve("data2"), Path.of("v8"));
            Files.move(mount.resolve("data2"), mount.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
            pollOnce();
            pollOnce();
            assertThat(mountedSource.current()).isEqualTo(revisionAt(8));
            CompletionStage<Revision> stage = mountedSource.propose(8, revisionAt(9), "test");
            scheduler.run();
            assertThatThrownBy(() -> stage.toCompletableFuture().join())
                    .hasMessageContainingAll("ConfigMap", "kubectl");
            assertThat(mount.resolve("v8").toFile().list()).containsExactly("t.yaml");
        }
    }

    @Test
    void jsonStaysJson() throws IOException {
        replace("\ufeff" + TopologyDocument.write(revisionAt(7), DocumentFormat.JSON));
        assertThat(propose(8)).isCompletedWithValue(revisionAt(8));
        assertThat(Files.readString(file)).isEqualTo(TopologyDocument.write(revisionAt(8), DocumentFormat.JSON));
    }

    @Test
    void aProposalWaitsForTheLock() throws Exception {
        LockFile lock = LockFile.tryAcquire(file.toRealPath());
        assertThat(lock).isNotNull();
        try (StoreSource longTimeoutSource = StoreSource.builder(new FileStore(file, Duration.ofDays(1), scheduler))
                .scheduler(scheduler)
                .open()) {
            CompletionStage<Revision> stage = longTimeoutSource.propose(7, revisionAt(8), "test");
            Thread writer = new Thread(scheduler::run);
            writer.start();
            while (writer.isAlive() && writer.getState() != Thread.State.TIMED_WAITING) {
                writer.join(1);
            }
            assertThat(stage).isNotDone();
            lock.close();
            writer.join();
            assertThat(stage).isCompletedWithValue(revisionAt(8));
        }
    }

    @Test
    void proposalTimesOutIfLockIsNeverReleased() throws IOException {
        try (LockFile lock = LockFile.tryAcquire(file.toRealPath())) {
            assertThat(lock).isNotNull();
            CompletionStage<Revision> stage = propose(8);
            scheduler.advance(Duration.ofSeconds(11));
            assertThatThrownBy(() -> stage.toCompletableFuture().join())
                    .hasCauseInstanceOf(DocumentException.class)
                    .hasMessageContaining("another process has held .topology.yaml.lock for 0 s");
        }
        assertThat(source.current()).isEqualTo(revisionAt(7));
    }

    @Test
    void aProposalThatWaitsFailsWhenTheSourceIsClosed() throws IOException {
        try (LockFile lock = LockFile.tryAcquire(file.toRealPath())) {
            assertThat(lock).isNotNull();
            CompletionStage<Revision> pendingRead = source.read();
            CompletionStage<Revision> pendingProposal = source.propose(7, revisionAt(8), "test");
            source.close();
            for (CompletionStage<Revision> stage : List.of(pendingRead, pendingProposal)) {
                assertThatThrownBy(() -> stage.toCompletableFuture().join())
                        .hasCauseInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("is closed: open it again");
            }
        }
        scheduler.advance(Duration.ofSeconds(11));
        assertThat(Files.readString(file)).isEqualTo(document(7));
    }

    @Test
    void failureToOpenTheLockFileLeavesTheFileUnchanged() throws IOException {
        // A directory in place of the lock file makes the write fail, even for root.
        Files.createDirectory(directory.resolve(".topology.yaml.lock"));
        CompletionStage<Revision> stage = propose(8);
        assertThatThrownBy(() -> stage.toCompletableFuture().join())
                .hasCauseInstanceOf(DocumentException.class)
                .hasMessageContaining("topology.yaml: cannot be replaced: ")
                .hasMessageContaining("; the file is unchanged");
        assertThat(source.current()).isEqualTo(revisionAt(7));
        assertThat(Files.readString(file)).isEqualTo(document(7));
    }

    @Test
    void openFailsWithoutValidDocument() {
        assertThatThrownBy(() -> TopologySource.open(directory))
                .isInstanceOf(DocumentException.class)
                .hasMessage(directory + ": must be a file (was a directory): specify a file in it");
        assertThatThrownBy(() -> TopologySource.open(directory.resolve("none.yaml")))
                .isInstanceOf(DocumentException.class)
                .hasMessageEndingWith("none.yaml: cannot be read: no such file: check the path");
    }

    @Test
    void startsItsOwnThreadUnlessGivenAScheduler() throws Exception {
        try (StoreSource sourceWithOwnThread = StoreSource.builder(new FileStore(file, Duration.ofMillis(10), null))
                .open()) {
            assertThat(sourceWithOwnThread
                            .propose(7, revisionAt(8), "test")
                            .toCompletableFuture()
                            .get())
                    .isEqualTo(revisionAt(8));
        }
    }
}
