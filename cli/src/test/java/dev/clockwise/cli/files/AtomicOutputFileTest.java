package dev.clockwise.cli.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.cli.terminal.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class AtomicOutputFileTest {

    @TempDir
    private Path folder = Path.of("");

    @Test
    void writeIsAtomic() throws IOException {
        Path target = folder.resolve("page.html");
        // Closing without a commit must discard the content.
        try (AtomicOutputFile file = new AtomicOutputFile(target, false)) {
            file.write(new byte[] {'a'});
        }
        try (Stream<Path> remainingFiles = Files.list(folder)) {
            assertThat(remainingFiles).isEmpty();
        }
        write(target, "whole");
        assertThat(target).hasContent("whole");
        assertThat(Files.getPosixFilePermissions(target))
                .isEqualTo(Files.getPosixFilePermissions(Files.createFile(folder.resolve("other"))));
    }

    @Test
    void permissionsAndLinksAreKept() throws IOException {
        Path target = Files.writeString(folder.resolve("page.html"), "old");
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-rw-r--"));
        Path link = Files.createSymbolicLink(folder.resolve("link.html"), target);
        write(link, "new");
        assertThat(Files.isSymbolicLink(link)).isTrue();
        assertThat(target).hasContent("new");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(target)))
                .isEqualTo("rw-rw-r--");
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void onlyItsOwnerMayReadANewSecretFile() throws IOException {
        try (AtomicOutputFile file = new AtomicOutputFile(folder.resolve("next.yaml"), true)) {
            file.write("new");
            assertThat(modes().values()).as("while it is written").containsExactly("rw-------");
            file.commit();
        }
        assertThat(modes()).isEqualTo(Map.of("next.yaml", "rw-------"));
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void temporaryFileIsPrivateWhenReplacingPrivateFile() throws IOException {
        Path target = Files.writeString(folder.resolve("page.html"), "old");
        Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-r-----"));

        try (AtomicOutputFile file = new AtomicOutputFile(target, false)) {
            file.write("new");
            assertThat(modes().values())
                    .as("the temporary file and the target")
                    .containsExactly("rw-------", "rw-r-----");
            file.commit();
        }
        assertThat(modes()).isEqualTo(Map.of("page.html", "rw-r-----"));
    }

    private Map<String, String> modes() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return modes(files.toArray(Path[]::new));
        }
    }

    private static Map<String, String> modes(Path... files) throws IOException {
        Map<String, String> modes = new TreeMap<>();
        for (Path file : files) {
            modes.put(
                    file.getFileName().toString(), PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        }
        return modes;
    }

    @Test
    void directoryIsRejected() {
        assertThatThrownBy(() -> write(folder, "text"))
                .isInstanceOf(CliException.class)
                .hasMessage("could not write " + folder + " (it is a directory): the file is unchanged");
    }

    private static void write(Path target, String text) {
        try (AtomicOutputFile file = new AtomicOutputFile(target, false)) {
            file.write(text);
            file.commit();
        }
    }
}
