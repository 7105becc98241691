package dev.clockwise.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.util.ClearSystemProperty;
import org.junit.jupiter.api.util.SetSystemProperty;
import org.opentest4j.TestAbortedException;

/** Tests how third-party software is located, and what happens to a test if it is missing. */
class PeerTest {
    private static final String MISSING_PEER = "clockwise-has-no-such-peer";

    @TempDir
    private Path directory;

    @Test
    void findsFirstExecutableOnSearchPath() throws IOException {
        Path emptyDirectory = Files.createDirectory(directory.resolve("empty"));
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Path sbin = Files.createDirectory(directory.resolve("sbin"));
        createExecutable(sbin);
        Path expected = createExecutable(bin);

        Peer peer =
                new Peer("server", String.join(File.pathSeparator, "", "" + emptyDirectory, "" + bin, "" + sbin), true);

        assertThat(peer.path()).contains(expected);
        assertThat(peer.require()).isEqualTo(expected);
        assertThat(peer).hasToString("server");
    }

    @Test
    void mustBeAnExecutableFile() throws IOException {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Files.createDirectory(directory.resolve("server"));
        Files.createFile(bin.resolve("server"));
        assertThat(new Peer("server", directory + File.pathSeparator + bin, true).path())
                .isEmpty();
    }

    @Test
    void missingPeerSkipsTest() {
        assertThatThrownBy(() -> new Peer(MISSING_PEER, "", false).require())
                .isInstanceOf(TestAbortedException.class)
                .hasMessageContaining("the peer " + MISSING_PEER + " is not on the PATH");
    }

    @Test
    void missingRequiredPeerFailsTest() {
        assertThatThrownBy(() -> new Peer(MISSING_PEER, "", true).require())
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("the peer " + MISSING_PEER + " is required");
    }

    @Test
    @SetSystemProperty(key = "clockwise.peers", value = "required")
    void systemPropertyMakesPeersRequired() {
        assertThatThrownBy(Peer.named(MISSING_PEER)::require).isInstanceOf(AssertionError.class);
    }

    @Test
    @SetSystemProperty(key = "clockwise.peers", value = "optional")
    void systemPropertyOverridesEnvironment() {
        assertThatThrownBy(Peer.named(MISSING_PEER)::require).isInstanceOf(TestAbortedException.class);
    }

    @Test
    @ClearSystemProperty(key = "clockwise.peers")
    void environmentVariableMakesPeersRequired() {
        boolean required = "required".equals(System.getenv("CLOCKWISE_PEERS"));
        assertThatThrownBy(Peer.named(MISSING_PEER)::require)
                .isInstanceOf(required ? AssertionError.class : TestAbortedException.class);
    }

    @Test
    void namedSearchesPathVariable() {
        assertThat(Peer.named("sh").require()).isExecutable();
    }

    @Test
    @ClearSystemProperty(key = "clockwise.peers")
    void missingLibraryIsReportedAsMissingHeader() {
        Peer missingPeer = Peer.library(MISSING_PEER + ".h");
        assertThat(missingPeer.path()).isEmpty();
        assertThatThrownBy(missingPeer::require).hasMessageContaining("not among the headers: install it");
    }

    @Test
    @ClearSystemProperty(key = "clockwise.peers")
    void missingNodeModuleIsReported() {
        Peer missingPeer = Peer.module(MISSING_PEER);
        assertThat(missingPeer.path()).isEmpty();
        assertThatThrownBy(missingPeer::require).hasMessageContaining("not among the Node.js modules: install it");
    }

    private static Path createExecutable(Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("server"));
        assertThat(file.toFile().setExecutable(true)).isTrue();
        return file;
    }
}
