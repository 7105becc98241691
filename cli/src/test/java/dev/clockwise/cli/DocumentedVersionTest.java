package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual and the examples spell out the version only where users paste it. */
class DocumentedVersionTest {

    /** Matches Maven coordinates, a POM's dependency, an archive name and an image tag. */
    private static final Pattern ARTIFACT_VERSION =
            Pattern.compile("clockwise[a-z-]*(?:[:-]|</artifactId>\\s*<version>)(\\d+\\.\\d+\\.\\d+)");

    @Test
    void everyArtifactHasTheVersionOfTheBuild() throws IOException {
        List<String> mentions = new ArrayList<>();
        for (String root : List.of("README.md", "Dockerfile", "docs", "specs", "examples")) {
            try (Stream<Path> paths = Files.walk(Path.of("..", root))) {
                for (Path file : paths.filter(DocumentedVersionTest::isText).toList()) {
                    ARTIFACT_VERSION
                            .matcher(Files.readString(file))
                            .results()
                            .forEach(match -> mentions.add(file + " has " + match.group(1)));
                }
            }
        }
        String version = System.getProperty("clockwise.version");
        assertThat(mentions)
                .isNotEmpty()
                .allSatisfy(mention -> assertThat(mention).endsWith(" has " + version));
    }

    private static boolean isText(Path path) {
        return path.toString().matches(".*(\\.md|\\.yaml|pom\\.xml|Dockerfile)")
                && !path.toString().contains("/target/");
    }
}
