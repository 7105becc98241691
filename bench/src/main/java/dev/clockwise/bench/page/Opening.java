package dev.clockwise.bench.page;

import dev.clockwise.testkit.Chromium;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.JsonNode;

/** Plays the web UI's opening animation in Chromium and reports its main-thread CPU time from a trace. */
public final class Opening {

    private static final int ROUNDS = 5;

    /** Polls infrequently from within the page, so that waiting barely affects the trace. */
    private static final String AWAIT_ANIMATION_END =
            "new Promise(done => setInterval(() => document.querySelector('[data-done=true]') && done(), 500))";

    private Opening() {}

    /**
     * Runs the benchmark. The arguments are an empty directory, the page URL, and then either {@code -picture} to take
     * screenshots or more URLs to compare.
     */
    public static void main(String[] arguments) throws IOException {
        List<String> pages = List.of(arguments).subList(1, arguments.length);
        try (Chromium browser = new Chromium(Path.of(arguments[0]))) {
            browser.emulatePreferences("light", false);
            if (pages.contains("-picture")) {
                browser.open(pages.get(0));
                browser.eval(AWAIT_ANIMATION_END);
                save(browser, "page.png");
                browser.open(pages.get(0) + "fleet");
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(50));
                browser.await("document.querySelector('progress')?.position > 0.3");
                save(browser, "fleet.png");
                return;
            }
            System.out.println(
                    "| page | frames | a frame, ms | longest task in motion, ms | longest task of all, ms |\n|---|--:|--:|--:|--:|");
            for (int round = 0; round < ROUNDS; round++) {
                pages.forEach(page -> System.out.println(row(page, trace(browser, page))));
            }
        }
    }

    private static void save(Chromium browser, String name) throws IOException {
        String png =
                browser.call("Page.captureScreenshot", Map.of()).get("data").asString();
        Files.write(Path.of("docs", name), Base64.getDecoder().decode(png));
    }

    private static List<JsonNode> trace(Chromium browser, String page) {
        browser.clearPageAndEvents();
        browser.call(
                "Tracing.start", Map.of("categories", "-*,devtools.timeline,disabled-by-default-devtools.timeline"));
        browser.open(page);
        browser.eval(AWAIT_ANIMATION_END);
        browser.call("Tracing.end", Map.of());
        browser.until(
                "the trace is complete",
                () -> !browser.events("Tracing.tracingComplete").isEmpty());
        return browser.events("Tracing.dataCollected").stream()
                .flatMap(part -> part.get("value").valueStream())
                .toList();
    }

    /**
     * Formats a result row using thread CPU time. The "in motion" values cover the last five seconds, which excludes
     * page load.
     */
    private static String row(String page, List<JsonNode> trace) {
        List<JsonNode> frames = named(trace, "FireAnimationFrame");
        JsonNode last = frames.get(frames.size() - 1);
        long start = last.get("ts").asLong() - 5_000_000;
        List<JsonNode> tasks = named(trace, "RunTask").stream()
                .filter(task -> task.get("pid").equals(last.get("pid"))
                        && task.get("tid").equals(last.get("tid")))
                .toList();
        long frameCount = millis(frames, start).getCount();
        return String.format(
                Locale.ROOT,
                "| %s | %d | %.1f | %.1f | %.1f |",
                page,
                frameCount,
                millis(tasks, start).getSum() / (double) frameCount,
                millis(tasks, start).getMax(),
                millis(tasks, 0).getMax());
    }

    private static DoubleSummaryStatistics millis(List<JsonNode> events, long since) {
        return events.stream()
                .filter(event -> event.get("ts").asLong() >= since)
                .mapToDouble(event -> event.path("tdur").asDouble(0) / 1000)
                .summaryStatistics();
    }

    private static List<JsonNode> named(List<JsonNode> trace, String name) {
        return trace.stream()
                .filter(event -> event.get("name").asString().equals(name))
                .toList();
    }
}
