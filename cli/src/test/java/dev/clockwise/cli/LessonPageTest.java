package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The lesson for every reader and every fleet. {@link LessonFiguresTest} checks what it says. */
class LessonPageTest extends InBrowser {

    private static final List<String> SCENES =
            List.of("arrival", "key", "loss", "points", "weight", "copies", "crash", "miss", "full", "join", "rules", "load");
    private static final String TOKEN = "0123456789abcdef";

    @AutoClose
    private ServedPage page;

    @BeforeEach
    void serve() throws IOException, InterruptedException {
        page = new ServedPage(folder);
    }

    @Override
    String home() {
        return page.url();
    }

    private void open(String scene, double t) {
        browser.open(page.url() + "?t=" + t + "#" + scene);
        await("[data-scene=" + scene + "]");
    }

    @ParameterizedTest
    @CsvSource("1024, 768, dark")
    void everySceneHasItsAddressAndCanBeRead(int width, int height, String scheme) throws IOException {
        browser.resize(width, height);
        browser.prefer(scheme, false);
        Set<String> places = new HashSet<>();
        for (String scene : SCENES) {
            open(scene, 1);
            places.add(browser.eval(
                            "JSON.stringify(document.querySelector('.stage > figure .disc').getBoundingClientRect())")
                    .asString());
            assertReadable();
            assertThat(text(".say").split(" ", -1)).as(scene).hasSizeLessThanOrEqualTo(40);
            if (!scene.equals("load")) {
                assertThat(texts(".heads + .rows")).as("%s: column heads", scene).hasSameSizeAs(texts(".rows"));
            }
            for (int step = 0; step < 20; step++) {
                browser.press("Shift+ArrowLeft");
                assertNothingOverlaps();
            }
        }
        assertThat(texts(".time a")).hasSameSizeAs(SCENES);
        assertThat(browser.eval("document.querySelector('.time .act').getBoundingClientRect().right")
                        .asDouble())
                .as("the scenes leave room for the last button")
                .isLessThan(width);
        assertThat(browser.eval("[...document.querySelectorAll('.time a')].every(a => a.scrollWidth <= a.clientWidth)")
                        .asBoolean())
                .as("each name fits its tab")
                .isTrue();
        assertThat(places).as("the ring stays in its place").hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1440, 900, light", "390, 844, light"})
    @Tag("exhaustive")
    void everySceneCanBeReadInOtherWindows(int width, int height, String scheme) throws IOException {
        everySceneHasItsAddressAndCanBeRead(width, height, scheme);
    }

    @Test
    void theWholeLessonWithItsAnswersTakesAtMost60Kilobytes() {
        open("arrival", 1);
        for (String scene : SCENES.subList(1, SCENES.size())) {
            browser.press("ArrowRight");
            await("[data-scene=" + scene + "]");
        }
        int bytes = browser.eval("performance.getEntries().reduce((all, each) => all + (each.encodedBodySize ?? 0), 0)")
                .asInt();
        assertThat(bytes).isBetween(20_000, 60_000);
    }

    @Test
    void withLessMotionNothingTravelsAndTheEndIsTheSame() {
        for (String scene : SCENES) {
            browser.prefer("light", false);
            open(scene, 1);
            String end = endOf(scene);
            browser.prefer("light", true);
            open(scene, 0);
            Set<String> trails = new HashSet<>();
            for (int step = 0; step <= 20; step++) {
                browser.press("Shift+ArrowRight");
                trails.add(browser.eval("document.querySelector('.trail')?.getAttribute('d') ?? ''")
                        .asString());
                assertThat(texts(".hand, .keys path:not([stroke-width=\"7.5\"])"))
                        .as(scene)
                        .isEmpty();
            }
            assertThat(trails)
                    .as("a key only stands at nodes")
                    .hasSizeLessThanOrEqualTo(2 + texts(".steps li").size());
            assertThat(endOf(scene)).isEqualTo(end);
        }
    }

    /** The words of a scene. Real commands have other times at each visit, so those are left out. */
    private String endOf(String scene) {
        return scene.matches("miss|full") ? text("main").replaceAll("[\\d.]+ (ms|s|→)", "") : text("main");
    }

    @Test
    void withoutARedisOfItsOwnTheLessonHasNoRealCommands() throws IOException {
        page.restartAdmin(() -> {}, null);
        browser.open(page.url() + "?t=1#miss");
        await("[data-scene=arrival]");
        assertThat(texts(".time a")).hasSize(SCENES.size() - 2).doesNotContain("Miss", "Memory");
    }

    @Test
    void spacePlaysAStoppedScene() {
        open("arrival", .8);
        assertThat(texts(".hand")).hasSize(2);
        browser.press(" ");
        await("[data-done=true]");
        browser.press("ArrowLeft");
        await("[data-scene=load]");
    }

    @Test
    void hostileIdsStayText() throws IOException {
        browser.resize(390, 844);
        open("load", 1);
        List<String> ids = new ArrayList<>(HOSTILE);
        ids.add("w".repeat(4096));
        page.serve(ids);
        await("main .hint", "epoch 2");
        assertThat(texts(".name")).containsAll(HOSTILE_SHOWN).contains(ids.get(4));
        assertThat(texts("body img, body script")).isEmpty();
        assertReadable();
    }

    @ParameterizedTest
    @ValueSource(ints = 50)
    void manyNodesAreDrawnWithTheirFullNames(int nodes) throws IOException {
        List<String> ids = IntStream.rangeClosed(1, nodes)
                .mapToObj(i -> "sessions-" + i + ".eu-west.internal:6379")
                .toList();
        page.serve(ids);
        open("load", 1);
        await("main .hint", "epoch 2");
        assertThat(texts(".name")).containsExactlyInAnyOrderElementsOf(ids);
        assertThat(shapes(".arcs path")).isEqualTo(nodes);
        assertThat(texts(".row")).allMatch(row -> row.matches("(\\d+) sessions-\\1\\..*"));
    }

    @ParameterizedTest
    @ValueSource(ints = 1000)
    @Tag("exhaustive")
    void soAreAThousand(int nodes) throws IOException {
        manyNodesAreDrawnWithTheirFullNames(nodes);
    }

    @Test
    void nodesKeepTheirColoursWhenAnotherJoins() throws IOException {
        open("load", 1);
        page.serve(List.of("node-1", "node-2", "node-3", "node-4", "node-0"));
        await("main .hint", "epoch 2");
        assertThat(text(".row .badge.c0")).isEqualTo("1");
    }

    @Test
    void commandsOfAnEarlierTopologyAreNoLoad() throws IOException {
        open("load", 1);
        page.read(List.of("a", "b", "c"));
        await("main .hint", "3 commands");
        page.serve(ServedPage.NODES.subList(0, 3));
        await("main .hint", "epoch 2");
        open("load", 1);
        assertThat(text("main .hint")).contains("No load yet");
    }

    @Test
    void nextCanBePressedWhileASceneFades() {
        open("key", 1);
        assertThat(browser.eval("""
                document.startViewTransition().ready.then(() => {
                  const next = document.querySelector('.time .act'), box = next.getBoundingClientRect();
                  return document.elementFromPoint(box.x + 30, box.y + 20) === next;
                })
                """).asBoolean()).isTrue();
    }

    @ParameterizedTest
    @CsvSource("390, 664")
    void theRingIsInSightInALowWindow(int width, int height) {
        browser.resize(width, height);
        for (String scene : SCENES) {
            open(scene, 1);
            assertNothingOverlaps();
            assertThat(browser.eval("document.querySelector('.stage > figure .disc').getBoundingClientRect().bottom")
                            .asDouble())
                    .as(scene)
                    .isLessThan(height - 50);
        }
    }

    @ParameterizedTest
    @CsvSource("844, 390")
    @Tag("exhaustive")
    void theRingIsInSightInALowAndWideWindow(int width, int height) {
        theRingIsInSightInALowWindow(width, height);
    }

    @Test
    void anotherClusterIsChosenAndItsLostNodeIsTold() {
        open("load", 1);
        tabTo("select");
        browser.press("End");
        await(".row", "lost 100.0 % · down");
    }

    @Test
    void aTokenIsAskedForAndKeptForTheTab() throws IOException {
        page.restartAdmin(() -> {}, TOKEN);
        browser.open(page.url());
        await("dialog[open]");
        assertReadable();
        assertThat(browser.complaints()).isEmpty();
        browser.type("wrong");
        browser.press("Enter");
        await("dialog[open] .hint", "refused");
        browser.type(TOKEN);
        browser.press("Enter");
        await("[data-scene=arrival]");
        assertThat(browser.complaints()).allMatch(line -> line.toString().contains("401"));
        browser.forget();
        open("load", 1);
        assertThat(browser.eval("document.body.innerHTML + location + document.cookie + JSON.stringify(localStorage)")
                        .asString())
                .doesNotContain(TOKEN);
    }

    @Test
    void aRouterThatIsAwayIsToldUntilItIsBack() throws IOException {
        open("load", 1);
        page.restartAdmin(() -> await(".notice", "does not answer"), null);
        await(".notice:empty");
        assertThat(browser.events("Runtime.exceptionThrown")).isEmpty();
        browser.forget();
    }
}
