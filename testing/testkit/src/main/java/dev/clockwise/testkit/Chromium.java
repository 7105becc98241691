package dev.clockwise.testkit;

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

/** A headless Chromium with one tab, driven by its DevTools protocol. For one thread. */
public final class Chromium implements AutoCloseable {

    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final int PATIENCE_SECONDS = 90;
    private static final Pattern NAVIGATED =
            Pattern.compile("target navigated|context was destroyed|Cannot find .*context");
    private static final Map<String, Integer> KEYS = Map.of(
            "Tab", 9, "Enter", 13, "Escape", 27, " ", 32, "End", 35, "Home", 36, "ArrowLeft", 37, "ArrowRight", 39);

    private final Map<Integer, CompletableFuture<JsonNode>> answers = new ConcurrentHashMap<>();
    private final Queue<JsonNode> events = new ConcurrentLinkedQueue<>();
    private final Process process;
    private final WebSocket socket;
    private @Nullable String tab;
    private int calls;

    /** Starts the peer {@code chromium} with its profile in an empty folder, and a window of 1440 × 900. */
    public Chromium(Path folder) throws IOException {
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
                "--remote-debugging-port=0",
                "--user-data-dir=" + folder,
                "about:blank"));
        if ("root".equals(System.getProperty("user.name"))) {
            command.add("--no-sandbox"); // it does not start as root otherwise
        }
        Path log = folder.resolve("chromium.log");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        if (folder.toString().length() < 60) {
            builder.environment().put("TMPDIR", folder.toString()); // for its socket, whose path must be short
        }
        process = builder.start();
        try {
            Path port = folder.resolve("DevToolsActivePort");
            until("Chromium listens", () -> port.toFile().length() > 0 || !process.isAlive());
            socket = HttpClient.newHttpClient()
                    .newWebSocketBuilder()
                    .buildAsync(
                            URI.create("ws://127.0.0.1:" + String.join("", Files.readAllLines(port))), new Listener())
                    .join();
            openTab();
        } catch (IOException | RuntimeException | AssertionError e) {
            end(process);
            throw new IOException("Chromium did not start: " + Files.readString(log), e);
        }
    }

    /** Replaces the tab with an empty one that has the default settings, no cached files and no events. */
    public void reset() {
        JsonNode target = call("Target.getTargetInfo", Map.of()).at("/targetInfo/targetId");
        tab = null;
        call("Target.closeTarget", Map.of("targetId", target));
        openTab();
        call("Network.clearBrowserCache", Map.of());
        events.clear();
    }

    private void openTab() {
        JsonNode target =
                call("Target.createTarget", Map.of("url", "about:blank")).get("targetId");
        tab = call("Target.attachToTarget", Map.of("targetId", target, "flatten", true))
                .get("sessionId")
                .asString();
        Stream.of("Page", "Runtime", "Log", "Network").forEach(domain -> call(domain + ".enable", Map.of()));
        call("Emulation.setFocusEmulationEnabled", Map.of("enabled", true));
        resize(1440, 900);
    }

    /** The page was replaced before it answered. */
    private static final class Navigated extends AssertionError {
        private static final long serialVersionUID = 1L;

        Navigated(String message) {
            super(message);
        }
    }

    private final class Listener implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                JsonNode message = JSON.readTree(text.toString());
                text.setLength(0);
                CompletableFuture<JsonNode> answer =
                        answers.remove(message.path("id").asInt(0));
                if (answer == null) {
                    events.add(message);
                } else {
                    answer.complete(message);
                }
            }
            from.request(1);
            return null;
        }
    }

    /** Calls a method of the protocol, and returns its result. */
    public JsonNode call(String method, Map<String, ?> parameters) {
        CompletableFuture<JsonNode> answer = new CompletableFuture<>();
        answers.put(++calls, answer);
        ObjectNode message = JSON.valueToTree(Map.of("id", calls, "method", method, "params", parameters));
        socket.sendText((tab == null ? message : message.put("sessionId", tab)).toString(), true)
                .join();
        JsonNode reply = answer.orTimeout(PATIENCE_SECONDS, SECONDS).join();
        if (NAVIGATED.matcher(reply.at("/error/message").asString("")).find()) {
            throw new Navigated(method + " failed: " + reply);
        }
        if (reply.has("error") || reply.get("result").has("exceptionDetails")) {
            throw new AssertionError(method + " failed: " + reply);
        }
        return reply.get("result");
    }

    /** The parameters of all events of this name since {@link #forget}. */
    public List<JsonNode> events(String name) {
        return events.stream()
                .filter(event -> event.path("method").asString("").equals(name))
                .map(event -> event.get("params"))
                .toList();
    }

    /** Leaves the page and forgets all events. */
    public void forget() {
        load("about:blank");
        events.clear();
    }

    /** Loads an address afresh, also if only its fragment is new. */
    public void open(String url) {
        load("about:blank");
        load(url);
    }

    private void load(String url) {
        int loaded = events("Page.loadEventFired").size();
        call("Page.navigate", Map.of("url", url));
        until(url + " is loaded", () -> events("Page.loadEventFired").size() > loaded);
    }

    /** Sets the size of the window. */
    public void resize(int width, int height) {
        call(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Sets what the reader prefers: {@code light} or {@code dark}, and whether less motion. */
    public void prefer(String scheme, boolean calm) {
        call(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(
                                Map.of("name", "prefers-color-scheme", "value", scheme),
                                Map.of("name", "prefers-reduced-motion", "value", calm ? "reduce" : "no-preference"))));
    }

    /** The value of a script in the page. A promise is awaited. */
    public JsonNode eval(String script) {
        return call("Runtime.evaluate", Map.of("expression", script, "returnByValue", true, "awaitPromise", true))
                .get("result")
                .path("value");
    }

    /** Waits until an expression in the page is true. */
    public void await(String expression) {
        until(expression, () -> eval("!!(" + expression + ")").asBoolean());
    }

    /** Waits until something is so. */
    public void until(String what, BooleanSupplier done) {
        long end = System.nanoTime() + SECONDS.toNanos(PATIENCE_SECONDS);
        while (!holds(done)) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("waited in vain: " + what + "; the console has " + complaints());
            }
            LockSupport.parkNanos(20_000_000);
        }
    }

    private static boolean holds(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (Navigated e) {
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
                            KEYS.getOrDefault(key, 0),
                            "modifiers",
                            key.equals(name) ? 0 : 8));
        }
    }

    /** Types where the focus is. */
    public void type(String text) {
        call("Input.insertText", Map.of("text", text));
    }

    /** What the console shows: errors of scripts, of the network and of the content policy, and warnings. */
    public List<JsonNode> complaints() {
        return Stream.of("Runtime.exceptionThrown", "Runtime.consoleAPICalled", "Log.entryAdded")
                .flatMap(name -> events(name).stream())
                .filter(event -> !event.at("/entry/level").asString("").equals("verbose"))
                .toList();
    }

    @Override
    public void close() {
        socket.abort();
        end(process);
    }

    /** The parent ends first, or it would start its children again. */
    private static void end(Process process) {
        List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }
}
