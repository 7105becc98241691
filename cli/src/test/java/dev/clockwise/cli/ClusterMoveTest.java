package dev.clockwise.cli;

import static dev.clockwise.mover.cluster.ClusterNodes.PASSWORD;
import static dev.clockwise.mover.cluster.ClusterNodes.ask;
import static dev.clockwise.mover.cluster.ClusterNodes.askAll;
import static dev.clockwise.mover.cluster.ClusterNodes.assertAgree;
import static dev.clockwise.mover.cluster.ClusterNodes.id;
import static dev.clockwise.mover.cluster.ClusterNodes.server;
import static dev.clockwise.mover.cluster.ClusterNodes.until;
import static dev.clockwise.mover.cluster.ClusterNodes.view;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.router.cluster.ClusterMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands on a shared, password-protected Redis Cluster. Each test must restore the slot assignment. */
@Tag("long")
@ExtendWith(StateFolder.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class ClusterMoveTest {
    /** The slot of the tag {@code {b}}, which the first primary owns. */
    private static final int SLOT = 3300;

    private LocalCluster cluster;
    private LocalRedis first;
    private LocalRedis second;
    private String name;
    private List<List<ClusterMember.Range>> table;

    @BeforeAll
    void start() throws Exception {
        cluster = LocalCluster.start(
                2, 0, "--requirepass", PASSWORD, "--masterauth", PASSWORD, "--cluster-node-timeout", "15000");
        first = cluster.primaries().get(0);
        second = cluster.primaries().get(1);
        name = cluster.name().replace("//", "//:" + PASSWORD + "@");
        table = table();
    }

    @AfterEach
    void assertClusterIsRestored() {
        cluster.primaries().forEach(primary -> ask(primary, "FLUSHALL"));
        assertThat(table()).isEqualTo(table);
        assertAgree(cluster.primaries());
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private List<List<ClusterMember.Range>> table() {
        return cluster.primaries().stream()
                .map(primary -> view(primary).self().slots())
                .toList();
    }

    private CommandRun run(int code, String verb, String options) {
        CommandRun run = CommandRun.expecting(code, (verb + " -t " + name + " " + options).strip());
        assertThat(run.text() + run.err()).doesNotContain(PASSWORD);
        return run;
    }

    /** Stores about this many keys on the first primary. It sends twice as many, because it owns only some slots. */
    private void fill(int keys) {
        askAll(
                first,
                IntStream.range(0, 2 * keys)
                        .mapToObj(key -> "SET k" + key + " v")
                        .toList());
    }

    @Test
    void planShowsSlotRangesFirstAndHidesCredentials(@TempDir Path folder) throws IOException {
        Path saved = folder.resolve("next.yaml");
        Path page = folder.resolve("plan.html");
        String change = "--add 127.0.0.1:1=2";
        assertThat(run(0, "plan", change + " --save " + saved + " --html " + page)
                        .lines())
                .startsWith("8,192 slots move:");
        assertThat(Files.readString(saved) + Files.readString(page))
                .contains(server(first))
                .doesNotContain(PASSWORD);
        assertThat(run(0, "plan", change + " --json").json().get("slots"))
                .hasSize(2)
                .allSatisfy(transfer -> assertThat(transfer.get("ranges")).hasSize(1));
        assertThat(CommandRun.expecting(0, "plan " + name + " " + saved).lines())
                .startsWith("8,192 slots move:");
        assertThat(CommandRun.expecting(1, "diff " + name + " " + saved).text()).doesNotContain(PASSWORD);
        assertThat(CommandRun.expecting(2, "move " + name + " " + saved).err())
                .contains("BEFORE and AFTER are not supported with cluster://");
    }

    @ParameterizedTest
    @CsvSource({"owner, {b}", "explain, {b}", "explain, {b} --json", "balance, --json"})
    void readOnlyCommandsReportTheClusterOwner(String verb, String options) {
        assertThat(run(0, verb, options).text()).contains(server(first));
    }

    @Test
    void targetWithoutTheSourcesNotificationsIsARisk() {
        ask(first, "CONFIG SET notify-keyspace-events Egx");
        try {
            assertThat(run(1, "move", "--yes --json --weight " + server(second) + "=2")
                            .json()
                            .findValue("findings"))
                    .anySatisfy(finding -> {
                        assertThat(finding.get("name").asString()).isEqualTo("notifications");
                        assertThat(finding.get("nodes")).hasToString("[\"" + server(second) + "\"]");
                    });
        } finally {
            ask(first, "CONFIG SET notify-keyspace-events g"); // without K or E, nothing is published
        }
    }

    @Test
    void compareAcceptsACluster() {
        assertThat(run(0, "compare", "").text()).contains("2 nodes");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            move | --reverse --max-pause 1s | --max-pause is not supported with cluster://
            plan | --add 127.0.0.1:1 --apply | --apply is not supported with cluster://
            plan | --placement ring | --placement is not supported with cluster://
            move | --zone a=b | --zone is not supported with cluster://
            move | --replace a=b | use --add NEW --remove OLD
            move | --replicas 2 | --replicas is not supported with cluster://
            move | --reverse --no-save | --no-save is not supported with cluster://
            move | --reverse --patience 2 | --patience is not supported with cluster://
            move | --reverse --throttle 1ms | --throttle in ms is not supported with cluster://
            move | --add cache-5 | as HOST:PORT (was "cache-5")
            move | --add redis://:s3cret@127.0.0.1:1 | credentials and TLS settings come from -t
            move | --weight 127.0.0.1:1=2 | or write --add 127.0.0.1:1=2
            move | --add 127.0.0.1:1 --remove 127.0.0.1:1 | is named twice
            audit | --json | use clockwise check
            recover | --yes | clockwise check
            topology show | --json | clockwise check
            topology history | --json | clockwise check
            topology routers | --json | clockwise check
            """)
    void unsupportedOptionsAreRejectedInOneLine(String verb, String options, String line) {
        assertThat(run(2, verb, options).err()).hasLineCount(1).contains(line);
    }

    @Test
    void addedNodeMustBeAnEmptyClusterNode() throws Exception {
        try (LocalRedis plain = LocalRedis.start("--requirepass", PASSWORD);
                LocalRedis other = cluster.startSpare()) {
            assertThat(run(2, "move", "--yes --add " + server(plain)).text())
                    .contains("start it with cluster-enabled yes");
            ask(other, "CLUSTER ADDSLOTS 1");
            assertThat(run(2, "move", "--yes --add " + server(other)).text()).contains("belongs to another cluster");
        }
        assertThat(run(2, "move", "--yes --remove " + server(first) + " --weight " + server(second) + "=0")
                        .err())
                .contains("keep one");
    }

    @Test
    void preflightReportsBigKeysAndInsufficientMemory() {
        ask(first, "SETRANGE {b}big 3000000 x");
        ask(second, "CONFIG SET maxmemory 3mb");
        CommandRun run = run(1, "move", "--yes --remove " + server(first));
        ask(second, "CONFIG SET maxmemory 0");
        assertThat(run.text()).contains("{b}big", "risk (memory): " + server(second));
        assertThat(run(1, "move", "--remove " + server(first)).err()).contains("add --yes");
    }

    @Test
    void aNodeJoinsIsDrainedReturnsAndLeaves() throws Exception {
        fill(2000);
        String keys = ask(first, "DBSIZE");
        try (LocalRedis joiner = cluster.startSpare()) {
            String add = "--yes --add localhost:" + joiner.port() + "=0.01";
            assertThat(run(0, "move", add + " --json")
                            .json()
                            .at("/outcome/slots")
                            .asInt())
                    .isBetween(81, 82);
            assertThat(run(0, "move", add).text()).contains("Nothing to move.");
            assertThat(ask(joiner, "DBSIZE")).isNotEqualTo("0");
            run(0, "move", "--yes --reverse");
            assertThat(table()).isEqualTo(table);
            assertThat(view(joiner).members()).hasSize(1);
            assertThat(run(0, "move", "--remove " + server(joiner)).text())
                    .contains("is not in the cluster", "Nothing to move.");
        }
        assertThat(ask(first, "DBSIZE")).isEqualTo(keys);
    }

    @Test
    void onlySeedNodeCanLeaveAndRejoin() throws Exception {
        try (LocalRedis joiner = cluster.startSpare()) {
            run(0, "move", "--yes --add " + server(joiner) + "=0.001");
            String move = "move --yes -t cluster://:" + PASSWORD + "@" + server(joiner);
            CommandRun.expecting(0, move + " --remove " + server(joiner));
            CommandRun.expecting(0, move + " --reverse");
            assertThat(view(joiner).self().slotCount()).isPositive();
            run(0, "move", "--yes --reverse");
        }
    }

    @Test
    void aSecondMoverIsRefusedAndCancelEndsTheFirst() {
        fill(4000);
        CompletableFuture<CommandRun> slow = CompletableFuture.supplyAsync(
                () -> run(1, "move", "--yes --throttle 2keys/s --weight " + server(second) + "=2"),
                task -> new Thread(task).start());
        until("a slot has moved", () -> slow.isDone() || !table().equals(table));
        assertThat(run(2, "move", "--yes --weight " + server(first) + "=2").err())
                .contains("another move of this cluster is running");
        run(0, "move", "--cancel");
        assertThat(slow.join().text()).contains("no slot is migrating", "The move is unfinished");
        assertThat(table()).isNotEqualTo(table);
        run(0, "move", "--yes --reverse");
    }

    @Test
    void anOpenSlotIsNamedByCheckAndAFailedCancelReportsItsCause() {
        askAll(second, List.of("CLUSTER SETSLOT " + SLOT + " IMPORTING " + id(first), "ASKING", "SET {b}old old"));
        assertThat(run(1, "check", "").text()).contains("open-slots", "slots are being migrated: " + SLOT);
        assertThat(run(2, "move", "--cancel").err()).contains("such as \"{b}old\"");
        askAll(second, List.of("ASKING", "DEL {b}old"));
        run(0, "move", "--yes --weight " + server(first) + "=1");
    }

    @Test
    void checkReportsClusterFindings() {
        assertThat(run(1, "check", "--json").json().get("findings").findValuesAsString("name"))
                .containsExactly("no-replica", "full-coverage", "no-hot-key-strategy", "no-load-check");
        ask(first, "CLUSTER DELSLOTS " + SLOT);
        assertThat(run(1, "check", "").text()).contains("nodes-disagree", "uncovered-slots", "owns slots " + SLOT);
        ask(first, "CLUSTER ADDSLOTS " + SLOT);
        until(
                "the cluster serves",
                () -> ask(first, "CLUSTER INFO").contains("cluster_state:ok")
                        && ask(second, "CLUSTER INFO").contains("cluster_state:ok"));
    }
}
