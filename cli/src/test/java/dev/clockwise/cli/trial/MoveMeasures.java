package dev.clockwise.cli.trial;

import static dev.clockwise.cli.trial.ResultTables.cell;
import static dev.clockwise.cli.trial.ResultTables.head;
import static dev.clockwise.cli.trial.ResultTables.median;
import static dev.clockwise.cli.trial.ResultTables.row;
import static dev.clockwise.cli.trial.ResultTables.spread;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.RedisBinary;
import dev.clockwise.testkit.EtcdEnsemble;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.store.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** The parts of {@code bench/move}. Each prints Markdown. The build does not run them, and no time is asserted. */
@TestMethodOrder(MethodOrderer.MethodName.class)
class MoveMeasures {

    private static final boolean QUICK = Boolean.getBoolean("clockwise.quick");
    private static final int SCALE = QUICK ? 20 : 1;
    private static final int ROUNDS = QUICK ? 1 : 3;
    private static final int MOVES = QUICK ? 2 : 20;
    private static final String COMPARISON_COLUMNS = "keys | tool | keys moved | whole command, s | move only, s"
            + " | keys/s | server CPU, s | relative speed of Clockwise, whole command | relative speed, move only";
    private static final Strings MILLION = new Strings(1_000_000 / SCALE, 100);
    private static final Strings FEW = new Strings(50_000 / SCALE, 100);

    /** A filled site with routers, and no proxy between them. */
    private static final class Stage implements AutoCloseable {
        final Site site = new Site();
        final List<Integer> ports = new ArrayList<>();
        private final RedisBinary binary;
        private String source = "";
        private int size = 4;

        Stage() throws IOException {
            this(RedisServer.version());
        }

        Stage(RedisBinary binary) throws IOException {
            this.binary = binary;
        }

        void start(String store, int routers, Strings strings) throws Exception {
            source = switch (store) {
                case "ZooKeeper" -> new Keepers(site, null).source();
                case "etcd" -> site.own(EtcdEnsemble.start(3)).storeUri("/site");
                default -> site.file("topology.yaml").toString();
            };
            site.publish(source, site.startServers(binary));
            for (int server = 0; server < 4; server++) {
                strings.fill(site.servers.get(server), site.keysOf(server, 4));
            }
            for (int port : FreePorts.take(routers)) {
                site.startRouter("router-" + port, port, source, "").program().awaitLine("serving");
                ports.add(port);
            }
        }

        /** Routers and stores in service have run for long. New ones would compile their code during the moves. */
        void runIn() throws IOException {
            if (source.startsWith("zk:")) {
                try (Store store = Stores.open(source + "-other")) {
                    for (long i = 1; i <= 3_000 / SCALE; i++) {
                        byte[] bytes = new byte[500];
                        store.replace(store.read().orElse(null), bytes, Map.of(i, bytes), Set.of(i - 1));
                    }
                }
            }
            for (int port : ports) {
                try (TestClient talk = new TestClient(port)) {
                    for (String write : FEW.writes(key -> true)) {
                        talk.call(write);
                    }
                }
            }
        }

        Probe probe(int router, List<String> commands, int depth) throws IOException {
            return site.own(new Probe(ports.get(router), commands, depth));
        }

        /** To five nodes, and the next time back to four. */
        Timing move(String... options) throws Exception {
            size = size == 4 ? 5 : 4;
            return Timing.of(site, () -> follow(site.startMove(source, size, options)));
        }

        /** The report comes at the end of the move, and describes how long it took. */
        private static Probe.Span follow(Program move) throws InterruptedException {
            String firstLine = move.awaitLine("\\{");
            long end = System.nanoTime();
            Matcher took = Pattern.compile("\"tookMillis\": ?([0-9.]+)").matcher(firstLine + move.awaitSuccess());
            assertThat(took.find()).as("the time in the report of %s", move).isTrue();
            return new Probe.Span(end - Math.round(Double.parseDouble(took.group(1)) * 1e6), end);
        }

        String direction() {
            return size == 5 ? "4 to 5" : "5 to 4";
        }

        @Override
        public void close() {
            site.close();
        }
    }

