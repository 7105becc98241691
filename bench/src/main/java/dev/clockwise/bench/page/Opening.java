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

    /**
     * A script that waits for the animation to finish. It polls infrequently from within the page, so it barely affects
     * the trace.
     */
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
                saveScreenshot(browser, "page.png");
                browser.open(pages.get(0) + "fleet");
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(50));
                browser.await("document.querySelector('progress')?.position > 0.3");
                saveScreenshot(browser, "fleet.png");
                return;
            }
            System.out.println("| page | frames | CPU per frame (ms) | longest task during animation (ms) | longest"
                    + " task overall (ms) |\n|---|--:|--:|--:|--:|");
            for (int round = 0; round < ROUNDS; round++) {
                pages.forEach(page -> System.out.println(formatRow(page, recordTrace(browser, page))));
            }
        }
    }

    private static void saveScreenshot(Chromium browser, String name) throws IOException {
        String png =
                browser.call("Page.captureScreenshot", Map.of()).get("data").asString();
        Files.write(Path.of("docs", name), Base64.getDecoder().decode(png));
    }

    private static List<JsonNode> recordTrace(Chromium browser, String page) {
        browser.clearPageAndEvents();
        browser.call(
                "Tracing.start", Map.of("categories", "-*,devtools.timeline,disabled-by-default-devtools.timeline"));
        browser.open(page);
        browser.eval(AWAIT_ANIMATION_END);
        browser.call("Tracing.end", Map.of());
        browser.waitUntil(
                "the trace is complete",
                () -> !browser.events("Tracing.tracingComplete").isEmpty());
        return browser.events("Tracing.dataCollected").stream()
                .flatMap(part -> part.get("value").valueStream())
                .toList();
    }

    /**
     * Formats a result row using thread CPU time. All columns but the last cover only the final five seconds of the
     * animation, which excludes page load.
     */
    private static String formatRow(String page, List<JsonNode> trace) {
        List<JsonNode> frames = eventsNamed(trace, "FireAnimationFrame");
        JsonNode lastFrame = frames.get(frames.size() - 1);
        long startMicros = lastFrame.get("ts").asLong() - 5_000_000;
        List<JsonNode> tasks = eventsNamed(trace, "RunTask").stream()
                .filter(task -> task.get("pid").equals(lastFrame.get("pid"))
                        && task.get("tid").equals(lastFrame.get("tid")))
                .toList();
        long frameCount = cpuMillisSince(frames, startMicros).getCount();
        return String.format(
                Locale.ROOT,
                "| %s | %d | %.1f | %.1f | %.1f |",
                page,
                frameCount,
                cpuMillisSince(tasks, startMicros).getSum() / (double) frameCount,
                cpuMillisSince(tasks, startMicros).getMax(),
                cpuMillisSince(tasks, 0).getMax());
    }

    private static DoubleSummaryStatistics cpuMillisSince(List<JsonNode> events, long startMicros) {
        return events.stream()
                .filter(event -> event.get("ts").asLong() >= startMicros)
                .mapToDouble(event -> event.path("tdur").asDouble(0) / 1000)
                .summaryStatistics();
    }

    private static List<JsonNode> eventsNamed(List<JsonNode> trace, String name) {
        return trace.stream()
                .filter(event -> event.get("name").asString().equals(name))
                .toList();
    }
}
