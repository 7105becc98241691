package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.EtcdEnsemble;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.Talk;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.store.Store;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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
    private static final Strings MILLION = new Strings(1_000_000 / SCALE, 100);
    private static final Strings FEW = new Strings(50_000 / SCALE, 100);

    /** A filled site with routers, and no proxy between them. */
    private static final class Stage implements AutoCloseable {
        final Site site = new Site();
        final List<Integer> ports = new ArrayList<>();
        private String source = "";
        private int size = 4;

        Stage() throws IOException {}

        void start(String store, int routers, Strings strings) throws Exception {
            source = switch (store) {
                case "ZooKeeper" -> new Keepers(site, null).source();
                case "etcd" -> site.own(EtcdEnsemble.start(3)).name("/site");
                default -> site.file("topology.yaml").toString();
            };
            site.publish(source, site.startServers());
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
                try (Talk talk = new Talk(port)) {
                    for (String write : FEW.writes(key -> true)) {
                        talk.ask(write);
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
            return Timing.of(site, () -> site.startMove(source, size, options), Stage::follow);
        }

        /** The report comes at the end of the move, and tells how long it took. */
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
                "Beside redis-cli --cluster reshard",
                "A fifth node joins four, without clients. Deletes are included. Rounds, in turns and on new servers: "
                        + ROUNDS
                        + ". Each figure is the median, and the range is behind it. Aim: twice the keys a second of reshard.",
                "keys | who | moved | whole command, s | the move itself, s | its keys a second | servers' processor, s"
                        + " | clockwise is so many times as fast: whole | itself");
        for (Strings strings : List.of(MILLION, new Strings(200_000 / SCALE, 16 << 10))) {
            List<Timing> ours = new ArrayList<>();
            List<Timing> usual = new ArrayList<>();
            List<Timing> deep = new ArrayList<>();
            for (int round = 0; round < ROUNDS; round++) {
                try (Stage stage = new Stage()) {
                    stage.start("file", 1, strings);
                    ours.add(stage.move());
                }
                usual.add(Reshard.run(strings, 10));
                deep.add(Reshard.run(strings, 1000));
            }
            compare(strings, "clockwise move", ours, ours);
            compare(strings, "reshard, pipeline 10 (default)", usual, ours);
            compare(strings, "reshard, pipeline 1,000", deep, ours);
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
        headOfOthers("Commands on other keys", MILLION, "Each first move has a new router and new servers.");
        for (int round = 1; round <= ROUNDS; round++) {
            try (Bystander client = new Bystander(MILLION)) {
                client.sitThrough("first move");
                if (round == ROUNDS) {
                    client.sitThrough("second move");
                    client.sitThrough("`--throttle 1ms`", "--throttle", "1ms");
                    client.sitThrough("`--throttle 1ms`", "--throttle", "1ms");
                }
            }
        }
    }

    @Test
    void small() throws Exception {
        headOfOthers("Commands on other keys, in small moves", FEW, "One router makes all moves.");
        try (Bystander client = new Bystander(FEW)) {
            for (int move = 1; move <= MOVES; move++) {
                client.sitThrough("move " + move);
            }
            client.tellOfAll();
        }
    }

    private static void headOfOthers(String title, Strings strings, String routers) {
        head(
                title,
                "Keys: " + strings
                        + ". A client writes a key that stays every millisecond, through one router. Another one does so with"
                        + " keys that move. " + routers + " Each whole command is followed by as"
                        + " much time without a move. Quiet seconds are those in which the host took 10 ms at most from this"
                        + " virtual machine. Waits are in ms. Aim: with the default throttle, p99 rises by 0.5 at most.",
                "move | nodes | took, s | quiet seconds of it | p50 without | p50 with | p99 without | p99 with"
                        + " | rise of p99 | in quiet seconds | p99.9 without | p99.9 with");
    }

    /** A client of keys that stay, on a stage of its own. It compares each move with as much time without one. */
    private static final class Bystander implements AutoCloseable {
        private final Stage stage = new Stage();
        private final StolenTime stolen = new StolenTime();
        private final List<Probe.Span> moves = new ArrayList<>();
        private final List<Probe.Span> calms = new ArrayList<>();
        private final Probe probe;
        private final Probe moving;

        Bystander(Strings strings) throws Exception {
            try {
                stage.start("file", 1, strings);
                stage.runIn();
                probe = stage.probe(0, strings.writes(stage.site.movingKeys().negate()), 1);
                moving = stage.probe(0, strings.writes(stage.site.movingKeys()), 1);
                warmUp();
                rest(30); // else the first move pays for the router's start
            } catch (Exception | AssertionError e) {
                close();
                throw e;
            }
        }

        void sitThrough(String name, String... options) throws Exception {
            Probe.Span move = stage.move(options).whole();
            rest(1); // the servers may still tidy up
            Probe.Span calm = rest(move.seconds() * SCALE);
            moves.add(move);
            calms.add(calm);
            tell(name, stage.direction(), List.of(move), List.of(calm));
            assertThat(probe.errors() + moving.errors()).isZero();
        }

        void tellOfAll() {
            tell("all together", "", moves, calms);
        }

        private void tell(String name, String direction, List<Probe.Span> move, List<Probe.Span> calm) {
            List<Probe.Span> quietCalm = stolen.quiet(calm);
            List<Probe.Span> quietMove = stolen.quiet(move);
            double without = probe.percentileMillis(calm, 99);
            double with = probe.percentileMillis(move, 99);
            row(
                    name,
                    direction,
                    move.stream().mapToDouble(Probe.Span::seconds).sum(),
                    quietMove.stream().mapToDouble(Probe.Span::seconds).sum(),
                    probe.percentileMillis(calm, 50),
                    probe.percentileMillis(move, 50),
                    without,
                    with,
                    with - without,
                    quietMove.isEmpty() || quietCalm.isEmpty()
                            ? "none"
                            : cell(probe.percentileMillis(quietMove, 99) - probe.percentileMillis(quietCalm, 99)),
                    probe.percentileMillis(calm, 99.9),
                    probe.percentileMillis(move, 99.9));
        }

        @Override
        public void close() {
            stolen.close();
            stage.close();
        }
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
            for (Predicate<String> atGiver : List.of(stage.site.keysOf(0, 4), stage.site.movingKeys())) {
                try (Probe load = stage.probe(0, MILLION.writes(atGiver), 30)) {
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
            Strings.send(stage.site.servers.get(0), fields, i -> Talk.request(Talk.words(write.apply(i))));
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
            try (Talk talk = new Talk(stage.ports.get(0))) {
                assertThat(talk.ask("HLEN " + hash)).isEqualTo(":" + fields + "\r\n");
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

    private static <T> double median(List<T> runs, ToDoubleFunction<T> figure) {
        double[] all = runs.stream().mapToDouble(figure).sorted().toArray();
        return (all[(all.length - 1) / 2] + all[all.length / 2]) / 2;
    }

    private static <T> String spread(List<T> runs, ToDoubleFunction<T> figure) {
        var all = runs.stream().mapToDouble(figure).summaryStatistics();
        return cell(median(runs, figure)) + " (" + cell(all.getMin()) + " to " + cell(all.getMax()) + ")";
    }

    private static void head(String title, String text, String columns) {
        System.out.println("\n## " + title + "\n\n" + text + "\n\n| " + columns + " |\n|"
                + columns.replaceAll("[^|]+", "---") + "|");
    }

    private static void row(Object... cells) {
        System.out.println(Stream.of(cells).map(MoveMeasures::cell).collect(Collectors.joining(" | ", "| ", " |")));
    }

    private static String cell(Object value) {
        if (value instanceof Double figure) {
            return String.format(Locale.ROOT, "%,.2f", figure);
        }
        return value instanceof Number count ? String.format(Locale.ROOT, "%,d", count.longValue()) : value.toString();
    }
}
