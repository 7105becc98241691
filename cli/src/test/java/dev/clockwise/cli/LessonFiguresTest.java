package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.clockwise.Share;
import dev.clockwise.server.page.LessonJavaExample;
import dev.clockwise.testkit.Peer;
import dev.clockwise.topology.internal.text.Formatting;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Steps through the lesson by keyboard, and checks each scene's numbers against the commands that it displays. */
@Tag("long")
class LessonFiguresTest extends InBrowser {

    /** Animations can be sped up, because only the final state of each scene is checked. */
    private static final int FAST_PLAYBACK_RATE = 20;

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

    @Test
    void lessonNumbersMatchCommandOutput() throws Exception {
        Peer.named("curl").require();
        browser.open(page.url());
        playAt(FAST_PLAYBACK_RATE);
        checkArrivalScene();
        advanceToScene("key");
        checkKeyScene();
        advanceToScene("loss");
        checkLossScene();
        advanceToScene("points");
        checkPointsScene();
        advanceToScene("weight");
        checkWeightScene();
        advanceToScene("copies");
        checkCopiesScene();
        advanceToScene("crash");
        checkCrashScene();
        advanceToScene("hot");
        checkHotKeyScene();
        advanceToScene("miss");
        checkMissScene();
        advanceToScene("full");
        checkFullScene();
        advanceToScene("join");
        checkJoinScene();
        advanceToScene("rules");
        checkRulesScene();
        advanceToScene("java");
        checkJavaScene();
        tabTo(".time .act");
        browser.press("Enter");
        await(".fleet");
    }

    private void playAt(int rate) {
        browser.call("Animation.setPlaybackRate", Map.of("playbackRate", rate));
    }

    private void advanceToScene(String scene) {
        tabTo(".time .act");
        browser.press("Enter");
        await("[data-scene=" + scene + "][data-done=true]");
    }

    /** Waits until the animation has finished and the displayed commands contain the text. */
    private void awaitSceneEnd(String words) {
        await("[data-done=true] .commands", words);
    }

    private void selectNode(char node) {
        tabTo(".rows li:nth-child(" + (node - 'A' + 1) + ") button");
        browser.press("Enter");
    }

    private void checkArrivalScene() throws Exception {
        awaitSceneEnd("--add E");
        JsonNode plan = runDisplayedCommands().get(0);
        assertThat(texts(".core b"))
                .containsExactly(
                        plan.at("/modulo/keys").asString(),
                        plan.at("/moved/keys").asString());
        assertThat(texts(".core"))
                .containsExactly("hash mod 5 790 of 1,000 keys move", "the ring 159 of 1,000 keys move");
        assertThat(browser.eval("""
                [...document.querySelectorAll('.disc')].map(disc => [...disc.querySelectorAll('.keys path')]
                  .filter(path => getComputedStyle(path).strokeOpacity == 1).map(path => path.getAttribute('d')).join().split('M').length - 1)
                """)).as("dots in full colour").hasToString("[790,159]");
    }

    private void checkKeyScene() throws Exception {
        for (String key : List.of("-n 2 ü+%41&😀", "it's $(x) `y`", HOSTILE.get(0), HOSTILE.get(2))) {
            String before = text(".commands");
            tabTo("#typed");
            browser.type(key);
            browser.waitUntil("the key arrives", () -> !text(".commands").equals(before));
            awaitSceneEnd("explain");
            JsonNode explanation = runDisplayedCommands().get(0);
            assertThat(explanation.get("key").asString()).isEqualTo(key);
            String position = explanation.get("position").asString();
            assertThat(texts("dd"))
                    .containsExactly(
                            position, Share.of(Long.decode(position), 1L << 32).toPercent(2));
            assertThat(text(".core")).isEqualTo(explanation.get("owner").asString() + " keeps it");
            assertThat(texts("img")).isEmpty();
        }
        tabTo("#typed"); // later scenes use the last key
        browser.type("user:42");
        awaitSceneEnd("user:42");
    }

