package dev.clockwise.cli.trial;

import static dev.clockwise.cli.trial.ResultTables.formatCell;
import static dev.clockwise.cli.trial.ResultTables.median;
import static dev.clockwise.cli.trial.ResultTables.medianAndRange;
import static dev.clockwise.cli.trial.ResultTables.printHeader;
import static dev.clockwise.cli.trial.ResultTables.printRow;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.OtherServers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The benchmark of {@code bench/move large}. It is not part of the build, and asserts no timings. */
class MoveLargeMeasures {
    private static final boolean QUICK = Boolean.getBoolean("clockwise.quick");
    private static final int ROUNDS = QUICK ? 1 : 3;
    private static final StringDataset DATASET = new StringDataset(QUICK ? 50_000 : 6_000_000, 100);
    private static final List<String> DIRECTIONS = List.of("add a fifth node", "remove it");

    /** The start of the line with which the mover announces each phase, and of its final report. */
    private static final List<String> PHASE_LINES =
            List.of("preparing", "copying", "comparing", "switching", "deleting", "\\{");

    /** Runs its arguments, and then prints their user and system CPU time in seconds. */
    private static final List<String> TIMED =
            List.of("env", "LC_ALL=C", "bash", "-c", "TIMEFORMAT='cpu %U %S'; time \"$@\"", "bash");

    private record Move(MoveTiming timing, double moverCpuSeconds, List<Double> phaseSeconds) {}

    /** The lists have one element for each of the {@link #DIRECTIONS}. */
    private record Round(MoveTiming scan, List<Move> idleMoves, List<Double> clientP99Millis) {}

