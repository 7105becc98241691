package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RunningPeer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * The fleet view in each state, on real servers. With {@code -Dclockwise.screenshots=FOLDER} each state is also checked and saved at
 * 1,280 and 390 pixels, light and dark.
 */
@ExtendWith(StateFolder.class)
@Tag("long")
class FleetPageTest extends InBrowser {

    private static final String SCREENSHOTS = System.getProperty("clockwise.screenshots", "");

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private String url = "";

    @Override
    String home() {
        return url;
    }

    /** Leaves the page before stopping the router, because the page would otherwise report failed requests. */
    @AfterEach
    void stop() throws Exception {
        browser.open("about:blank");
    }

    private ServedPage servePage() throws Exception {
        ServedPage page = fleet.add(new ServedPage(fleet.folder()));
        url = page.url();
        return page;
    }

    /** Serves one cluster with these fields, and returns its port. */
    private int serve(String fields) throws IOException {
        ServedRouter router = ServedRouter.startDocument(
                fleet, "clockwise: 1\nthreads: 1\nclusters: [{ name: shop, listen: 127.0.0.1:0, " + fields + " }]");
        url = router.admin().pageUrl();
        return router.port();
    }

    private void open(String path) {
        browser.open(url + path);
        await(".fleet");
    }

    private static void fill(int port, int keys) throws IOException {
        try (TestClient client = new TestClient(port)) {
            for (int i = 0; i < keys; i += 100) {
                assertThat(client.call(IntStream.range(i, i + 100)
                                .mapToObj(key -> " user:" + key + " v")
                                .collect(Collectors.joining("", "MSET", ""))))
                        .isEqualTo("+OK\r\n");
            }
        }
    }

    /** Reads 1,000 keys in a background loop. Unless {@code hotKey} is empty, it gets half of the reads. */
    private void startTraffic(int port, String hotKey) {
        startTraffic(port, i -> i % 2 == 0 && !hotKey.isEmpty() ? hotKey : "user:" + i % 1000);
    }

