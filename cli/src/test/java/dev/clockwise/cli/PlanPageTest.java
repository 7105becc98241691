package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.placement.RingRule;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;

/** The file that {@code plan --html} writes. */
class PlanPageTest extends InBrowser {

    private static final Pattern FIGURE = Pattern.compile("\\d+([.,]\\d+)*( %)?");

    private Path file() {
        return folder.resolve("plan.html");
    }

    @Override
    String home() {
        return file().toUri().toString();
    }

    private CommandRun plan(String... arguments) {
        CommandRun run =
                CommandRun.of(Stream.concat(Stream.of("plan", "--html", file().toString()), Stream.of(arguments))
                        .map(word -> word.endsWith(".yaml") ? ExampleFiles.path(word) : word)
                        .toArray(String[]::new));
        assertThat(run.code()).as(run.err()).isNotEqualTo(ExitCodes.ERROR);
        browser.open(home() + "?t=1");
        await("table");
        return run;
    }

    private static List<String> figures(String text) {
        return FIGURE.matcher(text).results().map(MatchResult::group).toList();
    }

    @Test
    @Tag("long")
    void everyFigureOfTheTextIsInATable() {
        String keys = ExampleFiles.keys(folder);
        for (String change : List.of(
                "four-caches.yaml five-caches.yaml",
                "four-caches.yaml four-caches.yaml",
                "four-caches.yaml home-grown-ring.yaml",
                "-t three-zones.yaml --remove store-a1 --keys " + keys,
                "-t modulo.yaml --add x --add y --add z --keys " + keys,
                "-t redis-cluster.yaml --add redis-4",
                "-t weighted.yaml --weight big-2=1.5",
                "-t sessions.yaml --placement slots",
                "--nodes a,b --placement rendezvous --add c",
                "--nodes a,b --add c=0.01",
                "--nodes a --remove a",
                "--nodes a=0 --add b")) {
            CommandRun run = plan(change.split(" ", -1));
            assertThat(figures(text("td, caption")))
                    .as(change)
                    .containsAll(figures(run.text().replaceAll("wrote the page to .*", "") + run.err()));
            assertThat(run.text()).as(change).containsAnyOf(text(".core"), text("h1"));
            assertThat(text(".warning")).isEqualTo(run.err().strip());
            assertThat(shapes(".arcs path")).as(change).isGreaterThan(1);
        }
    }

    @Test
    void pageIsSmallReadableAndHighlightsMovement() throws IOException {
        for (int width : List.of(1440, 1024, 390)) {
            browser.resize(width, 844);
            browser.emulatePreferences(width == 1024 ? "dark" : "light", width == 390);
            assertThat(plan("four-caches.yaml", "five-caches.yaml").text()).contains("125 of 635 arcs touched");
            assertThat(shapes(".arcs:nth-of-type(2) path"))
                    .as("strong arcs before")
                    .isEqualTo(125);
            assertThat(texts(".arcs:nth-of-type(4) path"))
                    .as("strong colours after")
                    .hasSize(1);
            assertThat(text("td")).contains("max/mean | 1.071 | 1.096", "cache-1 | cache-5 | 6.24 %");
            assertReadable();
        }
        ByteArrayOutputStream gzippedPage = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(gzippedPage)) {
            Files.copy(file(), out);
        }
        assertThat(gzippedPage.size()).isLessThan(60_000);
    }

    @Test
    @Tag("exhaustive")
    void aThousandNodesAreDrawn() {
        plan(
                "--nodes",
                IntStream.range(0, 1000).mapToObj(i -> "n" + i).collect(Collectors.joining(",")),
                "--add",
                "new");
        assertThat(texts(".name")).hasSize(1001).startsWith("new");
        assertThat(shapes(".arcs:first-of-type path")).isEqualTo(1000);
    }

    @Test
    @Tag("long")
    void hostileIdsAndKeysAreEscapedInPageAndSavedImage() throws Exception {
        Path keys = Files.write(
                folder.resolve("keys"),
                IntStream.range(0, 50).mapToObj(i -> HOSTILE.get(0) + i).toList());
        Topology topology =
                Topology.of(RingRule.NATIVE, HOSTILE.stream().map(Node::of).toList());
        Path document =
                Files.writeString(folder.resolve("nodes.json"), TopologyDocument.write(topology, DocumentFormat.JSON));
        plan("-t", document.toString(), "--remove", HOSTILE.get(1), "--keys", keys.toString());
        assertThat(texts(".name")).containsExactlyInAnyOrderElementsOf(HOSTILE_SHOWN);
        assertThat(texts("table:last-of-type tbody td")).isNotEmpty().allMatch(key -> key.startsWith(HOSTILE.get(0)));
        assertThat(texts("img, #page script, table script")).isEmpty();

        browser.call("Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", folder.toString()));
        tabTo(".act");
        browser.press("Enter");
        Path savedImage = folder.resolve("movement.svg");
        browser.waitUntil("the picture is saved", () -> savedImage.toFile().length() > 0);
        Element svg = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(savedImage.toFile())
                .getDocumentElement();
        assertThat(svg.getTextContent()).contains(HOSTILE.get(1), text(".core b"));
        assertThat(((Element) svg.getElementsByTagName("path").item(0)).getAttribute("fill"))
                .startsWith("rgb(");
    }

    @Test
    @Tag("long")
    void aNewNodeWithOnePointHasItsMark() {
        plan("--nodes", "A,B,C,D", "--placement", "lesson", "--points", "1", "--add", "E");
        assertThat(texts(".pin")).containsOnlyOnce("E");
    }

    /** Also proves that a policy violation appears in the console, which the other tests rely on. */
    @Test
    @Tag("long")
    void contentSecurityPolicyBlocksInjectedScript() throws IOException {
        plan("--nodes", "a", "--add", "b");
        Files.writeString(file(), Files.readString(file()).replace("</body>", "<script>window.obeyed = 1</script>"));
        browser.open(home());
        assertThat(browser.eval("'obeyed' in window").asBoolean()).isFalse();
        browser.waitUntil(
                "the console complains", () -> !browser.consoleProblems().isEmpty());
        browser.clearPageAndEvents();
    }
}