    @Test
    void large() throws Exception {
        List<List<MoveTiming>> valkeyRounds = new ArrayList<>();
        Map<String, List<Round>> roundsByBuild = new LinkedHashMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            valkeyRounds.add(ClusterReshardBaseline.timeValkeyAddAndRemove(DATASET));
            for (var build : MoveScaleMeasures.builds().entrySet()) {
                roundsByBuild
                        .computeIfAbsent(build.getKey(), unused -> new ArrayList<>())
                        .add(runRound(build.getValue()));
            }
        }
        printHeader(
                "Large moves",
                "Keys: " + DATASET + ", on Valkey. Rounds, in turns and on new servers: " + ROUNDS
                        + ". The p99 is from a repeat of the move, during which a client writes a key every millisecond."
                        + " All else is without clients.",
                "move | tool | keys moved | whole command, s | move only, s | server CPU, s | mover CPU, s"
                        + " | keys/s relative to Valkey, move only"
                        + " | prepare / copy / compare / switch / delete, s | p99, ms");
        for (int i = 0; i < DIRECTIONS.size(); i++) {
            int direction = i;
            List<MoveTiming> valkey =
                    valkeyRounds.stream().map(moves -> moves.get(direction)).toList();
            printBaseline(DIRECTIONS.get(direction), "CLUSTER MIGRATESLOTS", valkey);
            roundsByBuild.forEach((build, rounds) -> printMoves(direction, build, rounds, valkey));
        }
        printBaseline(
                "none",
                "SCAN of all keys",
                roundsByBuild.values().stream()
                        .flatMap(List::stream)
                        .map(Round::scan)
                        .toList());
    }

    private static void printBaseline(String move, String tool, List<MoveTiming> runs) {
        printRow(
                move,
                tool,
                runs.get(0).movedKeys(),
                "",
                medianAndRange(runs, run -> run.moveTime().seconds()),
                median(runs, MoveTiming::serverCpuSeconds),
                "",
                "",
                "",
                "");
    }

    private static void printMoves(int direction, String build, List<Round> rounds, List<MoveTiming> valkey) {
        List<Move> moves =
                rounds.stream().map(round -> round.idleMoves().get(direction)).toList();
        List<MoveTiming> timings = moves.stream().map(Move::timing).toList();
        printRow(
                DIRECTIONS.get(direction),
                "clockwise move, " + build,
                timings.get(0).movedKeys(),
                median(timings, run -> run.commandTime().seconds()),
                medianAndRange(timings, run -> run.moveTime().seconds()),
                median(timings, MoveTiming::serverCpuSeconds),
                medianAndRange(moves, Move::moverCpuSeconds),
                median(timings, MoveTiming::moveKeysPerSecond) / median(valkey, MoveTiming::moveKeysPerSecond),
                IntStream.range(0, PHASE_LINES.size() - 1)
                        .mapToObj(phase -> formatCell(
                                median(moves, move -> move.phaseSeconds().get(phase))))
                        .collect(Collectors.joining(" / ")),
                medianAndRange(rounds, round -> round.clientP99Millis().get(direction)));
    }

    private static Round runRound(List<String> launcher) throws Exception {
        try (Deployment deployment = new Deployment()) {
            String topologyUri = deployment.file("topology.yaml").toString();
            deployment.publishInitialTopology(topologyUri, deployment.startServers(OtherServers.valkey()));
            int port = FreePorts.take(1).get(0);
            deployment
                    .startRouter(launcher, "router", port, topologyUri, "")
                    .process()
                    .awaitLine("serving");
            List<String> writes = DATASET.setCommands(key -> true);
            try (LatencyProbe warmUp = new LatencyProbe(port, writes, 4)) {
                for (int server = 0; server < 4; server++) {
                    DATASET.populate(deployment.servers.get(server), deployment.keysOwnedBy(server, 4));
                }
                assertThat(warmUp.errorCount()).isZero();
            }
            MoveTiming scan = MoveTiming.measure(deployment, () -> scanAll(deployment));
            List<String> command = ChildProcess.withArguments(launcher, "move", "-t", topologyUri, "--yes", "--json");
            List<Move> idleMoves = List.of(move(deployment, command, 5), move(deployment, command, 4));

            List<Double> p99Millis = new ArrayList<>();
            System.gc();
            try (LatencyProbe probe = new LatencyProbe(port, writes, 1)) {
                for (int nodeCount : List.of(5, 4)) {
                    p99Millis.add(probe.percentileMillis(
                            move(deployment, command, nodeCount).timing().moveTime(), 99));
                }
                assertThat(probe.errorCount()).isZero();
            }
            return new Round(scan, idleMoves, p99Millis);
        }
    }

    private static Move move(Deployment deployment, List<String> command, int nodeCount) throws Exception {
        List<String> timed = Stream.of(TIMED, command, deployment.changeTo(nodeCount))
                .flatMap(List::stream)
                .toList();
        long[] lineNanos = new long[PHASE_LINES.size()];
        DoubleAdder cpuSeconds = new DoubleAdder();
        MoveTiming timing = MoveTiming.measure(deployment, () -> {
            ChildProcess mover = deployment.startProcess("move", timed);
            for (int i = 0; i < lineNanos.length; i++) {
                mover.awaitLine(PHASE_LINES.get(i));
                lineNanos[i] = System.nanoTime();
            }
            Stream.of(mover.awaitLine("cpu ").split(" ", -1))
                    .skip(1)
                    .map(Double::valueOf)
                    .forEach(cpuSeconds::add);
            mover.awaitSuccess();
            double tookMillis = MoveScaleMeasures.numberField(String.join("", mover.output()), "tookMillis");
            long endNanos = lineNanos[lineNanos.length - 1];
            return new LatencyProbe.Interval(endNanos - Math.round(tookMillis * 1e6), endNanos);
        });
        return new Move(
                timing,
                cpuSeconds.sum(),
                IntStream.range(1, lineNanos.length)
                        .mapToObj(i -> (lineNanos[i] - lineNanos[i - 1]) / 1e9)
                        .toList());
    }

    /** Scans the servers concurrently. Standalone servers offer no faster way to find the keys that move. */
    private static LatencyProbe.Interval scanAll(Deployment deployment) throws Exception {
        long startNanos = System.nanoTime();
        List<FutureTask<Long>> scans = deployment.servers.stream()
                .map(server -> new FutureTask<>(() -> scan(server.port())))
                .toList();
        scans.forEach(scan -> new Thread(scan, "scan").start());
        long keys = 0;
        for (FutureTask<Long> scan : scans) {
            keys += scan.get();
        }
        assertThat(keys).isGreaterThanOrEqualTo(DATASET.count());
        return new LatencyProbe.Interval(startNanos, System.nanoTime());
    }

    /** Returns the number of scanned keys. The names are only counted, which keeps the client's cost low. */
    private static long scan(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            char[] buffer = new char[1 << 16];
            long keys = 0;
            String cursor = "0";
            do {
                socket.getOutputStream().write(("SCAN " + cursor + " COUNT 1000\r\n").getBytes(US_ASCII));
                // The lines are the array's header, the cursor's length, the cursor, and the page's header.
                List<String> head = in.lines().limit(4).toList();
                cursor = head.get(2);
                int pageKeys = Integer.parseInt(head.get(3).substring(1));
                keys += pageKeys;
                for (int lines = 2 * pageKeys; lines > 0; ) {
                    int length = in.read(buffer);
                    assertThat(length).isPositive();
                    for (int i = 0; i < length; i++) {
                        lines -= buffer[i] == '\n' ? 1 : 0;
                    }
                }
            } while (!cursor.equals("0"));
            return keys;
        }
    }
}
