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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests of a page in Chromium. After each of them the console is empty, and no other host was asked. */
@Tag("long")
abstract class InBrowser {

    static final List<String> HOSTILE =
            List.of("</script><img src onerror>", "<!--<script>{{style}}$1", "'\"&amp;\u202e\u001b[2J", "__proto__");
    static final List<String> HOSTILE_SHOWN =
            List.of(HOSTILE.get(0), HOSTILE.get(1), "'\"&amp;\\u202e\\x1b[2J", HOSTILE.get(3));

    private static final String LESSON_PARTS = ".say p, .panel > *, .disc, figcaption, .commands";

    @TempDir
    Path folder = Path.of("");

    /** Shared by the tests of a class. Each test gets a new tab. */
    @SuppressWarnings("NullAway.Init")
    static Chromium browser;

    /** What the address of every request must begin with. */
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
    void nothingWentWrong() {
        try {
            assertThat(browser.consoleProblems()).isEmpty();
            assertThat(browser.events("Network.requestWillBeSent"))
                    .extracting(event -> event.at("/request/url").asString())
                    .allMatch(url -> url.startsWith("data:") || url.startsWith(home()));
        } finally {
            browser.reset();
        }
    }

    /** The text of each element that a selector finds. */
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

    void await(String selector, String part) {
        try {
            browser.waitUntil(selector + " has " + part, () -> text(selector).contains(part));
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "; it has " + text(selector), e);
        }
    }

    /** Presses Tab until the focus is there. */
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

    /** How many closed shapes the paths of a selector have. */
    int shapes(String selector) {
        return browser.eval("[...document.querySelectorAll('" + selector
                        + "')].map(e => e.getAttribute('d')).join().split('Z').length - 1")
                .asInt();
    }

    /** Axe finds nothing, the page is no wider than the window, and the words stay clear of what follows them. */
    void assertReadable() throws IOException {
        assertReadable(LESSON_PARTS);
    }

    /** The same, where no two of these parts may overlap. */
    void assertReadable(String parts) throws IOException {
        try (InputStream axe = Objects.requireNonNull(InBrowser.class.getResourceAsStream("/axe.min.js"))) {
            browser.eval(new String(axe.readAllBytes(), StandardCharsets.UTF_8) + ";0");
        }
        String where = browser.eval("location.href + ' at ' + innerWidth").asString();
        assertThat(
                        browser.eval(
                                "axe.run({ preload: false }).then(all => all.violations.map(v => v.id + ': ' + v.nodes[0].html + v.nodes[0].failureSummary))"))
                .as(where)
                .isEmpty();
        assertNothingOverlaps(parts);
    }

    void assertNothingOverlaps() {
        assertNothingOverlaps(LESSON_PARTS);
    }

    private void assertNothingOverlaps(String parts) {
        String where = browser.eval("location.href + ' at ' + innerWidth").asString();
        assertThat(browser.eval("document.documentElement.scrollWidth <= innerWidth")
                        .asBoolean())
                .as(where)
                .isTrue();
        assertThat(browser.eval("""
                [...document.querySelectorAll('PARTS')].flatMap((a, i, all) =>
                  all.slice(i + 1).filter(b => {
                    const p = a.getBoundingClientRect(), q = b.getBoundingClientRect();
                    return p.left < q.right - 1 && q.left < p.right - 1 && p.top < q.bottom - 1 && q.top < p.bottom - 1;
                  }).map(b => `${a.tagName}.${a.className} overlaps ${b.tagName}.${b.className}`))
                """.replace("PARTS", parts))).as(where).isEmpty();
    }
}