    /** Latencies vary between runs, so the expected value comes from the response that the page received. */
    private void checkMissScene() {
        browser.eval("""
                const json = Response.prototype.json;
                Response.prototype.json = async function () { return window.answer = await json.call(this); };0
                """);
        tabTo(".hint button");
        playAt(1); // otherwise the scene may end before the test sees it playing
        browser.press("Enter");
        await("[data-done=false]");
        playAt(FAST_PLAYBACK_RATE);
        awaitSceneEnd("scene=miss");
        assertThat(texts(".name"))
                .containsExactly(
                        "GET user:42 → nothing", "ask the database", "SET user:42 Ada → OK", "GET user:42 → Ada");
        double hitMillis = browser.eval("answer.steps[2].micros").asDouble() / 1000;
        assertThat(Double.parseDouble(text(".core b").replace(" ms", "")))
                .isCloseTo(hitMillis, within(hitMillis < 1 ? .006 : .51));
        assertThat(texts(".figure")).contains("50 ms").endsWith(text(".core b"));
    }

    private void checkFullScene() throws Exception {
        assertEvicted("bat");
        selectNode('C');
        awaitSceneEnd("read=3");
        assertEvicted("ant");
    }

    private void assertEvicted(String key) throws Exception {
        Process curl = new ProcessBuilder("bash", "-c", texts(".commands code").get(0)).start();
        JsonNode run = JsonMapper.shared().readTree(curl.getInputStream());
        assertThat(texts(".slot:not(.hollow)"))
                .containsExactlyElementsOf(run.get("after").propertyNames());
        assertThat(texts(".core b, .slot.hollow, .row .hollow")).containsExactly(key, key, key);
    }

    private void checkLossScene() throws Exception {
        List<Map<String, Share>> shares = assertRows();
        assertThat(texts(".figure")).contains("3.1 → 43.2 %");
        assertThat(text(".core")).isEqualTo("A now has " + growth(shares, "A", "%.0f") + "× as many keys");
        selectNode('E');
        awaitSceneEnd("A,B,C,D ");
        assertThat(text("main h1")).isEqualTo("E stops. D takes everything.");
        assertThat(text(".core b")).isEqualTo(growth(assertRows(), "D", "%.1f") + "×");
    }

    private static String growth(List<Map<String, Share>> shares, String node, String format) {
        return String.format(
                Locale.ROOT,
                format,
                shares.get(1)
                        .getOrDefault(node, Share.ZERO)
                        .over(shares.get(0).getOrDefault(node, Share.ZERO))
                        .toDouble());
    }

    private void checkPointsScene() throws Exception {
        assertRows();
        assertThat(text(".core")).isEqualTo("C’s keys go to 4 nodes");
        Map<Integer, List<String>> publishedShares = Map.of(
                1,
                List.of("1.3 %", "40.2 %"),
                10,
                List.of("9.6 %", "32.7 %"),
                100,
                List.of("17.7 %", "22.5 %"),
                1000,
                List.of("19.4 %", "21.1 %"));
        tabTo(".slider input");
        for (int points : List.of(1, 3, 10, 30, 100, 300, 1000)) {
            browser.press(points == 1 ? "Home" : "ArrowRight");
            awaitSceneEnd("--points " + points + " ");
            assertRows();
            assertThat(text(".core b")).isEqualTo(Formatting.count(points));
            assertThat(texts(".pin")).hasSize(points <= 3 ? 5 * points : 0);
            if (publishedShares.containsKey(points)) {
                assertThat(texts(".figure")).containsAll(publishedShares.get(points));
            }
        }
        browser.press("Home");
        selectNode('D');
        awaitSceneEnd("A,B,C,E --placement lesson --points 1 ");
        assertRows();
        assertThat(text(".core")).isEqualTo("D’s keys go to 1 node");
    }

    private void checkWeightScene() throws Exception {
        assertRows();
        selectNode('B');
        awaitSceneEnd("B=2");
        Share share = assertRows().get(1).getOrDefault("B", Share.ZERO);
        assertThat(text(".core")).isEqualTo("B now has " + share.toPercent(1) + " of all keys");
    }

