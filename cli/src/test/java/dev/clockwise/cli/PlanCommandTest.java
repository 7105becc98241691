package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.clockwise.Balance;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@Tag("cpu-bound")
class PlanCommandTest {

    @TempDir
    private Path folder = Path.of("");

    private JsonNode planHomeGrownRing(String... change) {
        List<String> arguments = new ArrayList<>(List.of("plan", "-t", ExampleFiles.path("home-grown-ring.yaml")));
        arguments.addAll(List.of(change));
        arguments.addAll(List.of("--keys", ExampleFiles.keys(folder), "--json"));
        CommandRun run = CommandRun.of(arguments.toArray(String[]::new));
        assertThat(run.code()).as(run.err()).isZero();
        return run.json();
    }

    private static List<String> flows(JsonNode plan) {
        List<String> flows = new ArrayList<>();
        plan.get("flows")
                .forEach(flow -> flows.add(flow.get("from").asString() + " "
                        + flow.get("to").asString() + " " + flow.get("keys").asInt()));
        return flows;
    }

    /** Plans and their HTML reports get shared, so they must omit the passwords in addresses. */
    @Test
    void passwordsAreNotShown(@TempDir Path folder) throws IOException {
        String nodes = "clockwise: 1\nnodes:\n  - { id: a, address: \"redis://:s3cretA@h:1\" }\n";
        Path before = Files.writeString(folder.resolve("before.yaml"), nodes);
        Path after = Files.writeString(
                folder.resolve("after.yaml"),
                nodes.replace("s3cretA", "s3cretB") + "  - { id: b, address: \"redis://u:s3cretC@h:2\" }\n");
        Path page = folder.resolve("page.html");
        CommandRun run = CommandRun.of("plan", before.toString(), after.toString(), "--html", page.toString());
        assertThat(run.text()).contains("redis://h:1").doesNotContain("s3cret");
        assertThat(Files.readString(page)).contains("redis://h:1").doesNotContain("s3cret");
        CommandRun json = CommandRun.of("plan", before.toString(), after.toString(), "--json");
        assertThat(json.text()).contains("redis://h:1").doesNotContain("s3cret");
    }

    /** A node without an address is contacted by its ID, which is probably a mistake if other nodes have addresses. */
    @Test
    void notesNewNodeWithoutAddress() throws IOException {
        Path file = Files.writeString(
                folder.resolve("before.yaml"), "clockwise: 1\nnodes: [{ id: a, address: 'h:1' }, { id: b }]\n");
        String plan = "plan -t " + file + " --add c --save " + folder.resolve("after.yaml");
        assertThat(CommandRun.of(plan.split(" ", -1)).lines())
                .contains(
                        "  note: c has no address, so clients will connect to its id: set one with --address c=ADDRESS");
        assertThat(CommandRun.of((plan + " --add d").split(" ", -1)).lines())
                .contains("  note: c and 1 other node have no address, so clients will connect to their ids: set"
                        + " one with --address c=ADDRESS");
        assertThat(CommandRun.of((plan + " --address c=h:3").split(" ", -1)).text())
                .doesNotContain("note:");
        assertThat(CommandRun.of("plan", "-t", file.toString(), "--add", "c").text())
                .as("nothing is saved")
                .doesNotContain("note:");
        Path fileWithoutAddresses = Files.writeString(file, "clockwise: 1\nnodes: [{ id: a }]\n");
        assertThat(CommandRun.of(plan.split(" ", -1)).text())
                .as("none has one in %s", fileWithoutAddresses)
                .doesNotContain("note:");
    }

