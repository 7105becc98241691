package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Tests the lesson page's accessibility, layout and controls. {@link LessonFiguresTest} checks its numbers. */
@Tag("long")
class LessonPageTest extends InBrowser {

    private static final List<String> SCENES = List.of(
            "arrival", "key", "loss", "points", "weight", "copies", "crash", "hot", "miss", "full", "join", "rules",
            "java");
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

    private void open(String scene, double progress) {
        browser.open(page.url() + "?t=" + progress + "#" + scene);
        await("[data-scene=" + scene + "]");
    }

    @ParameterizedTest
    @CsvSource("1024, 768, dark")
    void everySceneHasAUrlAndIsAccessible(int width, int height, String scheme) throws IOException {
        browser.resize(width, height);
        browser.emulatePreferences(scheme, false);
        Set<String> ringBounds = new HashSet<>();
        StringBuilder lesson = new StringBuilder();
        for (String scene : SCENES) {
            open(scene, 1);
            ringBounds.add(browser.eval(
                            "JSON.stringify(document.querySelector('.stage > figure .disc').getBoundingClientRect())")
                    .asString());
            lesson.append(text(".stage").toLowerCase(Locale.ROOT));
            assertReadable();
            assertThat(text(".say").split(" ", -1)).as(scene).hasSizeLessThanOrEqualTo(40);
            assertThat(texts(".heads + .rows")).as("%s: column heads", scene).hasSameSizeAs(texts(".rows"));
            for (int step = 0; step < 20; step++) {
                browser.press("Shift+ArrowLeft");
                assertNothingOverlaps();
            }
        }
        assertThat(texts(".time a")).hasSize(SCENES.size() + 1).endsWith("Your nodes");
        assertThat(browser.eval("document.querySelector('.time .act').getBoundingClientRect().right")
                        .asDouble())
                .as("the scenes leave room for the last button")
                .isLessThan(width);
        assertThat(browser.eval("[...document.querySelectorAll('.time a')].every(a => a.scrollWidth <= a.clientWidth)")
                        .asBoolean())
                .as("each name fits its tab")
                .isTrue();
        assertThat(ringBounds).as("the ring stays in its place").hasSize(1);
        assertThat(lesson)
                .contains("modulo hashing", "consistent hashing", "virtual nodes", "weight", "replicas", "hot key")
                .contains("resharding", "rendezvous", "jump");
    }

