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

/** Plays the opening scene in Chromium, and reads from the trace what it cost the main thread. */
public final class Opening {

    private static final int ROUNDS = 5;

    /** Waits in the page and looks seldom, so that waiting adds almost nothing to the trace. */
    private static final String RESTS =
            "new Promise(done => setInterval(() => document.querySelector('[data-done=true]') && done(), 500))";

    private Opening() {}

    /** Takes an empty folder and the page's address. Then {@code -picture}, or addresses to measure in turns with it. */
    public static void main(String[] arguments) throws IOException {
        List<String> pages = List.of(arguments).subList(1, arguments.length);
        try (Chromium browser = new Chromium(Path.of(arguments[0]))) {
            browser.prefer("light", false);
            if (pages.contains("-picture")) {
                browser.open(pages.get(0));
                browser.eval(RESTS);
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
        browser.forget();
        browser.call(
                "Tracing.start", Map.of("categories", "-*,devtools.timeline,disabled-by-default-devtools.timeline"));
        browser.open(page);
        browser.eval(RESTS);
        browser.call("Tracing.end", Map.of());
        browser.until(
                "the trace is whole",
                () -> !browser.events("Tracing.tracingComplete").isEmpty());
        return browser.events("Tracing.dataCollected").stream()
                .flatMap(part -> part.get("value").valueStream())
                .toList();
    }

    /** Times are the thread's own processor time. Motion is the last five seconds, so without loading and the rest before. */
    private static String row(String page, List<JsonNode> trace) {
        List<JsonNode> frames = named(trace, "FireAnimationFrame");
        JsonNode last = frames.get(frames.size() - 1);
        long start = last.get("ts").asLong() - 5_000_000;
        List<JsonNode> tasks = named(trace, "RunTask").stream()
                .filter(task -> task.get("pid").equals(last.get("pid"))
                        && task.get("tid").equals(last.get("tid")))
                .toList();
        long drawn = millis(frames, start).getCount();
        return String.format(
                Locale.ROOT,
                "| %s | %d | %.1f | %.1f | %.1f |",
                page,
                drawn,
                millis(tasks, start).getSum() / (double) drawn,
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