    /** A topology may hold passwords. */
    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void onlyItsOwnerMayReadASavedTopology() throws IOException {
        Path before = Files.writeString(folder.resolve("before.yaml"), "clockwise: 1\nnodes: [{ id: a }]\n");
        Files.setPosixFilePermissions(before, PosixFilePermissions.fromString("rw-r-----"));
        String plan = "plan -t " + before + " --add b --save " + folder.resolve("after.yaml") + " --html "
                + folder.resolve("plan.html");
        assertThat(CommandRun.of(plan.split(" ", -1)).code()).isZero();
        CommandRun.of(
                "adopt",
                before.toString(),
                "--out",
                folder.resolve("adopted.yaml").toString());
        for (String savedFileName : List.of("after.yaml", "adopted.yaml")) {
            assertThat(Files.getPosixFilePermissions(folder.resolve(savedFileName)))
                    .as(savedFileName)
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
        assertThat(Files.getPosixFilePermissions(folder.resolve("plan.html")))
                .as("which has no passwords")
                .isEqualTo(Files.getPosixFilePermissions(Files.createFile(folder.resolve("plain"))));
    }

    @Test
    void joinMatchesPublishedNumbers() {
        JsonNode plan = planHomeGrownRing("--add", "n4");
        assertThat(plan.get("moved").get("keys").asInt()).isEqualTo(21_486);
        assertThat(plan.get("moved").get("ofKeys").asInt()).isEqualTo(100_000);
        assertThat(plan.get("moved").get("method").asString()).isEqualTo("exact");
        assertThat(plan.get("modulo").get("keys").asInt()).isEqualTo(79_729);
        assertThat(plan.get("ideal").get("share").asDouble()).isCloseTo(0.2, within(1e-12));
        assertThat(plan.get("flows")).allMatch(flow -> flow.get("to").asString().equals("n4"));
        assertThat(plan.get("arcs").asInt()).isPositive();
    }

    @Test
    void leaveMatchesPublishedNumbers() {
        assertThat(flows(planHomeGrownRing("--remove", "n2")))
                .containsExactlyInAnyOrder("n2 n0 9307", "n2 n1 6933", "n2 n3 7820");
    }

    @Test
    void textShowsIdealAndModuloBaselines() {
        CommandRun run = CommandRun.of(
                "plan",
                "-t",
                ExampleFiles.path("home-grown-ring.yaml"),
                "--add",
                "n4",
                "--keys",
                ExampleFiles.keys(folder));
        assertThat(run.text())
                .contains("ideal 20.0 %, this 21.5 %, modulo 79.7 %")
                .contains("21,486 of 100,000 keys (counted)")
                .contains("Keys that move: user:");
        assertThat(run.code()).isZero();
    }

    @Test
    void comparesTwoDocuments() {
        CommandRun run = CommandRun.of(
                "plan", ExampleFiles.path("four-caches.yaml"), ExampleFiles.path("five-caches.yaml"), "--json");
        JsonNode plan = run.json();
        assertThat(plan.get("changes")).hasSize(1);
        assertThat(plan.get("changes").get(0).get("id").asString()).isEqualTo("cache-5");
        assertThat(plan.get("moved").get("keys").isNull()).isTrue();
        assertThat(plan.get("before").get("epoch").asInt()).isEqualTo(7);
        assertThat(plan.get("needless").get("share").asDouble()).isZero();
        assertThat(run.code()).isZero();
    }

    @Test
    void warnsIfKeysMoveBetweenUnchangedNodes() throws IOException {
        Path modulo = Path.of(ExampleFiles.path("modulo.yaml"));
        CommandRun run = CommandRun.of("plan", "-t", modulo.toString(), "--add", "cache-5");
        assertThat(run.code()).isEqualTo(1);
        // Going from 4 to 5 nodes under modulo moves 80 % of the keys, and only 20 % go to the new node.
        assertThat(run.err())
                .isEqualTo("warning: 60.0 % of keys move between nodes that did not change (exact): the"
                        + " modulo placement does not guarantee minimal movement\n");
        String documentWithFewerPoints =
                Files.readString(Path.of(ExampleFiles.path("four-caches.yaml"))).replace("160", "100");
        Path changedFile = Files.writeString(folder.resolve("changed.yaml"), documentWithFewerPoints);
        CommandRun ruleChangeRun =
                CommandRun.of("plan", ExampleFiles.path("four-caches.yaml"), changedFile.toString(), "--json");
        assertThat(ruleChangeRun.code()).isEqualTo(1);
        assertThat(ruleChangeRun.err()).contains("the placement rule changes");
        assertThat(ruleChangeRun.json().get("needless").get("share").asDouble()).isPositive();
    }

    private static final String THREE_SLOTS = """
            clockwise: 1
            placement: { type: slot-table, slots: 3, hash: xxh3_64 }
            nodes:
              - { id: a, slots: "0" }
              - { id: b, slots: "1" }
              - { id: c, slots: "2" }
            """;

    @Test
    void jumpWarnsUnlessTheEndOfItsListChanges() {
        assertThat(CommandRun.of("plan", "--nodes", "d,c,b", "--placement", "jump", "--add", "a")
                        .code())
                .isZero();
        assertThat(CommandRun.of("plan", "--nodes", "d,c,b", "--placement", "jump", "--remove", "b")
                        .code())
                .isZero();
        CommandRun run = CommandRun.of("plan", "--nodes", "d,c,b", "--placement", "jump", "--remove", "d");
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).startsWith("warning: 50.0 % of keys move between nodes that did not change (expected)");
    }