    @ParameterizedTest
    @CsvSource({"1440, 900, light", "390, 844, light"})
    @Tag("exhaustive")
    void everySceneIsReadableAtOtherWindowSizes(int width, int height, String scheme) throws IOException {
        everySceneHasAUrlAndIsAccessible(width, height, scheme);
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
    void reducedMotionSkipsAnimationWithSameResult() {
        for (String scene : SCENES) {
            browser.emulatePreferences("light", false);
            open(scene, 1);
            String animatedFinalText = finalSceneText(scene);
            browser.emulatePreferences("light", true);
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
            assertThat(finalSceneText(scene)).isEqualTo(animatedFinalText);
        }
    }

    /** Returns a scene's final text without the command latencies, which vary between runs. */
    private String finalSceneText(String scene) {
        return scene.matches("miss|full") ? text("main").replaceAll("[\\d.]+ (ms|s|→)", "") : text("main");
    }

    @Test
    void withoutARedisOfItsOwnTheLessonHasNoRealCommands() throws IOException {
        page.restartAdmin(() -> {}, null);
        browser.open(page.url() + "?t=1#miss");
        await("[data-scene=arrival]");
        // Two scenes are omitted, and the last tab is "Your nodes".
        assertThat(texts(".time a")).hasSize(SCENES.size() - 1).doesNotContain("Miss", "Memory");
    }

    @Test
    void spacePlaysAStoppedScene() {
        open("arrival", .8);
        assertThat(texts(".hand")).hasSize(2);
        browser.press(" ");
        await("[data-done=true]");
    }

    @Test
    void leftArrowOnTheFirstSceneStaysInTheLesson() {
        open("arrival", 1);
        browser.press("ArrowLeft");
        assertThat(browser.eval("location.hash").asString()).isEqualTo("#arrival");
    }

    @Test
    void pageWithATrailingSlashOpens() {
        browser.open(page.url() + "lesson/?t=0#loss");
        await("[data-scene=loss]");
        assertThat(browser.eval("location.href").asString()).endsWith("/lesson?t=0#loss");
        browser.open(page.url() + "fleet/");
        await(".fleet");
    }

    @Test
    void longKeyHasTheOwnerThatTheCommandLineNames() {
        String key = "k".repeat(5_000) + "é";
        JsonNode explanation = explain(key);

        typeKey(key);

        await("dd", explanation.get("position").asString());
        await(".core", explanation.get("owner").asString() + " keeps it");
        assertThat(text(".commands")).contains(key);
    }

    @Test
    void keyAboveTheLimitHasNoOwnerAndTheLimitIsShown() {
        typeKey("é".repeat(32_769));
        await(".hint", "This key has 65,538 bytes, and the page takes 65,536");
        assertThat(text(".core")).isEqualTo("?");
        assertThat(text(".commands")).isEmpty();

        String longestKey = "é".repeat(32_768);
        typeKey(longestKey);
        await("dd", explain(longestKey).get("position").asString());
    }

    @Test
    void typedKeySurvivesReloadAndBackAndIsUsedByLaterScenes() {
        String key = "$&<b>:7";
        String owner = explain(key).get("owner").asString();
        assertThat(owner).isNotEqualTo(explain("user:42").get("owner").asString());
        typeKey(key);

        open("key", 1);
        assertThat(browser.eval("typed.value").asString()).isEqualTo(key);
        browser.eval("location.hash = 'miss'");
        await("[data-scene=miss] .say", owner + " lacks " + key);
        assertThat(texts(".name")).startsWith("GET " + key + " → nothing");
        assertThat(text(".hint")).contains("with user:42 in place of your key");
        browser.eval("history.back()");
        await("[data-scene=key] .core", owner + " keeps it");
        assertThat(browser.eval("typed.value").asString()).isEqualTo(key);
        open("copies", 1);
        assertThat(text(".say")).contains(key);
    }

    private void typeKey(String key) {
        open("key", 1);
        browser.call("Animation.setPlaybackRate", Map.of("playbackRate", 20));
        tabTo("#typed");
        browser.type(key);
    }

    private static JsonNode explain(String key) {
        return CommandRun.of("explain", "--json", "--nodes", "A,B,C,D,E", "--placement", "lesson", "--points", "1", key)
                .json();
    }

    @Test
    void hotKeySceneExplainsItsOwnerAndItsUnevenSplit() {
        open("hot", .5);
        assertThat(text(".panel .hint"))
                .isEqualTo("With 100 points for each node, user:42 is on B. With one, it was on D.");
        open("hot", 1);
        assertThat(text(".hint")).contains("by chance", "of 20 on B");
    }

    @Test
    void onAPhoneEveryControlIsLargeEnoughAndThereIsAWayBack() throws IOException {
        browser.resize(360, 820);
        open("loss", 1);
        assertReadable();
        assertThat(browser.eval("""
                [...document.querySelectorAll('.time :is(a, button, select)')].filter(e => e.checkVisibility())
                  .filter(e => e.offsetWidth < 44 || e.offsetHeight < 24).map(e => e.outerHTML)
                """)).isEmpty();
        tabTo(".previous");
        browser.press("Enter");
        await("[data-scene=key]");
        assertThat(text("option:checked")).isEqualTo("Key");
        tabTo(".time select");
        browser.press("ArrowRight");
        await("[data-scene=loss]");
    }

    @ParameterizedTest
    @CsvSource({"1280, 800", "360, 820"})
    void noTextIsCutByItsPanelOrByTheTimeline(int width, int height) {
        browser.resize(width, height);
        for (String scene : SCENES) {
            open(scene, 1);
            assertThat(browser.eval("""
                    [...document.querySelectorAll('.panel, figcaption')].filter(e => e.scrollHeight > e.clientHeight + 1
                      || e.getBoundingClientRect().bottom > document.querySelector('.time').getBoundingClientRect().top + 1)
                      .map(e => e.textContent)
                    """)).as(scene).isEmpty();
        }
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
    void ringIsVisibleInAShortWindow(int width, int height) {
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
    void ringIsVisibleInAShortWideWindow(int width, int height) {
        ringIsVisibleInAShortWindow(width, height);
    }

    @Test
    void aTokenIsAskedForAndKeptForTheTab() throws IOException {
        page.restartAdmin(() -> {}, TOKEN);
        browser.open(page.url() + "lesson");
        await("dialog[open]");
        assertReadable();
        assertThat(browser.consoleProblems()).isEmpty();
        browser.type("wrong");
        browser.press("Enter");
        await("dialog[open] .hint", "refused");
        browser.type(TOKEN);
        browser.press("Enter");
        await("[data-scene=arrival]");
        assertThat(browser.consoleProblems()).allMatch(line -> line.toString().contains("401"));
        browser.clearPageAndEvents();
        browser.open(page.url());
        await(".fleet");
        assertThat(browser.eval("document.body.innerHTML + location + document.cookie + JSON.stringify(localStorage)")
                        .asString())
                .doesNotContain(TOKEN);
    }
}
