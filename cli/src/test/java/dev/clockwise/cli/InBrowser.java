package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.Chromium;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Base class for tests that open a page in Chromium. A test fails if the page logs a problem to the browser console or
 * requests a URL outside {@link #home}.
 */
abstract class InBrowser {

    /** Node IDs and keys that would break the page or inject code if they were not escaped. */
    static final List<String> HOSTILE =
            List.of("</script><img src onerror>", "<!--<script>{{style}}$1", "'\"&amp;\u202e\u001b[2J", "__proto__");
    /** The text that the page should display for each entry of {@link #HOSTILE}. */
    static final List<String> HOSTILE_SHOWN =
            List.of(HOSTILE.get(0), HOSTILE.get(1), "'\"&amp;\\u202e\\x1b[2J", HOSTILE.get(3));

    private static final String LESSON_LAYOUT_SELECTOR = ".say p, .panel > *, .disc, figcaption, .commands";

    @TempDir
    Path folder = Path.of("");

    /** Shared by the tests of a class. Each test gets a new tab. */
    @SuppressWarnings("NullAway.Init")
    static Chromium browser;

    /** Returns the URL prefix of the page under test. */
    abstract String home();

    @BeforeAll
    static void startBrowser(@TempDir Path profile) throws IOException {
        browser = new Chromium(profile);
    }

    @AfterAll
    static void closeBrowser() {
        if (browser != null) { // It is null if the tests were skipped.
            browser.close();
        }
    }

    @AfterEach
    void assertNoConsoleProblemsOrExternalRequests() {
        try {
            assertThat(browser.consoleProblems()).isEmpty();
            assertThat(browser.events("Network.requestWillBeSent"))
                    .extracting(event -> event.at("/request/url").asString())
                    .allMatch(url -> url.startsWith("data:") || url.startsWith(home()));
        } finally {
            browser.reset();
        }
    }

    /** Returns the text of each element that matches the selector, with whitespace normalized. */
    List<String> texts(String selector) {
        return browser.eval("[...document.querySelectorAll('" + selector
                        + "')].map(e => e.textContent.replace(/\\s+/g, ' ').trim())")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    String text(String selector) {
        return String.join(" | ", texts(selector));
    }

    void await(String selector) {
        browser.await("document.querySelector('" + selector + "')");
    }

    void await(String selector, String expectedText) {
        try {
            browser.waitUntil(
                    selector + " has " + expectedText, () -> text(selector).contains(expectedText));
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "; it has " + text(selector), e);
        }
    }

    /** Presses Tab until an element that matches the selector has the focus. */
    void tabTo(String selector) {
        for (int i = 0; i < 40; i++) {
            browser.press("Tab");
            if (browser.eval("document.activeElement.matches('" + selector + "')")
                    .asBoolean()) {
                return;
            }
        }
        throw new AssertionError("the keyboard does not reach " + selector);
    }

    /** Counts the closed subpaths in the SVG paths that match the selector. */
    int shapes(String selector) {
        return browser.eval("[...document.querySelectorAll('" + selector
                        + "')].map(e => e.getAttribute('d')).join().split('Z').length - 1")
                .asInt();
    }

    /** Applies {@link #assertReadable(String)} to the elements of the lesson page. */
    void assertReadable() throws IOException {
        assertReadable(LESSON_LAYOUT_SELECTOR);
    }

    /**
     * Asserts that axe-core finds no accessibility violations, the page does not scroll horizontally, and no two
     * elements that match the selector overlap.
     */
    void assertReadable(String layoutSelector) throws IOException {
        try (InputStream axe = Objects.requireNonNull(InBrowser.class.getResourceAsStream("/axe.min.js"))) {
            browser.eval(new String(axe.readAllBytes(), StandardCharsets.UTF_8) + ";0");
        }
        String pageAndWidth =
                browser.eval("location.href + ' at ' + innerWidth").asString();
        assertThat(
                        browser.eval(
                                "axe.run({ preload: false }).then(all => all.violations.map(v => v.id + ': ' + v.nodes[0].html + v.nodes[0].failureSummary))"))
                .as(pageAndWidth)
                .isEmpty();
        assertNothingOverlaps(layoutSelector);
    }

    void assertNothingOverlaps() {
        assertNothingOverlaps(LESSON_LAYOUT_SELECTOR);
    }

    private void assertNothingOverlaps(String layoutSelector) {
        String pageAndWidth =
                browser.eval("location.href + ' at ' + innerWidth").asString();
        assertThat(browser.eval("document.documentElement.scrollWidth <= innerWidth")
                        .asBoolean())
                .as(pageAndWidth)
                .isTrue();
        assertThat(browser.eval("""
                [...document.querySelectorAll('PARTS')].flatMap((a, i, all) =>
                  all.slice(i + 1).filter(b => {
                    const p = a.getBoundingClientRect(), q = b.getBoundingClientRect();
                    return p.left < q.right - 1 && q.left < p.right - 1 && p.top < q.bottom - 1 && q.top < p.bottom - 1;
                  }).map(b => `${a.tagName}.${a.className} overlaps ${b.tagName}.${b.className}`))
                """.replace("PARTS", layoutSelector)))
                .as(pageAndWidth)
                .isEmpty();
    }
}