    @Test
    void reshard() throws Exception {
        head(
                "Beside Redis Cluster and Valkey",
                "A fifth node joins four, without clients. Deletes are included. Rounds, in turns and on new servers: "
                        + ROUNDS
                        + ". Each figure is the median, and the range is behind it. Aims: twice the rate of reshard, and 0.4 of Valkey's with small keys.",
                COMPARISON_COLUMNS);
        for (Strings strings : List.of(MILLION, new Strings(200_000 / SCALE, 16 << 10))) {
            List<Timing> ours = new ArrayList<>();
            List<Timing> usual = new ArrayList<>();
            List<Timing> deep = new ArrayList<>();
            List<Timing> valkey = new ArrayList<>();
            List<Timing> oursOnValkey = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                try (Stage stage = new Stage()) {
                    stage.start("file", 1, strings);
                    ours.add(stage.move());
                }
                usual.add(Reshard.byRedisCli(strings, 10));
                deep.add(Reshard.byRedisCli(strings, 1000));
                oursOnValkey.add(moveOnValkey(strings));
                valkey.add(Reshard.byValkey(strings));
            }
            compare(strings, "clockwise move", ours, ours);
            compare(strings, "reshard, pipeline 10 (default)", usual, ours);
            compare(strings, "reshard, pipeline 1,000", deep, ours);
            compare(strings, "clockwise move on Valkey", oursOnValkey, oursOnValkey);
            compare(strings, "Valkey, CLUSTER MIGRATESLOTS", valkey, oursOnValkey);
        }
    }

    @Test
    void valkey() throws Exception {
        head(
                "Comparison with Valkey",
                "A fifth node joins four, without clients. Both tools run on Valkey, in turns.",
                COMPARISON_COLUMNS);
        List<Timing> ours = new ArrayList<>();
        List<Timing> valkey = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            ours.add(moveOnValkey(MILLION));
            valkey.add(Reshard.byValkey(MILLION));
        }
        compare(MILLION, "clockwise move on Valkey", ours, ours);
        compare(MILLION, "Valkey, CLUSTER MIGRATESLOTS", valkey, ours);
    }

    private static Timing moveOnValkey(Strings strings) throws Exception {
        try (Stage stage = new Stage(OtherServers.valkey())) {
            stage.start("file", 1, strings);
            return stage.move();
        }
    }

    private static void compare(Strings strings, String who, List<Timing> runs, List<Timing> ours) {
        row(
                strings,
                who,
                runs.get(0).keys(),
                spread(runs, run -> run.whole().seconds()),
                spread(runs, run -> run.own().seconds()),
                Math.round(median(runs, Timing::ownRate)),
                median(runs, Timing::serverSeconds),
                median(ours, Timing::wholeRate) / median(runs, Timing::wholeRate),
                median(ours, Timing::ownRate) / median(runs, Timing::ownRate));
    }

    @Test
    void waits() throws Exception {
        head(
                "The longest wait of a command",
                MOVES + " moves, there and back. Keys: " + FEW
                        + ". At each of three routers, a client writes a moving key"
                        + " every millisecond. A move counts with the longest wait of any client. Stores have three members.",
                "source | median (best to worst), ms | aim for the median | longest in 2 s without a move | errors");
        for (String store : List.of("ZooKeeper", "etcd", "file")) {
            try (Stage stage = new Stage()) {
                stage.start(store, 3, FEW);
                stage.runIn();
                List<Probe> probes = new ArrayList<>();
                while (probes.size() < 3) {
                    probes.add(stage.probe(probes.size(), FEW.writes(stage.site.movingKeys()), 1));
                }
                warmUp();
                Probe.Span calm = rest(2);
                List<Probe.Span> moves = new ArrayList<>();
                while (moves.size() < MOVES) {
                    moves.add(stage.move().own());
                }
                ToDoubleFunction<Probe.Span> longest = span -> probes.stream()
                        .mapToDouble(probe -> probe.longestMillis(span))
                        .max()
                        .orElseThrow();
                row(
                        store,
                        spread(moves, longest),
                        store.equals("file") ? 200 : 50,
                        longest.applyAsDouble(calm),
                        probes.stream().mapToInt(Probe::errors).sum());
            }
        }
    }

    @Test
    void others() throws Exception {
        head(
                "Light traffic, at the default and with --throttle 1ms",
                "Keys: " + MILLION
                        + ". A fifth node joins four. Through one router, a client writes a key that stays every"
                        + " millisecond, and another a key that moves. Each move is the first of a new router and new servers,"
                        + " and is followed by as much time without a move. Rounds, in turns: " + ROUNDS
                        + ". Waits are in ms. Aim: the default takes at most 1.5 times as long.",
                "throttle | whole command, s | the move itself, s | times as long as with 1ms | p99 without | p99 with"
                        + " | longest wait without | longest wait, key that stays | longest wait, key that moves");
        List<Felt> usual = new ArrayList<>();
        List<Felt> loose = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            usual.add(underLightTraffic());
            loose.add(underLightTraffic("--throttle", "1ms"));
        }
        report("default", usual, loose);
        report("1ms", loose, loose);
    }

    /** What two clients felt of a move, in milliseconds. All but the last figure are of the keys that stay. */
    private record Felt(
            Timing move, double calmP99, double p99, double calmLongest, double longest, double longestMoving) {}

    private static Felt underLightTraffic(String... options) throws Exception {
        try (Stage stage = new Stage()) {
            stage.start("file", 1, MILLION);
            stage.runIn();
            Probe staying =
                    stage.probe(0, MILLION.writes(stage.site.movingKeys().negate()), 1);
            Probe moving = stage.probe(0, MILLION.writes(stage.site.movingKeys()), 1);
            warmUp();
            Timing move = stage.move(options);
            rest(1); // the servers may still free memory
            Probe.Span calm = rest(move.whole().seconds() * SCALE);
            assertThat(staying.errors() + moving.errors()).isZero();
            return new Felt(
                    move,
                    staying.percentileMillis(calm, 99),
                    staying.percentileMillis(move.whole(), 99),
                    staying.longestMillis(calm),
                    staying.longestMillis(move.whole()),
                    moving.longestMillis(move.whole()));
        }
    }

    private static void report(String throttle, List<Felt> runs, List<Felt> loose) {
        ToDoubleFunction<Felt> own = run -> run.move().own().seconds();
        row(
                throttle,
                spread(runs, run -> run.move().whole().seconds()),
                spread(runs, own),
                median(runs, own) / median(loose, own),
                spread(runs, Felt::calmP99),
                spread(runs, Felt::p99),
                spread(runs, Felt::calmLongest),
                spread(runs, Felt::longest),
                spread(runs, Felt::longestMoving));
    }

    @Test
    void writes() throws Exception {
        head(
                "30,000 writes a second on a node that gives",
                "Keys: " + MILLION
                        + ". On the way there, a fifth of the written keys moves. On the way back, all of them"
                        + " move. Aim: the move ends.",
                "move | keys moved | took, s | writes a second meanwhile | longest wait, ms | errors");
        try (Stage stage = new Stage()) {
            stage.start("file", 1, MILLION);
            for (Predicate<String> atSource : List.of(stage.site.keysOf(0, 4), stage.site.movingKeys())) {
                try (Probe load = stage.probe(0, MILLION.writes(atSource), 30)) {
                    warmUp();
                    Timing move = stage.move();
                    row(
                            stage.direction(),
                            move.keys(),
                            move.own().seconds(),
                            Math.round(load.commandsASecond(move.own())),
                            load.longestMillis(move.own()),
                            load.errors());
                }
            }
        }
    }

    @Test
    void hash() throws Exception {
        int fields = 1_000_000 / SCALE;
        head(
                "A big hash under writes",
                "It has " + cell(fields) + " fields and moves, on ZooKeeper. Other keys: " + FEW
                        + ". Three clients write every"
                        + " millisecond. Their longest waits are in ms. Aim: 50 at most on other keys.",
                "move | took, s | keys that stay | other keys that move | the hash | errors so far");
        try (Stage stage = new Stage()) {
            stage.start("ZooKeeper", 1, FEW);
            stage.runIn();
            Predicate<String> moves = stage.site.movingKeys();
            String hash = Stream.iterate(0, i -> i + 1)
                    .map(i -> "hash:" + i)
                    .filter(moves.and(stage.site.keysOf(0, 4)))
                    .findFirst()
                    .orElseThrow();
            IntFunction<String> write = i -> "HSET " + hash + " field:" + i + " value-of-field-" + i;
            Strings.send(
                    stage.site.servers.get(0),
                    fields,
                    i -> TestClient.request(TestClient.splitArguments(write.apply(i))));
            Probe staying = stage.probe(0, FEW.writes(moves.negate()), 1);
            Probe moving = stage.probe(0, FEW.writes(moves), 1);
            Probe big =
                    stage.probe(0, IntStream.range(0, 10_000).mapToObj(write).toList(), 1);
            warmUp();
            for (int i = 0; i <= ROUNDS; i++) {
                Probe.Span move = stage.move().own();
                row(
                        stage.direction(),
                        move.seconds(),
                        staying.longestMillis(move),
                        moving.longestMillis(move),
                        big.longestMillis(move),
                        staying.errors() + moving.errors() + big.errors());
            }
            try (TestClient talk = new TestClient(stage.ports.get(0))) {
                assertThat(talk.call("HLEN " + hash)).isEqualTo(":" + fields + "\r\n");
            }
        }
    }

    /** Collects the garbage of the preparation, and gives the routers time to compile. */
    private static void warmUp() throws InterruptedException {
        System.gc();
        rest(3);
    }

    private static Probe.Span rest(double seconds) throws InterruptedException {
        long begin = System.nanoTime();
        Thread.sleep(Math.round(1000 * seconds / SCALE));
        return new Probe.Span(begin, System.nanoTime());
    }
}