    private void checkCopiesScene() throws Exception {
        tabTo(".slider input");
        browser.press("End");
        awaitSceneEnd("-n 5");
        JsonNode explanation = runDisplayedCommands().get(0);
        assertThat(texts(".steps li"))
                .isEqualTo(explanation
                        .get("walk")
                        .valueStream()
                        .map(step -> step.get("node").asString() + " "
                                + step.get("verdict").asString().replace("same-node", "met before"))
                        .toList());
        assertThat(text(".core")).isEqualTo(explanation.get("owners").size() + " nodes keep it");
    }

    /** On a ring, a key's replica is the node that would own it without its primary. */
    private void checkCrashScene() throws Exception {
        selectNode('B');
        awaitSceneEnd("A,C,D,E ");
        List<Map<String, Long>> keys = new ArrayList<>();
        for (JsonNode balance : runDisplayedCommands()) {
            Map<String, Long> keysByNode = new TreeMap<>();
            balance.get("nodes")
                    .forEach(node -> keysByNode.put(
                            node.get("id").asString(), node.get("keys").asLong()));
            keys.add(keysByNode);
        }
        List<String> expected = new ArrayList<>();
        keys.get(0).forEach((id, oldValue) -> {
            Long newValue = keys.get(1).get(id);
            expected.add(
                    oldValue.equals(newValue)
                            ? oldValue.toString()
                            : oldValue + " → " + (newValue == null ? "crashed" : newValue));
        });
        assertThat(texts(".figure")).isEqualTo(expected);
        assertThat(text(".core")).isEqualTo("replicas answer " + keys.get(0).get("B") + " keys of B, 0 are lost");
    }

    private void checkHotKeyScene() throws Exception {
        assertThat(assertBusiestNode()).as("with 20 sub-keys").isLessThan(.3);
        assertThat(texts(".hot-key")).hasSize(20);
        tabTo(".slider input");
        browser.press("End");
        awaitSceneEnd(" 0 49;");
        assertBusiestNode();
        browser.press("Home");
        awaitSceneEnd("yes user:42");
        assertThat(assertBusiestNode()).as("with one key").isGreaterThan(.5);
        assertThat(texts(".hot-key")).hasSize(1);
    }

    /** Checks each node's share of the requests and the center of the ring, and returns the largest share. */
    private double assertBusiestNode() throws Exception {
        Map.Entry<String, Share> busiest = Collections.max(
                assertRows().get(0).entrySet(),
                Comparator.comparingDouble(entry -> entry.getValue().toDouble()));
        assertThat(text(".core"))
                .isEqualTo(busiest.getKey() + " serves " + busiest.getValue().toPercent(1) + " of all requests");
        return busiest.getValue().toDouble();
    }

    private void checkJavaScene() throws Exception {
        assertThat(browser.eval("document.querySelector('.java').innerText").asString())
                .as("the text that is copied")
                .isEqualTo(LessonJavaExample.SOURCE.strip());
        JsonNode plan = runDisplayedCommands().get(0);
        String moved = plan.at("/moved/keys").asString();
        assertThat(plan.at("/needless/keys").asLong()).isZero();
        assertThat(text(".core")).isEqualTo("to db-3 " + moved + " of 1,000 keys move");
        assertThat(texts(".figure")).hasSize(3).endsWith("0 → " + moved);
    }

    private void checkJoinScene() throws Exception {
        String movedKeys = runDisplayedCommands().get(0).at("/moved/keys").asString();
        assertThat(texts(".core"))
                .containsExactly("cold " + movedKeys + " of 1,000 keys miss", "by a move 0 of 1,000 keys miss");
        assertThat(text("figcaption")).contains("copies the " + movedKeys + " keys");
    }