    @Test
    void warnsIfPlannerRebalancesUnchangedNodes() throws IOException {
        Path table = Files.writeString(folder.resolve("table.yaml"), """
                clockwise: 1
                replicas: 2
                placement: { type: slot-table }
                nodes:
                  - { id: a, slots: "0-5000", zone: x }
                  - { id: b, slots: "5001-6000", zone: x }
                  - { id: c, zone: yy }
                """);
        Path page = folder.resolve("page.html");
        CommandRun run =
                CommandRun.of("plan", "-t", table.toString(), "--zone", "c=zz", "--html", page.toString(), "--json");
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err())
                .isEqualTo("wrote the page to " + page
                        + "\nwarning: 6.2 % of keys move between nodes that did not change (exact): the planner"
                        + " also corrects existing imbalance between weights and zones\n");
        assertThat(run.json().get("needless").get("share").asDouble()).isCloseTo(0.0620, within(0.0001));
        assertThat(Files.readString(page))
                .contains(run.err().lines().toList().get(1), "the planner assigned")
                .doesNotContain("does not guarantee minimal movement");
    }

    @Test
    void warnsIfDocumentsAssignDifferentSlotsToUnchangedNodes() throws IOException {
        Path before = Files.writeString(folder.resolve("before.yaml"), THREE_SLOTS);
        String swappedSlotsDocument = THREE_SLOTS
                .replace("id: a, slots: \"0\"", "id: a, slots: \"1\"")
                .replace("id: b, slots: \"1\"", "id: b, slots: \"0\"");
        Path after = Files.writeString(folder.resolve("after.yaml"), swappedSlotsDocument);
        CommandRun run = CommandRun.of("plan", before.toString(), after.toString());
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err())
                .isEqualTo("warning: 66.7 % of keys move between nodes that did not change (exact): the two"
                        + " documents assign different slots to these nodes\n");
    }

    /** If the moduli's combined period does not fit in the hash space, movement must be counted on sample keys. */
    @Test
    void longModuloPeriodRequiresKeys() {
        CommandRun run = CommandRun.of("plan", "--nodes", "a=9999,b", "--placement", "modulo", "--add", "c=2");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("count keys instead, with --keys FILE");
    }

    @Test
    void keysAreCountedForModuliNearTheSpace() {
        CommandRun run = CommandRun.of(
                "plan",
                "--nodes",
                "a=1000000000,b=1000000000,c=0.000000001",
                "--add",
                "d=0.001",
                "--placement",
                "modulo",
                "--keys",
                ExampleFiles.keys(folder),
                "--json");
        assertThat(run.json().get("moved").get("keys").asInt()).isZero();
        assertThat(run.json().get("moved").get("method").asString()).isEqualTo("counted");
        assertThat(run.json().get("moved").get("share").asDouble()).isLessThan(1e-9);
        assertThat(run.err()).isEmpty();
    }

    @Test
    void anAddressChangeMovesNothing() throws IOException {
        String readdressedDocument =
                Files.readString(Path.of(ExampleFiles.path("four-caches.yaml"))).replace("10.0.0.3", "10.9.9.9");
        Path changedFile = Files.writeString(folder.resolve("changed.yaml"), readdressedDocument);
        CommandRun run = CommandRun.of("plan", ExampleFiles.path("four-caches.yaml"), changedFile.toString());
        assertThat(run.code()).isZero();
        assertThat(run.text()).contains("Address change only: no key changes owner.");
    }

    @Test
    void omitsTheCopiesTableIfNoCopyChanges() {
        CommandRun run = CommandRun.of(
                "plan", "-t", ExampleFiles.path("three-zones.yaml"), "--address", "store-a1=redis://new.example");
        assertThat(run.text()).contains("Address change only").doesNotContain("CREATED");
    }

    @Test
    void reportsCopiesCreatedKeptAndDropped() {
        JsonNode copies = CommandRun.of(
                        "plan", "-t", ExampleFiles.path("three-zones.yaml"), "--remove", "store-a1", "--json")
                .json()
                .get("copies");
        assertThat(copies.get("replicas").asInt()).isEqualTo(3);
        double created = copies.get("created").get("share").asDouble();
        assertThat(copies.get("dropped").get("share").asDouble()).isCloseTo(created, within(1e-12));
        assertThat(copies.get("kept").get("share").asDouble()).isCloseTo(3 - created, within(1e-12));
        for (JsonNode node : copies.get("nodes")) {
            boolean isSuccessor = node.get("id").asString().equals("store-a2");
            assertThat(node.get("created").get("share").asDouble() > 0).isEqualTo(isSuccessor); // one copy in each zone
        }
    }

    @Test
    void movedKeysAreWrittenToAFile() throws IOException {
        Path movedKeysFile = folder.resolve("cold.tsv");
        planHomeGrownRing("--add", "n4", "--cold", movedKeysFile.toString());
        List<String> lines = Files.readAllLines(movedKeysFile);
        assertThat(lines).hasSize(21_486).allMatch(line -> line.matches("user:\\d+\tn[0-3]\tn4"));
    }

    /** Keys are counted on one thread if the moved keys are written to a file, and on all processors otherwise. */
    @Test
    void countsAndExamplesAreTheSameOnAnyNumberOfThreads() throws IOException {
        Path keys = folder.resolve("many.txt");
        String lines =
                IntStream.range(0, 250_000).mapToObj(i -> "user:" + i + "\n").collect(Collectors.joining());
        Files.writeString(keys, lines);
        Path movedKeysFile = folder.resolve("cold.tsv");
        List<String> plan = List.of("plan", "--nodes", "a,b,c", "--add", "d", "--keys", keys.toString());
        List<String> singleThreadArguments = new ArrayList<>(plan);
        singleThreadArguments.addAll(List.of("--cold", movedKeysFile.toString()));
        CommandRun singleThreadRun = CommandRun.of(singleThreadArguments.toArray(String[]::new));
        CommandRun parallelRun = CommandRun.of(plan.toArray(String[]::new));
        assertThat(singleThreadRun.text())
                .isEqualTo(parallelRun.text() + "wrote 64,313 moved keys to " + movedKeysFile + "\n");
        List<String> movedKeyLines = Files.readAllLines(movedKeysFile);
        assertThat(movedKeyLines)
                .isSortedAccordingTo(Comparator.comparingInt(
                        line -> Integer.parseInt(line.substring("user:".length(), line.indexOf('\t')))));
        for (String line : movedKeyLines.subList(0, 5)) {
            assertThat(parallelRun.text()).contains(line.substring(0, line.indexOf('\t')) + " (");
        }
    }

    @Test
    void weightsTooOddForModuloLeaveTheBaselineOut() throws IOException {
        StringBuilder nodes = new StringBuilder();
        for (int i = 0; i < 10; i++) {
            nodes.append("  - { id: n")
                    .append(i)
                    .append(", weight: 999999999.")
                    .append(100000007 + 2 * i)
                    .append(" }\n");
        }
        String document =
                "clockwise: 1\nplacement: { type: custom-ring, hash: md5, space: 100, points: given }\nnodes:\n"
                        + nodes;
        String points = document.replace(" }\n  -", ", points: [7] }\n  -").replaceAll(" }\n$", ", points: [50] }\n");
        Path file = Files.writeString(folder.resolve("odd.yaml"), points);
        CommandRun json = CommandRun.of(
                "plan", "-t", file.toString(), "--remove", "n9", "--keys", ExampleFiles.keys(folder), "--json");
        assertThat(json.err()).isEmpty();
        assertThat(json.json().get("modulo").isNull()).isTrue();
        CommandRun text = CommandRun.of("plan", "-t", file.toString(), "--remove", "n9");
        assertThat(text.text()).contains("ideal 10.0 %, this ").doesNotContain("modulo");
    }

    @Test
    void thePageIsWritten() throws IOException {
        Path page = folder.resolve("plan.html");
        planHomeGrownRing("--add", "n4", "--html", page.toString());
        assertThat(Files.readString(page)).startsWith("<!DOCTYPE html>").contains("21,486", "n4");
    }

    @Test
    void differentKeyHashesGiveExpectedMovement() {
        CommandRun run = CommandRun.of(
                "plan", ExampleFiles.path("four-caches.yaml"), ExampleFiles.path("home-grown-ring.yaml"), "--json");
        assertThat(run.json().get("moved").get("method").asString()).isEqualTo("expected");
        assertThat(run.json().get("moved").get("share").asDouble()).isCloseTo(1.0, within(1e-9));
        assertThat(run.json().get("arcs").isNull()).isTrue();
    }

    @Test
    void changesWeightsAndZones() {
        CommandRun run = CommandRun.of(
                "plan",
                "-t",
                ExampleFiles.path("weighted.yaml"),
                "--weight",
                "big-2=2.5",
                "--zone",
                "big-1=rack-7",
                "--remove",
                "small-1",
                "--json");
        List<String> changes = new ArrayList<>();
        run.json()
                .get("changes")
                .forEach(change -> changes.add(
                        change.get("id").asString() + " " + change.get("change").asString() + " " + change.get("to")));
        assertThat(changes).containsExactly("big-1 zone \"rack-7\"", "big-2 weight \"2.5\"", "small-1 left null");
    }

    /** If several IDs are prefixes of the option's value ("a" and "a=b"), the longest one is used. */
    @Test
    void changesAddresses() throws IOException {
        Path savedFile = folder.resolve("saved.yaml");
        CommandRun run = CommandRun.of(
                "plan",
                "--nodes",
                "a,a=b=1",
                "--address",
                "a=redis://:x=y@h:1",
                "--address",
                "a=b=redis://h:2",
                "--save",
                savedFile.toString());
        assertThat(run.code()).isZero();
        assertThat(run.text())
                .contains("Address change only: no key changes owner.")
                .doesNotContain("x=y");
        assertThat(Files.readString(savedFile))
                .contains("{ id: a, address: \"redis://:x=y@h:1\" }", "{ id: \"a=b\", address: \"redis://h:2\" }")
                .contains("version: 2", "epoch: 1");
    }

    /**
     * Placements that store their assignment are replanned, and the saved topology is valid input for the next plan.
     */
    @ParameterizedTest
    @ValueSource(strings = {"tokens", "slot-table"})
    void plannedPlacementsArePlannedAndSaved(String placement) {
        Path firstFile = folder.resolve("first.yaml");
        CommandRun addRun = CommandRun.of(
                "plan", "--nodes", "a,b,c", "--placement", placement, "--add", "d=2", "--save", firstFile.toString());
        assertThat(addRun.err()).isEmpty();
        assertThat(addRun.code()).isZero();
        assertThat(TopologyDocument.read(firstFile).epoch()).isEqualTo(2);

        Path secondFile = folder.resolve("second.json");
        CommandRun removeRun = CommandRun.of(
                "plan", "-t", firstFile.toString(), "--remove", "a", "--save", secondFile.toString(), "--json");
        assertThat(removeRun.code()).isZero();
        JsonNode plan = removeRun.json();
        Topology savedTopology = TopologyDocument.read(secondFile);
        assertThat(savedTopology.epoch()).isEqualTo(3);
        assertThat(savedTopology.nodes()).extracting(Node::id).containsExactly("b", "c", "d");
        Movement movement = Movement.of(Placement.of(TopologyDocument.read(firstFile)), Placement.of(savedTopology));
        assertThat(plan.get("moved").get("share").asDouble())
                .isEqualTo(movement.moved().toDouble());
        assertThat(movement.needless()).isEqualTo(Share.ZERO);
        assertThat(Balance.of(Placement.of(savedTopology)).maxOverMean().toDouble())
                .isLessThan(1.03);
    }

    @Test
    void warnsIfNoActiveNodeRemains() {
        CommandRun run = CommandRun.of("plan", "--nodes", "a", "--remove", "a");
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).isEqualTo("warning: no node with a positive weight remains, so no key has an owner\n");
    }

    @Test
    void aChangeThatChangesNothingKeepsTheEpoch() {
        CommandRun run = CommandRun.of("plan", "-t", ExampleFiles.path("three-zones.yaml"), "--weight", "store-a1=1");
        assertThat(run.code()).isZero();
        assertThat(run.text())
                .contains("(epoch 3, 6 nodes)", "the topologies are identical")
                .doesNotContain("epoch 4");
    }

    @Test
    void addingAndRemovingTheSameNodeIsRejected() {
        CommandRun run = CommandRun.of("plan", "--nodes", "a,b", "--add", "c", "--remove", "c");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .isEqualTo("clockwise plan: node \"c\" is in both --add and --remove: to modify it, use"
                        + " --weight, --zone or --address\n");
    }

    private String writeFile(String name, String... lines) throws IOException {
        return Files.writeString(folder.resolve(name), String.join("\n", lines) + "\n")
                .toString();
    }

    /** Using {@code --placement} gives the same plan as comparing with an equivalent topology document. */
    @Test
    void changesPlacementOfSameNodes() throws IOException {
        String sessions = ExampleFiles.path("sessions.yaml");
        CommandRun run = CommandRun.of("plan", "-t", sessions, "--placement", "rendezvous");
        assertThat(run.err())
                .isEqualTo("warning: 62.7 % of keys move between nodes that did not change (expected): the key hash"
                        + " changes\n");
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.lines())
                .startsWith(
                        sessions + " (epoch 1, 3 nodes) → after the change (epoch 2, 3 nodes)",
                        "  topology changed: rule twemproxy-ketama → rendezvous",
                        "  note: removed the \"name\" field from 3 nodes, because the rendezvous"
                                + " placement does not use it",
                        "  note: removed the \"order\" field from 3 nodes, because the rendezvous"
                                + " placement does not use it",
                        "",
                        "62.7 % of keys move (expected)",
                        "")
                .noneMatch(line -> line.contains("ideal") || line.contains("modulo"));
        String rendezvousFile = writeFile(
                "rendezvous.yaml",
                "clockwise: 1",
                "epoch: 2",
                "placement: { type: rendezvous }",
                "nodes:",
                "  - { id: session-1, address: \"10.0.0.1:6379\" }",
                "  - { id: session-2, address: \"10.0.0.2:6379\" }",
                "  - { id: session-3, address: \"10.0.0.3:6379\", weight: 2 }");
        Path savedFile = folder.resolve("next.yaml");
        JsonNode planFromFlag = CommandRun.of(
                        "plan", "-t", sessions, "--placement", "rendezvous", "--save", savedFile.toString(), "--json")
                .json();
        JsonNode planFromDocuments =
                CommandRun.of("plan", sessions, rendezvousFile, "--json").json();
        assertThat(planFromFlag.get("flows")).isEqualTo(planFromDocuments.get("flows"));
        assertThat(planFromFlag.get("changes")).isEqualTo(planFromDocuments.get("changes"));
        assertThat(planFromFlag.get("changes").get(0).get("from").asString())
                .as("the full text is in the JSON")
                .startsWith("twemproxy-ketama [hash=fnv1a_64, hashTag={}, key-hash=");
        assertThat(TopologyDocument.read(savedFile)).isEqualTo(TopologyDocument.read(Path.of(rendezvousFile)));
    }

    @Test
    void newPlacementWithPlannerGetsItsMap() {
        String adoptedFile = folder.resolve("adopted.yaml").toString();
        assertThat(CommandRun.of("adopt", ExampleFiles.path("sessions.yaml"), "--out", adoptedFile)
                        .code())
                .isZero();
        CommandRun tokens = CommandRun.of("plan", "-t", adoptedFile, "--placement", "tokens", "--add", "session-4");
        assertThat(tokens.lines())
                .contains(
                        "  topology changed: rule custom-ring → tokens",
                        "  session-4 joined",
                        "  the planner assigned new tokens to 3 nodes");
        CommandRun slots =
                CommandRun.of("plan", "-t", ExampleFiles.path("sessions.yaml"), "--placement", "slot-table", "--json");
        assertThat(slots.json().get("after").get("maxOverMean").asDouble()).isBetween(1.0, 1.001);
        CommandRun ring = CommandRun.of("plan", "-t", adoptedFile, "--placement", "ring");
        assertThat(ring.lines())
                .contains(
                        "  note: removed the \"points\" field from 3 nodes, because the ring placement does not use it");
    }

    @Test
    void ruleChangeShowsDifferingOptions() throws IOException {
        CommandRun run = CommandRun.of(
                "plan",
                "-t",
                ExampleFiles.path("sessions.yaml"),
                "--placement",
                "{ dialect: twemproxy-ketama, hash: md5 }");
        assertThat(run.lines())
                .contains(
                        "  topology changed: rule twemproxy-ketama with hashTag: \"{}\" → twemproxy-ketama with hash: md5");
        CommandRun sameRuleRun =
                CommandRun.of("plan", "-t", ExampleFiles.path("four-caches.yaml"), "--placement", "ring");
        assertThat(sameRuleRun.lines()).contains("  the topologies are identical");
        CommandRun points = CommandRun.of(
                "plan", "-t", ExampleFiles.path("four-caches.yaml"), "--placement", "{ type: ring, points: 320 }");
        assertThat(points.lines()).contains("  topology changed: rule ring with points: 160 → ring with points: 320");
    }

    @Test
    void newPlacementReportsMissingNodeFields() {
        String fourCachesFile = ExampleFiles.path("four-caches.yaml");
        assertThat(CommandRun.of("plan", "-t", fourCachesFile, "--placement", "nginx-hash")
                        .err())
                .contains("must have the \"order\" attribute in the nginx-hash placement");
        assertThat(CommandRun.of("plan", "-t", fourCachesFile, "--placement", "redis-cluster")
                        .err())
                .isEqualTo("clockwise plan: --placement redis-cluster requires each node to list its slots,"
                        + " and they cannot be generated: use a file that lists them, or a placement that"
                        + " assigns them automatically, such as slot-table\n");
        assertThat(CommandRun.of("plan", fourCachesFile, fourCachesFile, "--placement", "ring")
                        .err())
                .startsWith("clockwise plan: specify either two documents");
    }

    /** Operators know Redis Cluster nodes by address rather than by ID. An ambiguous address is rejected. */
    @Test
    void primaryCanBeRemovedByAddress() throws IOException {
        String cluster = writeFile(
                "cluster.yaml",
                "clockwise: 1",
                "placement: { dialect: redis-cluster }",
                "nodes:",
                "  - { id: aaaa, address: \"127.0.0.1:27101\", slots: \"0-5460\" }",
                "  - { id: bbbb, address: \"127.0.0.1:27102\", slots: \"5461-10922\" }",
                "  - { id: cccc, address: \"127.0.0.1:27103\", slots: \"10923-16383\" }");
        CommandRun run = CommandRun.of("plan", "-t", cluster, "--remove", "127.0.0.1:27103");
        assertThat(run.code()).isZero();
        assertThat(run.lines()).contains("  cccc left", "  the planner assigned new slots to 2 nodes");
        CommandRun weight = CommandRun.of("plan", "-t", cluster, "--weight", "127.0.0.1:27101=2");
        assertThat(weight.lines()).contains("  aaaa: weight 1 → 2");
        String duplicateAddressFile = writeFile(
                "twice.yaml",
                "clockwise: 1",
                "nodes: [{ id: a, address: \"h:1\" }, { id: b, address: \"h:1\" }, { id: c, address: \"redis://h:2\" }]");
        assertThat(CommandRun.of("plan", "-t", duplicateAddressFile, "--remove", "h:1")
                        .err())
                .isEqualTo("clockwise plan: --remove: node \"h:1\" is not in the topology\n");
        assertThat(CommandRun.of("plan", "-t", duplicateAddressFile, "--remove", "h:2")
                        .lines())
                .contains("  c left");
    }

    @Test
    void attributesThatDifferAreChanges() throws IOException {
        String firstFile = writeFile(
                "first.yaml",
                "clockwise: 1",
                "placement: { dialect: libmemcached-ketama }",
                "nodes: [{ id: a, server: \"10.0.0.1\" }, { id: b, server: \"10.0.0.2\" }]");
        String secondFile = writeFile(
                "second.yaml",
                "clockwise: 1",
                "placement: { dialect: libmemcached-ketama }",
                "nodes: [{ id: a, server: \"10.0.0.1\" }, { id: b, server: \"10.0.0.3\" }]");
        assertThat(CommandRun.of("plan", firstFile, secondFile).lines())
                .contains("  b: server 10.0.0.2 → 10.0.0.3")
                .doesNotContain("  the topologies are identical");
    }
}
