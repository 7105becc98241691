package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.topology.internal.text.Runbook;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that references to the manual point to existing files and headings. */
class DocumentationLinksTest {

    private static final Path ROOT = ExampleFiles.root();
    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\(([^)#:\\s]*)(?:#([^)]+))?\\)");
    private static final Pattern MANUAL_PATH =
            Pattern.compile("((?:docs|specs)/[\\w/-]+\\.(?:md|png|service))(?:#([\\w-]+))?");
    private static final Pattern QUOTED_SECTION = Pattern.compile("\"([^\"\\\\\n]+)\\\\?\" in (docs/[\\w/-]+\\.md)");

    /** Build output and hidden directories, except for the CI scripts. */
    private static final Pattern IGNORED_NAME = Pattern.compile("target|node_modules|\\.(?!ci$).*");

    @Test
    void relativeLinksResolveToFilesAndHeadings() throws IOException {
        List<String> brokenReferences = new ArrayList<>();
        for (Path page : pages()) {
            for (MatchResult link : matches(RELATIVE_LINK, page)) {
                Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
                if (!exists(target, link.group(2))) {
                    brokenReferences.add(ROOT.relativize(page) + ": " + link.group());
                }
            }
        }
        assertThat(pages()).hasSizeGreaterThan(20);
        assertThat(brokenReferences).isEmpty();
    }

    @Test
    void manualPathsAndSectionsNamedInSourcesExist() throws IOException {
        List<String> brokenReferences = new ArrayList<>();
        for (Path file : filesUnder(ROOT)) {
            for (MatchResult path : matches(MANUAL_PATH, file)) {
                if (!exists(ROOT.resolve(path.group(1)), path.group(2))) {
                    brokenReferences.add(ROOT.relativize(file) + ": " + path.group());
                }
            }
            for (MatchResult section : matches(QUOTED_SECTION, file)) {
                if (!exists(ROOT.resolve(section.group(2)), anchorOf(section.group(1)))) {
                    brokenReferences.add(ROOT.relativize(file) + ": " + section.group());
                }
            }
        }
        assertThat(brokenReferences).isEmpty();
    }

    @Test
    void everyRunbookThatMessagesNameExists() {
        assertThat(Runbook.values())
                .allSatisfy(
                        runbook -> assertThat(ROOT.resolve(runbook.toString())).exists());
    }

    @ParameterizedTest
    @ValueSource(strings = {"docs", "specs"})
    void indexLinksToEveryPage(String directory) throws IOException {
        Path index = ROOT.resolve(directory).resolve("README.md");
        List<Path> linkedPages = matches(RELATIVE_LINK, index).stream()
                .map(link -> index.resolveSibling(link.group(1)))
                .toList();
        assertThat(pages())
                .filteredOn(page -> page.startsWith(ROOT.resolve(directory)) && !page.equals(index))
                .isSubsetOf(linkedPages);
    }

    /** Returns all Markdown files in the repository. */
    static List<Path> pages() throws IOException {
        return filesUnder(ROOT).stream()
                .filter(file -> file.toString().endsWith(".md"))
                .toList();
    }

    private static List<Path> filesUnder(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.toList()) {
                if (!IGNORED_NAME.matcher(child.getFileName().toString()).matches()) {
                    files.addAll(Files.isDirectory(child) ? filesUnder(child) : List.of(child));
                }
            }
        }
        return files;
    }

    private static List<MatchResult> matches(Pattern pattern, Path file) throws IOException {
        // ISO 8859-1 accepts any bytes, so binary files need no special case.
        return pattern.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                .results()
                .toList();
    }

    private static boolean exists(Path file, @Nullable String anchor) throws IOException {
        return Files.exists(file) && (anchor == null || anchors(file).contains(anchor));
    }

    private static List<String> anchors(Path page) throws IOException {
        String withoutCode = Files.readString(page).replaceAll("(?s)```.*?```", "");
        return withoutCode
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> anchorOf(line.replaceFirst("#+ ", "")))
                .toList();
    }

    private static String anchorOf(String heading) {
        return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
    }
}