    private void checkRulesScene() throws Exception {
        assertThat(assertRules()).as("a node leaves from the middle").containsExactly(false, false, true);
        tabTo(".choice button:last-child");
        browser.press("Enter");
        awaitSceneEnd("--remove E");
        assertThat(assertRules()).as("the last node leaves").containsOnly(false);
        tabTo(".rules li:nth-child(2) button");
        browser.press("Enter");
        await(".core", "rendezvous " + texts(".rules .figure").get(1) + " of");
    }

    /** Checks each rule's key counts against its plan, and returns for each whether it moves keys needlessly. */
    private List<Boolean> assertRules() throws Exception {
        List<JsonNode> plans = runDisplayedCommands();
        assertThat(texts(".rules .figure"))
                .isEqualTo(plans.stream()
                        .map(plan -> plan.at("/moved/keys").asString())
                        .toList());
        assertThat(texts(".rules .needless"))
                .isEqualTo(plans.stream()
                        .map(plan -> plan.at("/needless/keys").asString() + " needless")
                        .toList());
        return plans.stream()
                .map(plan -> plan.at("/needless/keys").asLong() > 0)
                .toList();
    }

    /** Checks the displayed shares against the command output, and returns the shares before and after the change. */
    private List<Map<String, Share>> assertRows() throws Exception {
        List<Map<String, Share>> shares =
                runDisplayedCommands().stream().map(LessonFiguresTest::shares).toList();
        List<String> expected = new ArrayList<>();
        shares.get(0).forEach((id, oldValue) -> {
            Share newValue = shares.get(shares.size() - 1).get(id);
            String from = newValue != null && oldValue.equals(newValue)
                    ? ""
                    : oldValue.toPercent(1).replace("%", "→ ");
            expected.add(from + (newValue == null ? "stopped" : newValue.toPercent(1)));
        });
        assertThat(texts(".figure")).hasSize(5).isEqualTo(expected);
        return shares;
    }

    private static Map<String, Share> shares(JsonNode balance) {
        Map<String, Share> shares = new TreeMap<>();
        for (JsonNode node : balance.get("nodes")) {
            shares.put(
                    node.get("id").asString(),
                    balance.has("counted")
                            ? Share.of(
                                    node.get("keys").asLong(),
                                    balance.at("/counted/keys").asLong())
                            : exactShare(node));
        }
        return shares;
    }

    private static Share exactShare(JsonNode node) {
        String[] parts = node.get("shareExact").asString().split("/", -1);
        return Share.of(new BigInteger(parts[0]), new BigInteger(parts[1]));
    }

    /** Runs the page's commands in-process with {@code --json}, using a real shell to parse their arguments. */
    private List<JsonNode> runDisplayedCommands() throws Exception {
        String argumentPrinter = """
                function clockwise {
                  for word; do
                    if [[ -p $word ]]; then cat "$word" >"$0/keys"; word=$0/keys; fi
                    printf '%s\\0' "$word"
                  done
                }
                """;
        List<JsonNode> outputs = new ArrayList<>();
        for (String command : texts(".commands code")) {
            List<String> arguments =
                    new ArrayList<>(List.of(shell(argumentPrinter + command).split("\0", 0)));
            arguments.add(1, "--json");
            CommandRun run = CommandRun.of(arguments.toArray(String[]::new));
            if (command.contains("jump") && run.json().at("/needless/keys").asLong() > 0) {
                assertThat(run.err()).as(command).contains("the jump placement does not guarantee minimal movement");
            } else {
                assertThat(run.err()).as(command).isEmpty();
            }
            outputs.add(run.json());
        }
        return outputs;
    }

    private String shell(String script) throws Exception {
        Files.writeString(folder.resolve("script"), script);
        Process bash = new ProcessBuilder("bash", "-c", "source \"$0/script\"", folder.toString())
                .directory(ExampleFiles.root().toFile())
                .redirectErrorStream(true)
                .start();
        String out = new String(bash.getInputStream().readAllBytes(), UTF_8);
        assertThat(bash.waitFor()).as("%s: %s", script, out).isZero();
        return out;
    }
}
