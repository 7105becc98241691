package dev.clockwise.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** An application's Maven project in a temporary directory. It gets Clockwise only from the release's repository. */
final class MavenProject {

    private final Path directory;

    MavenProject(Path directory) {
        this.directory = directory;
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    void write(String name, String content) throws IOException {
        Files.createDirectories(Objects.requireNonNull(file(name).getParent()));
        Files.writeString(file(name), content);
    }

    /** Copies a file or a directory into the project. */
    void copy(Path source, String name) throws IOException {
        try (Stream<Path> paths = Files.walk(source)) {
            for (Path path : paths.filter(Files::isRegularFile).toList()) {
                Path target = file(name).resolve(source.relativize(path));
                Files.createDirectories(Objects.requireNonNull(target.getParent()));
                Files.copy(path, target);
            }
        }
    }

    /** Replaces every occurrence of a text, which must occur. */
    void replace(String name, String text, String replacement) throws IOException {
        String content = Files.readString(file(name));
        assertThat(content).contains(text);
        write(name, content.replace(text, replacement));
    }

    /** Runs Maven, which may have to download the dependencies. */
    void build(String... arguments) throws IOException, InterruptedException {
        replace(
                "pom.xml",
                "</project>",
                "<repositories><repository><id>release</id><url>" + Release.REPOSITORY.toUri()
                        + "</url></repository></repositories></project>");
        List<String> command = new ArrayList<>(List.of("mvn", "-q", "-B"));
        command.add("-Dmaven.repo.local=" + createLocalRepository());
        command.addAll(List.of(arguments));
        new LoggedProcess(directory, command).awaitSuccess();
    }

    /** Creates a local repository that shares the user's downloads, but not the Clockwise jars that were installed. */
    private static Path createLocalRepository() throws IOException {
        Path repository = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "local-repository");
        try (Stream<Path> groups = Files.list(Path.of(Release.property("localRepository")))) {
            for (Path group : groups.filter(group -> !group.endsWith("dev")).toList()) {
                Files.createSymbolicLink(repository.resolve(group.getFileName()), group);
            }
        }
        return repository;
    }
}
