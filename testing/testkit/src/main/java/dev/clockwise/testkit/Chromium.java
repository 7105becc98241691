package dev.clockwise.testkit;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A headless Chromium browser with one tab, controlled through the DevTools protocol. Not thread-safe. */
public final class Chromium implements AutoCloseable {

    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final int TIMEOUT_SECONDS = 90;
    private static final Pattern NAVIGATION_ERROR =
            Pattern.compile("target navigated|context was destroyed|Cannot find .*context");
    private static final Map<String, Integer> KEY_CODES = Map.of(
            "Tab", 9, "Enter", 13, "Escape", 27, " ", 32, "End", 35, "Home", 36, "ArrowLeft", 37, "ArrowRight", 39);

    private final Map<Integer, CompletableFuture<JsonNode>> pendingReplies = new ConcurrentHashMap<>();
    private final Queue<JsonNode> events = new ConcurrentLinkedQueue<>();
    private final Process process;
    private final WebSocket socket;
    private @Nullable String sessionId;
    private int lastRequestId;

    /** Starts {@code chromium} with a 1440 × 900 window and its profile in the given empty directory. */
    public Chromium(Path directory) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Peer.named("chromium").require().toString(),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--disable-dev-shm-usage",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                // Otherwise, most navigations start a renderer process, and another one to keep in reserve.
                "--disable-site-isolation-trials",
                "--disable-features=BackForwardCache,ProactivelySwapBrowsingInstance,RenderDocument,SpareRendererForSitePerProcess",
                "--remote-debugging-port=0",
                "--user-data-dir=" + directory,
                "about:blank"));
        if ("root".equals(System.getProperty("user.name"))) {
            command.add("--no-sandbox"); // required to run as root
        }
        Path log = directory.resolve("chromium.log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        if (directory.toString().length() < 60) {
            builder.environment()
                    .put(
                            "TMPDIR",
                            directory.toString()); // Chromium puts a Unix socket there, so the path must be short
        }
        process = builder.start();
        try {
            Path portFile = directory.resolve("DevToolsActivePort");
            waitUntil("Chromium is listening", () -> portFile.toFile().length() > 0 || !process.isAlive());
            socket = HttpClient.newHttpClient()
                    .newWebSocketBuilder()
                    .buildAsync(
                            URI.create("ws://127.0.0.1:" + String.join("", Files.readAllLines(portFile))),
                            new Listener())
                    .join();
            openTab();
        } catch (IOException | RuntimeException | AssertionError e) {
            killTree(process);
            throw new IOException("Chromium did not start: " + Files.readString(log), e);
        }
    }

    /** Replaces the tab with an empty one that has the default settings, no cached files and no events. */
    public void reset() {
        JsonNode target = call("Target.getTargetInfo", Map.of()).at("/targetInfo/targetId");
        sessionId = null;
        call("Target.closeTarget", Map.of("targetId", target));
        openTab();
        call("Network.clearBrowserCache", Map.of());
        events.clear();
    }

    private void openTab() {
        JsonNode target =
                call("Target.createTarget", Map.of("url", "about:blank")).get("targetId");
        sessionId = call("Target.attachToTarget", Map.of("targetId", target, "flatten", true))
                .get("sessionId")
                .asString();
        Stream.of("Page", "Runtime", "Log", "Network").forEach(domain -> call(domain + ".enable", Map.of()));
        call("Emulation.setFocusEmulationEnabled", Map.of("enabled", true));
        resize(1440, 900);
    }

    /** Thrown if the page navigates away before a request completes. */
    private static final class NavigatedAwayError extends AssertionError {
        private static final long serialVersionUID = 1L;

        NavigatedAwayError(String message) {
            super(message);
        }
    }

    private final class Listener implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket webSocket, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                JsonNode message = JSON.readTree(text.toString());
                text.setLength(0);
                CompletableFuture<JsonNode> future =
                        pendingReplies.remove(message.path("id").asInt(0));
                if (future == null) {
                    events.add(message);
                } else {
                    future.complete(message);
                }
            }
            webSocket.request(1);
            return null;
        }
    }

    /** Calls a DevTools method and returns its result. */
    public JsonNode call(String method, Map<String, ?> parameters) {
        CompletableFuture<JsonNode> future = new CompletableFuture<>();
        pendingReplies.put(++lastRequestId, future);
        ObjectNode message = JSON.valueToTree(Map.of("id", lastRequestId, "method", method, "params", parameters));
        socket.sendText((sessionId == null ? message : message.put("sessionId", sessionId)).toString(), true)
                .join();
        JsonNode reply = future.orTimeout(TIMEOUT_SECONDS, SECONDS).join();
        if (NAVIGATION_ERROR.matcher(reply.at("/error/message").asString("")).find()) {
            throw new NavigatedAwayError(method + " failed: " + reply);
        }
        if (reply.has("error") || reply.get("result").has("exceptionDetails")) {
            throw new AssertionError(method + " failed: " + reply);
        }
        return reply.get("result");
    }

    /** Returns the parameters of all events with the given name since the last {@link #clearPageAndEvents}. */
    public List<JsonNode> events(String name) {
        return events.stream()
                .filter(event -> event.path("method").asString("").equals(name))
                .map(event -> event.get("params"))
                .toList();
    }

    /** Navigates to a blank page and discards all recorded events. */
    public void clearPageAndEvents() {
        load("about:blank");
        events.clear();
    }

    /** Loads a URL from scratch, even if only its fragment differs from the current one. */
    public void open(String url) {
        load("about:blank");
        load(url);
    }

    private void load(String url) {
        int previousLoadCount = events("Page.loadEventFired").size();
        call("Page.navigate", Map.of("url", url));
        waitUntil(url + " is loaded", () -> events("Page.loadEventFired").size() > previousLoadCount);
    }

    /** Sets the size of the window. */
    public void resize(int width, int height) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Emulates the user's color scheme ({@code light} or {@code dark}) and reduced motion preference. */
    public void emulatePreferences(String scheme, boolean reducedMotion) {
        call(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(
                                Map.of("name", "prefers-color-scheme", "value", scheme),
                                Map.of(
                                        "name",
                                        "prefers-reduced-motion",
                                        "value",
                                        reducedMotion ? "reduce" : "no-preference"))));
    }

    /** Evaluates a script in the page and returns its value, awaiting it if it is a promise. */
    public JsonNode eval(String script) {
        return call("Runtime.evaluate", Map.of("expression", script, "returnByValue", true, "awaitPromise", true))
                .get("result")
                .path("value");
    }

    /** Waits until an expression in the page is true. */
    public void await(String expression) {
        waitUntil(expression, () -> eval("!!(" + expression + ")").asBoolean());
    }

    /** Waits until a condition is true, or fails after the timeout. */
    public void waitUntil(String description, BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + SECONDS.toNanos(TIMEOUT_SECONDS);
        for (int polls = 0; !isSatisfied(condition); polls++) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new AssertionError(
                        "timed out waiting until " + description + "; console messages: " + consoleProblems());
            }
            LockSupport.parkNanos(MILLISECONDS.toNanos(Waits.pollMillis(polls)));
        }
    }

    private static boolean isSatisfied(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (NavigatedAwayError e) {
            return false;
        }
    }

    /** Presses a key such as {@code Tab} or {@code Shift+ArrowRight}. */
    public void press(String name) {
        String key = name.replace("Shift+", "");
        String text = Map.of("Enter", "\r", " ", " ").getOrDefault(key, "");
        for (String type : List.of("keyDown", "keyUp")) {
            call(
                    "Input.dispatchKeyEvent",
                    Map.of(
                            "type",
                            type,
                            "key",
                            key,
                            "text",
                            text,
                            "windowsVirtualKeyCode",
                            KEY_CODES.getOrDefault(key, 0),
                            "modifiers",
                            key.equals(name) ? 0 : 8));
        }
    }

    /** Types text into the focused element. */
    public void type(String text) {
        call("Input.insertText", Map.of("text", text));
    }

    /** Returns the console's warnings and its script, network and content security policy errors. */
    public List<JsonNode> consoleProblems() {
        return Stream.of("Runtime.exceptionThrown", "Runtime.consoleAPICalled", "Log.entryAdded")
                .flatMap(name -> events(name).stream())
                .filter(event -> !event.at("/entry/level").asString("").equals("verbose"))
                .toList();
    }

    @Override
    public void close() {
        socket.abort();
        killTree(process);
    }

    /**
     * Kills a process and its descendants. The parent is killed first, because it would otherwise restart its children.
     */
    private static void killTree(Process process) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }
}