    private void startTraffic(int port, IntFunction<String> keys) {
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> trafficTask = CompletableFuture.runAsync(
                () -> {
                    try (TestClient client = new TestClient(port)) {
                        for (int i = 0; !done.get(); i += 20) {
                            for (int j = i; j < i + 20; j++) {
                                client.send("GET", keys.apply(j));
                            }
                            for (int j = 0; j < 20; j++) {
                                client.read();
                            }
                            Thread.sleep(10);
                        }
                    } catch (IOException | InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                },
                task -> new Thread(task).start());
        fleet.add(() -> {
            done.set(true);
            trafficTask.join();
        });
    }

    private void checkLayoutAndCapture(String state) throws IOException {
        assertLayout();
        assertThat(browser.eval("document.documentElement.scrollHeight <= innerHeight")
                        .asBoolean())
                .as("one screen")
                .isTrue();
        if (!SCREENSHOTS.isEmpty()) {
            checkWidthsAndThemes(state);
        }
    }

    private void checkWidthsAndThemes(String state) throws IOException {
        for (int width : List.of(390, 1280)) {
            for (String theme : List.of("dark", "light")) {
                browser.resize(width, 900);
                browser.emulatePreferences(theme, false);
                saveScreenshot(state + "-" + width + "-" + theme);
                assertLayout();
                assertThat(browser.eval("[...document.querySelectorAll('h1, .nodes .scroll, .address')]"
                                + ".filter(e => e.scrollWidth > e.clientWidth).map(e => e.className || e.textContent)"))
                        .as("elements that are cut off at %d px", width)
                        .isEmpty();
            }
        }
        browser.resize(1440, 900);
    }

    private static void saveScreenshot(String name) throws IOException {
        if (!SCREENSHOTS.isEmpty()) {
            JsonNode picture = browser.call("Page.captureScreenshot", Map.of("captureBeyondViewport", true));
            Files.write(
                    Path.of(SCREENSHOTS, name + ".png"),
                    Base64.getDecoder().decode(picture.get("data").asString()));
        }
    }

    private void assertLayout() throws IOException {
        assertReadable(".state > *, .wheel, .fleet section");
        assertThat(browser.eval(
                                "[...document.querySelectorAll('.why, h1')].every(e => e.scrollHeight <= e.clientHeight + 8)")
                        .asBoolean())
                .as("the headline is whole: " + text(".state"))
                .isTrue();
    }

    private String elementBounds() {
        return browser.eval(
                        "JSON.stringify([...document.querySelectorAll('.disc, section')].map(e => e.getBoundingClientRect()))")
                .asString();
    }

    private int countedKeys() {
        return texts("td:nth-child(7)").stream()
                .mapToInt(keys -> keys.matches("[\\d,]+") ? Integer.parseInt(keys.replace(",", "")) : 0)
                .sum();
    }

    /** Checks and saves each width and theme, only if screenshots are wanted. */
    private void capture(String state) throws IOException {
        if (!SCREENSHOTS.isEmpty()) {
            checkWidthsAndThemes(state);
        }
    }

    private CommandRun status(int exitCode, String options) {
        return CommandRun.expecting(exitCode, "status --admin " + url + options);
    }

    private JsonNode statusOfFleet(int exitCode) {
        return status(exitCode, " --json").json().at("/routers/0/status/clusters/0");
    }

    private static String percent(JsonNode share) {
        return String.format(Locale.ROOT, "%.1f %%", 100 * share.asDouble());
    }

    private static CommandRun run(String... words) {
        CommandRun run = CommandRun.of(words);
        assertThat(run.code()).as(run.text() + run.err()).isZero();
        return run;
    }

    @Test
    void rejectedCommandsAreListedWithTheirKeysAsText() throws Exception {
        fleet.writeTopology(Revision.of(TestFleet.ring(fleet.startNodes(2))));
        TestClient client = fleet.add(new TestClient(serve("topology: topology.yaml, hotKeys: { names: shown }")));
        client.call("RENAME <i>old</i> new");
        client.call("SELECT 1");
        client.call("CLUSTER SLOTS");
        open("fleet");
        await(".state h1", "The router has rejected commands.");
        assertThat(texts(".rejections b")).containsExactly("rename", "select");
        assertThat(text(".rejections")).contains("<i>old</i>", "Remedy: raise the topology's 'databases'");
        assertLayout();
        saveScreenshot("rejections");
    }

    @Test
    void rejectedPrefixesGetOneCommand() throws Exception {
        fleet.writeTopology(Revision.of(
                TestFleet.ring(fleet.startNodes(2)).withSharding(Sharding.of(List.of("<i>:", "cart:", "safe:"), "a"))));
        TestClient client = fleet.add(new TestClient(serve("topology: topology.yaml")));
        client.call("RENAME <i>:1 <i>:2");
        client.call("SINTER cart:1 cart:2");
        open("fleet");
        await(".rejections code", "--unshard '<i>:' --unshard cart:");
        assertLayout();
        saveScreenshot("unshard");
    }

    @Test
    void aFleetWithOneNodeShowsItsRehearsal() throws Exception {
        Sharding sharding = Sharding.of(List.of(), "a")
                .withPrefixes(List.of(ShardPrefix.of("<i>:"), ShardPrefix.of("cart:"), ShardPrefix.parseHex("aced")));
        fleet.writeTopology(Revision.of(TestFleet.ring(fleet.startNodes(1)).withSharding(sharding)));
        TestClient client = fleet.add(new TestClient(serve("topology: topology.yaml")));
        open("fleet");
        await(".rehearsal", "No command would fail");

        client.call("RENAME <i>:1 <i>:2");
        client.call("SINTER cart:1 cart:2");

        await(".rehearsal code", "--unshard '<i>:' --unshard cart:");
        assertThat(texts(".rehearsal .key")).containsExactly("<i>:…", "cart:…");
        assertThat(text(".state h1")).isEqualTo("All is well.");
        assertThat(text(".sharding")).contains("{ hex: aced }");
        assertLayout();
        saveScreenshot("rehearsal");
    }

    @Test
    void thePlacementIsNamedWithItsHashTag() throws Exception {
        fleet.writeTopology(Revision.of(Topology.of(RingRule.NATIVE.withTag(HashTag.BRACES), fleet.startNodes(1))));
        serve("topology: topology.yaml");
        open("fleet");
        assertThat(text(".placement")).isEqualTo("This fleet’s placement: custom-ring, hash tag {}");
    }

    @Test
    void aHealthyFleetIsExploredByKeyboardUntilANodeDies() throws Exception {
        ServedPage page = servePage();
        String file = page.topology().toString();
        fill(page.port(), 1000);
        startTraffic(page.port(), "");
        open("fleet");
        await(".state h1", "All is well.");
        assertThat(text(".placement")).isEqualTo("This fleet’s placement: slots");
        await(".load b", "×");
        await(".routers", "(this one) version 1");
        browser.waitUntil("all keys are counted", () -> countedKeys() == 1000);
        JsonNode balance = run("balance", "-t", file, "--json").json().get("nodes");
        assertThat(texts("td:nth-child(2)"))
                .isEqualTo(balance.valueStream()
                        .map(node -> percent(node.get("share")))
                        .toList());
        String initialBounds = elementBounds();
        checkLayoutAndCapture("healthy");

        tabTo("input[name=node]");
        browser.type("node-5");
        browser.press("Enter");
        JsonNode plan = run("plan", "-t", file, "--add", "node-5", "--json").json();
        await(".change", percent(plan.at("/moved/share")) + " of keys would move");
        assertThat(texts(".flows li")).hasSize(plan.get("flows").size());
        assertThat(text(".change code")).isEqualTo("clockwise move -t " + file + " --add node-5");
        tabTo(".lookup input");
        browser.type("user:42");
        String owner = run("owner", "-t", file, "--json", "user:42")
                .json()
                .get("owner")
                .asString();
        await(".lookup [role=status]", owner);
        checkLayoutAndCapture("plan");
        tabTo("[aria-label=\"Discard the plan\"]");
        browser.press("Enter");

        int ownerIndex = ServedPage.NODES.indexOf(owner);
        page.server(ownerIndex).close();
        await(
                ".state h1",
                owner + " is down. " + percent(balance.get(ownerIndex).get("share")) + " of keys fail.");
        await(".lookup", "Nobody serves it now.");
        await(".why", "Connection refused");
        assertThat(text(".state.failing"))
                .contains("Since ", "Start the server if it has stopped")
                .doesNotContain("--apply");
        assertThat(texts("tbody th").get(0)).contains(owner, "down");
        assertThat(elementBounds()).as("nothing has jumped").isEqualTo(initialBounds);
        checkLayoutAndCapture("down");
    }

    @Test
    void deadUnshardedNodeIsShownWithItsAddressAndTheCommandThatRemovesIt() throws Exception {
        String id = "<i>sessions</i>-eu-west-1";
        fleet.writeTopology(Revision.of(TestFleet.ring(List.of(
                        fleet.startNode(id),
                        fleet.startNode("shop-2", "--maxmemory", "64mb"),
                        fleet.startNode("shop-3")))
                .withDatabases(2)
                .withSharding(Sharding.of(List.of("<img>:", "user:"), id))));
        String address = "127.0.0.1:" + fleet.server(id).port();
        int port = serve("topology: topology.yaml, hotKeys: { detect: false }");
        fill(port, 1000);
        startTraffic(port, "queue");
        open("fleet");
        await(".load b", "×");
        checkWidthsAndThemes("sharded");
        await("tbody", "of 64 MiB");
        assertThat(texts(".sharding code")).containsExactly("<img>:", "user:");
        assertThat(text(".databases")).startsWith("2 databases.");
        assertThat(texts("tbody tr"))
                .filteredOn(row -> row.contains(id))
                .singleElement()
                .asString()
                .contains("+ unsharded")
                .doesNotContain("×");

        fleet.kill(id);
        await(".state h1", "and all unsharded keys fail.");
        await("tr.down", address);
        assertThat(text(".why")).contains(address);
        tabTo("select[name=change]");
        browser.press("ArrowRight");
        tabTo(".change button");
        browser.press("Enter");
        await(".change .note", "abandons");
        assertThat(text(".change code"))
                .isEqualTo("clockwise plan -t " + fleet.topologyFile() + " --remove '" + id
                        + "' --unsharded-node shop-2 --apply --force");
        assertThat(text(".fleet")).doesNotContain("would move");
        assertThat(texts("body img, bdi i, .note i")).isEmpty();
        checkWidthsAndThemes("dead");

        fleet.restart(id);
        browser.await("!document.querySelector('.change').textContent.includes('--apply')");
        await(".state.warning h1", id + " has lost its data.");
        assertThat(text(".why"))
                .contains(address, "empty after a restart", "60 minutes", "docs/runbooks/server-returns-empty.md");
        checkWidthsAndThemes("lost");
    }

    @Test
    void aMoveIsShownWithItsProgressAndCausesNoAlarm() throws Exception {
        ServedPage page = servePage();
        LocalRedis joiner = fleet.add(LocalRedis.start());
        fill(page.port(), 15_000);
        startTraffic(page.port(), "");
        open("fleet");
        browser.eval("""
                window.alarms = new Set();
                new MutationObserver(() => document.querySelector('.state:is(.failing, .warning), .remedy .command, tr.down')
                  && alarms.add(document.querySelector('.state').textContent))
                  .observe(document.body, { subtree: true, childList: true, attributes: true });
                0
                """);
        String move = "move -t " + page.topology() + " --patience 10 --yes";
        String change = " --add node-5 --address node-5=127.0.0.1:" + joiner.port();
        // This copy would take minutes, so the page is sure to see it.
        CompletableFuture<CommandRun> throttledMove = CompletableFuture.supplyAsync(
                () -> CommandRun.expecting(1, move + change + " --throttle 20keys/s"),
                task -> new Thread(task).start());

        browser.await("document.querySelector('progress')?.position > 0");
        await(".amount", " of about ");
        assertThat(text(".state h1")).matches("(19|20)\\.\\d % of keys are moving\\.");
        assertThat(text("[aria-current=step]")).isEqualTo("Copy");
        assertThat(texts(".flows li")).hasSize(4).allMatch(flow -> flow.contains("→ 5"));
        assertThat(text("tr.joining")).contains("node-5", "joining", "127.0.0.1:" + joiner.port());
        assertThat(text(".why")).contains("node-5 is joining.");
        checkLayoutAndCapture("move");
        checkWidthsAndThemes("move");
        // The accessibility scan blocks the page, which may then report the router as unresponsive.
        await(".state h1", "of keys are moving.");
        browser.eval("alarms.forEach(alarm => alarm.includes('This router does not answer.') && alarms.delete(alarm))");

        CommandRun.expecting(0, "move -t " + page.topology() + " --patience 10 --cancel");
        throttledMove.join();
        CommandRun.expecting(0, move + change);
        await("thead", "5 nodes");
        await(".state h1", "All is well.");
        await(".history", "5 nodes");
        assertThat(texts(".history em")).containsExactly("move finished", "move cancelled");
        assertThat(texts("tbody tr")).hasSize(5);
        assertThat(browser.eval("[...alarms]")).isEmpty();
    }

    @Test
    void deadFailedAndFinishedMovesAreShownBesideHotKeys() throws Exception {
        String prefix = "sessions-cache.eu-west-1.internal.example-";
        fleet.writeTopology(Revision.of(
                TestFleet.ring(List.of(fleet.startNode(prefix + "blue"), fleet.startNode(prefix + "brown")))));
        int port = serve("topology: topology.yaml");
        fill(port, 3000);
        startTraffic(port, i -> "hot:" + i % 6);
        open("fleet");
        await(".hot h2", "6 hot keys");
        assertThat(texts(".hot li")).hasSize(6);
        String joiner = prefix + "black";
        tabTo("input[name=node]");
        browser.type(joiner);
        browser.press("Enter");
        await(".change", "of keys would move");
        String previewLabel = texts(".flows .badge").get(1);
        capture("preview");
        String move = "move -t " + fleet.topologyFile() + " --patience 10 --yes --add " + joiner + " --address "
                + joiner + "=127.0.0.1:";
        LocalRedis doomed = fleet.add(LocalRedis.start());
        String slowMove = move + doomed.port() + " --throttle 20keys/s";

        List<String> command =
                ClockwiseJvm.command("-Djava.io.tmpdir=" + System.getProperty(OwnTemporaryFolder.PROPERTY));
        command.addAll(List.of(slowMove.split(" ", -1)));
        Process mover = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(fleet.folder().resolve("mover.log").toFile())
                .start();
        fleet.add((AutoCloseable) mover::destroyForcibly);
        await(".also", "of keys are moving.");
        assertThat(statusOfFleet(0).at("/move/state").asString()).isEqualTo("running");
        capture("running");
        mover.destroyForcibly();
        await(".state h1", "A move has stalled.");
        assertThat(text(".state")).contains(joiner, "A hot key causes", "use the near cache");
        assertThat(text(".fleet")).doesNotContain("moving");
        assertThat(status(1, "").text())
                .startsWith("WARNING: A move has stalled.")
                .contains("move: stalled", "next: " + text(".remedy code"));
        assertThat(statusOfFleet(1).at("/move/state").asString()).isEqualTo("stalled");
        assertLayout();
        capture("stalled");

        CommandRun.expecting(0, text(".remedy code").replaceFirst("^clockwise ", ""));
        await(".history em", "move cancelled");
        CompletableFuture<CommandRun> failingMove = CompletableFuture.supplyAsync(
                () -> CommandRun.expecting(2, slowMove), task -> new Thread(task).start());
        browser.await("document.querySelector('.running progress')?.position > 0");
        doomed.close();
        failingMove.join();
        await(".state h1", "The last move failed.");
        assertThat(text(".also")).contains("A hot key causes");
        assertThat(texts(".history li").get(0))
                .contains("move failed", "clockwise move --patience 10 --yes --add " + joiner);
        assertThat(status(1, "").text())
                .startsWith("WARNING: The last move failed.")
                .contains("last move: failed");
        assertThat(statusOfFleet(1).at("/lastMove/outcome").asString()).isEqualTo("failed");
        capture("failed");

        CommandRun.expecting(0, move + fleet.add(LocalRedis.start()).port());
        await(".history em", "move finished");
        await(".change", "What if");
        assertThat(text(".state")).contains("A hot key causes").doesNotContain("move");
        assertThat(texts(".change .problem, .change code")).isEmpty();
        assertThat(countedKeys()).isEqualTo(3000);
        assertThat(texts("tbody th")).anyMatch(row -> row.startsWith(previewLabel + " " + joiner));
        assertThat(status(0, "").text()).contains("last move: finished");
        capture("finished");
    }

    @Test
    void longKeyHasTheOwnerThatTheCommandLineNames() throws Exception {
        ServedPage page = servePage();
        Function<String, String> ownerOf =
                key -> run("owner", "-t", page.topology().toString(), "--json", key)
                        .json()
                        .get("owner")
                        .asString();
        open("fleet");
        tabTo(".lookup input");
        // The second key has the maximum of 65,536 bytes, each of which is percent-encoded.
        for (String start : List.of("k".repeat(600), "é".repeat(32_767) + "k")) {
            String key = "0123456789"
                    .chars()
                    .mapToObj(digit -> start + (char) digit)
                    .filter(candidate -> !ownerOf.apply(candidate).equals(ownerOf.apply(start.substring(0, 500))))
                    .findFirst()
                    .orElseThrow();
            browser.eval("document.activeElement.select()");
            browser.type(key);
            await(".lookup [role=status]", ownerOf.apply(key));
        }
        browser.type("k");
        await(".lookup .problem", "This key has 65,537 bytes");
        assertThat(text(".lookup")).doesNotContain("node-");
        capture("long-key");
    }

    @Test
    void showsFailoverAndResync() throws Exception {
        LocalRedis proxiedServer = fleet.add(LocalRedis.start());
        FaultProxy proxy = fleet.add(FaultProxy.start(proxiedServer.port()));
        Path file = Files.writeString(
                fleet.folder().resolve("shop.yaml"),
                "clockwise: 1\nplacement: { type: slots }\nnodes: [{ id: shop-1, address: '127.0.0.1:" + proxy.port()
                        + "' }, { id: shop-2, address: '127.0.0.1:"
                        + fleet.add(LocalRedis.start()).port()
                        + "' }, { id: shop-3, address: '127.0.0.1:"
                        + fleet.add(LocalRedis.start()).port() + "' }]");
        run("move", "-t", file.toString(), "--replicas", "2", "--yes", "--patience", "10");
        int port = serve("topology: shop.yaml");
        fill(port, 30_000);
        open("");
        await(".why", "each key has 2 copies in sync");
        tabTo(".lookup input");
        browser.type("user:42");
        await(".lookup", "replica");

        proxy.setFault(NetworkFault.REFUSING);
        await(".state h1", "shop-1 is down. Replicas are serving.");
        assertThat(text(".why")).contains("127.0.0.1:" + proxy.port());
        checkLayoutAndCapture("failover");
        proxy.setTarget(fleet.add(LocalRedis.start()).port());
        proxy.setFault(NetworkFault.slow(Duration.ofMillis(100), 1 << 20));
        await(".state h1", "shop-1 is resyncing.");
        await(".amount", " of about ");
        checkLayoutAndCapture("refill");
        proxy.setFault(NetworkFault.NONE);
        await(".state h1", "All is well.");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHotKeyIsNamedOnlyIfThatIsAllowed(boolean namesShown) throws Exception {
        Files.writeString(
                fleet.folder().resolve("shop.yaml"),
                "clockwise: 1\nnodes: [{ id: shop-1, address: '127.0.0.1:"
                        + fleet.add(LocalRedis.start()).port() + "' }, { id: shop-2, address: '127.0.0.1:"
                        + fleet.add(LocalRedis.start()).port() + "' }]");
        startTraffic(
                serve("topology: shop.yaml" + (namesShown ? ", hotKeys: { names: shown }" : "")),
                "<img src onerror>\u202esecret");
        open("");
        await(".state h1", "A hot key causes ");
        assertThat(text(".hot"))
                .contains("use the near cache", namesShown ? "<img src onerror>\\u202esecret" : "hidden (");
        assertThat(text(".hot").contains("--show-keys")).isEqualTo(!namesShown);
        assertThat(browser.eval("fetch('page/fleet').then(answer => answer.text())")
                        .asString()
                        .contains("secret"))
                .isEqualTo(namesShown);
        assertThat(texts("body img")).isEmpty();
        checkLayoutAndCapture(namesShown ? "hot" : "hidden");
    }

    @Test
    void manyNodesWithHostileIdsStayTextAndBounded() throws Exception {
        ServedPage page = servePage();
        open("fleet");
        List<String> ids = new ArrayList<>(HOSTILE);
        ids.add("w".repeat(4096));
        IntStream.rangeClosed(1, 195).forEach(i -> ids.add("sessions-" + i + ".eu-west.internal:6379"));
        page.serve(ids);
        await("thead", "200 nodes");
        assertThat(texts(".who bdi")).hasSize(200).containsAll(HOSTILE_SHOWN);
        assertThat(texts("body img, body script")).isEmpty();
        assertThat(shapes(".arcs path")).isEqualTo(200);
        startTraffic(page.port(), "");
        await(".load b", "×");
        checkLayoutAndCapture("many");

        page.serve(IntStream.range(0, 300).mapToObj(i -> "n" + i).toList());
        // The page lists 256 of the 300 nodes.
        await(".nodes .hint", "44 more nodes are not listed");
    }

    @Test
    @Tag("exhaustive")
    void allColumnsOfAHundredNodesAreVisibleInDesktopWindows() throws Exception {
        ServedPage page = servePage();
        page.serve(IntStream.rangeClosed(1, 100).mapToObj(i -> "sessions-" + i).toList());
        open("fleet");
        await("thead", "100 nodes");
        startTraffic(page.port(), "");
        await(".load b", "×");
        for (int width : List.of(900, 1024, 1100, 1239, 1240, 1280, 1300, 1366, 1440, 1920)) {
            browser.resize(width, 800);
            saveScreenshot("hundred-" + width);
            assertThat(browser.eval("[...document.querySelectorAll('.nodes .scroll, .nodes thead th, .who bdi')]"
                            + ".filter(e => e.scrollWidth > e.clientWidth).map(e => e.className || e.textContent)"))
                    .as("elements that are cut off at %d px", width)
                    .isEmpty();
        }
    }

    @Test
    void theStoreAnotherClusterAndTheRouterItselfAreReported() throws Exception {
        ServedPage page = servePage();
        open("#load");
        Files.delete(page.topology());
        await(".state h1", "The store is unreachable.");
        checkLayoutAndCapture("store");

        tabTo(".state select");
        browser.press("End");
        await(".state h1", "lost is down. 100.0 % of keys fail.");

        tabTo(".lookup input");
        browser.type("user:42");
        await(".lookup", "lost");
        page.restartAdmin(
                () -> {
                    await(".state h1", "This router does not answer.");
                    assertThat(text(".lookup")).doesNotContain("lost");
                },
                null);
        tabTo(".state select");
        await(".state h1", "lost is down.");

        // The request that fails is now that of the selector, not that of the periodic poll.
        page.restartAdmin(
                () -> {
                    browser.press("Home");
                    await(".state h1", "This router does not answer.");
                },
                null);
        await(".state h1", "The store is unreachable.");
        assertThat(browser.events("Runtime.exceptionThrown")).isEmpty();
        browser.clearPageAndEvents();
    }

    @Test
    void bothViewsWorkBelowAPathOfAProxy() throws Exception {
        String admin = servePage().url();
        int port = FreePorts.take();
        RunningPeer nginx = fleet.add(new RunningPeer("nginx"));
        Path file = Files.writeString(nginx.directory().resolve("nginx.conf"), """
                daemon off; master_process off; pid pid; error_log stderr; events {}
                http {
                  access_log off;
                  client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
                  server { listen 127.0.0.1:%d; location /ops/ { proxy_pass %s; } }
                }
                """.formatted(port, admin));
        nginx.start(
                () -> {
                    new TestClient(port).close();
                    return true;
                },
                List.of("-p", nginx.directory().toString(), "-e", "stderr", "-c", file.toString()));
        url = "http://127.0.0.1:" + port + "/ops/";

        open("fleet");
        await(".state h1", "All is well.");
        tabTo(".state nav a");
        browser.press("Enter");
        await("[data-scene=arrival]");
        browser.open(url + "lesson?t=1#miss");
        await("[data-scene=miss] .row");
        open("fleet");
        tabTo("input[name=node]");
        browser.type("node-5");
        browser.press("Enter");
        await(".change", "of keys would move");
        browser.type("0");
        assertThat(texts(".change code"))
                .as("the command for the previous input")
                .isEmpty();
        tabTo(".lookup input");
        browser.type("user:42");
        await(".lookup [role=status]", "node-");
    }

    @Test
    @Tag("exhaustive")
    void aRedisClusterIsPlannedAndMoved() throws Exception {
        LocalCluster cluster = fleet.startCluster(3, 0);
        String joiner = "127.0.0.1:" + cluster.startSpare().port();
        fill(serve("topology: '" + cluster.name() + "'"), 3000);
        open("");
        await(".state h1", "All is well.");
        tabTo("input[name=node]");
        browser.type("no address");
        browser.press("Enter");
        await(".problem", "enter the new node as HOST:PORT");
        browser.eval("document.activeElement.select()");
        browser.type(joiner);
        browser.press("Enter");
        await(".change", "25.0 % of keys would move");
        assertThat(text(".change code")).isEqualTo("clockwise move -t " + cluster.name() + " --add " + joiner);
        checkLayoutAndCapture("cluster");

        CompletableFuture<CommandRun> move = CompletableFuture.supplyAsync(
                () -> run("move", "-t", cluster.name(), "--add", joiner, "--throttle", "100keys/s", "--yes"),
                task -> new Thread(task).start());
        // The fourth primary gets a quarter of the 16,384 slots.
        await(".amount", " of 4,096 slots");
        assertThat(text(".state h1")).isEqualTo("25.0 % of keys are moving.");
        await("tbody", joiner);
        checkLayoutAndCapture("slots");
        move.join();
        await(".state h1", "All is well.");
        await("thead", "4 nodes");
    }
}
