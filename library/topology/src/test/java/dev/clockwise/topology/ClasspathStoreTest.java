package dev.clockwise.topology;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClasspathStoreTest {

    private static final String NAME = "classpath:config/topology.yaml";
    private static final Revision REVISION = Revision.of(7, Topology.of(Node.of("a"), Node.of("b")));
    private static final String DOCUMENT = TopologyDocument.write(REVISION, DocumentFormat.YAML);

    @TempDir
    private Path folder = Path.of("");

    /** Opens a source while the context class loader has a jar that contains the document. */
    private TopologySource open(String name, String document) throws IOException {
        Path jar = folder.resolve("application.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new JarEntry("config/topology.yaml"));
            out.write(document.getBytes(StandardCharsets.UTF_8));
        }
        ClassLoader originalLoader = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader application =
                new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
            Thread.currentThread().setContextClassLoader(application);
            return TopologySource.open(name);
        } finally {
            Thread.currentThread().setContextClassLoader(originalLoader);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {NAME, "classpath:/config/topology.yaml"})
    void loadsTheResourceWithItsVersion(String name) throws IOException {
        try (TopologySource source = open(name, DOCUMENT)) {
            assertThat(source.current()).isEqualTo(REVISION);
            assertThat(source.read().toCompletableFuture().join()).isEqualTo(REVISION);
        }
    }

    @Test
    void cannotPublishOrProveThatItIsTheNewestVersion() throws IOException {
        try (TopologySource source = open(NAME, DOCUMENT)) {
            Revision next = REVISION.then(REVISION.topology().plus(Node.of("c")));
            assertThatThrownBy(source.propose(7, next, "add c").toCompletableFuture()::join)
                    .hasMessageContainingAll(NAME, "is read-only", "nothing was changed");
            assertThat(source.mayPublish().toCompletableFuture().join()).isFalse();
            assertThatThrownBy(source.readNewest().toCompletableFuture()::join).hasMessageContaining("may be outdated");
            assertThat(source.current()).isEqualTo(REVISION);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classpath:topology.yaml", "classpath:", "classpath:/"})
    void missingResourceIsNamed(String name) {
        assertThatThrownBy(() -> open(name, DOCUMENT))
                .isInstanceOf(DocumentException.class)
                .hasMessageContainingAll(name, "no such resource");
    }

    /** Spring applications write both prefixes. */
    @Test
    void filePrefixNamesAFile() throws IOException {
        Path file = Files.writeString(folder.resolve("topology.yaml"), DOCUMENT);
        try (TopologySource source = TopologySource.open("file:" + file)) {
            assertThat(source.current()).isEqualTo(REVISION);
        }
    }

    @Test
    void documentsThatNeedALaterVersionAreRejected() {
        Revision revisionDuringMove = REVISION.thenCopying(REVISION.topology().plus(Node.of("c")));
        assertThatThrownBy(() -> open(NAME, TopologyDocument.write(revisionDuringMove, DocumentFormat.YAML)))
                .hasMessageContainingAll(NAME, "during a move");
        String replicatedDocument = """
                clockwise: 1
                replication:
                  placement: "005593c0407bd0495d58b0879074ac1b"
                  replicas: 2
                  members:
                    - { id: a, incarnation: "5d1f0c3a-9be2417c", state: in-sync, since: 1 }
                    - { id: b, incarnation: "c07a66e1-12f0d8b5", state: in-sync, since: 1 }
                replicas: 2
                nodes: [{ id: a }, { id: b }]
                """;
        assertThatThrownBy(() -> open(NAME, replicatedDocument))
                .hasMessageContainingAll(NAME, "cannot record a failover");
    }
}
