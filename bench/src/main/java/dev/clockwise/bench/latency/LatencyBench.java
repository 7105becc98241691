package dev.clockwise.bench.latency;

import dev.clockwise.bench.MarkdownTable;
import dev.clockwise.bench.Series;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Stream;

/** Measures the round trips and rates of application patterns on programs that take turns, and prints Markdown. */
public final class LatencyBench {

    /** Below this round-trip time, processing time would distort a count of round trips. */
    private static final int MIN_COUNTING_RTT_MILLIS = 10;

    private final int rttMillis;
    private final int rounds;
    private final boolean quick;
    private final List<Program> programs;
    private final MarkdownTable table;
    private final Set<String> refusals = new TreeSet<>();

    private enum ConnectionState {
        WARM,
        NEW,
        IDLE
    }

    private record Program(String name, int port, List<Integer> serverPorts) {
        static Program parse(String text) {
            String[] words = text.split(" ", -1);
            List<Integer> ports = Stream.of(words).skip(1).map(Integer::valueOf).toList();
            return new Program(words[0], ports.get(0), ports.subList(1, ports.size()));
        }

        LoadClient connect(int clients, Workload workload, int inFlight) throws IOException {
            return new LoadClient(name, port, clients, workload, inFlight);
        }
    }

    private LatencyBench(String[] arguments) {
        rttMillis = Integer.parseInt(arguments[0]);
        rounds = Integer.parseInt(arguments[1]);
        quick = Boolean.parseBoolean(arguments[2]);
        programs = Stream.of(arguments).skip(3).map(Program::parse).toList();
        table = new MarkdownTable(row("at " + rttMillis + " ms", Program::name));
    }

    /**
     * Runs the benchmark.
     *
     * @param arguments the round-trip time in milliseconds, the rounds, whether this is a smoke test, and
     *     {@code "NAME PORT SERVER_PORT..."} for each program, starting with the direct connection
     */
    public static void main(String[] arguments) throws Exception {
        LatencyBench bench = new LatencyBench(arguments);
        try {
            bench.run();
        } finally {
            System.out.println(bench.table);
            bench.refusals.forEach(System.out::println);
        }
    }

    private void run() throws Exception {
        for (Program program : programs) {
            try (LoadClient client = program.connect(1, Workload.POPULATE, 20)) {
                client.run(Workload.KEYS, 0);
            }
        }
        if (quick || rttMillis >= MIN_COUNTING_RTT_MILLIS) {
            countRoundTrips("one GET", Workload.GET, 1, 1, ConnectionState.WARM);
            countRoundTrips("one transaction", Workload.transactions(1), 1, 1, ConnectionState.WARM);
            countRoundTrips("20 pipelined transactions", Workload.transactions(20), 20, 20, ConnectionState.WARM);
            countRoundTrips(
                    "100 GET and EXPIRE, new connection", Workload.GET_AND_EXPIRE, 100, 100, ConnectionState.NEW);
            countRoundTrips("200 GETs of 20 KB", Workload.LARGE_GET, 200, 200, ConnectionState.WARM);
            countRoundTrips("200 GETs of 20 KB, new connection", Workload.LARGE_GET, 200, 200, ConnectionState.NEW);
            countRoundTrips("WATCH, GET, transaction after 3 s idle", Workload.WATCH, 3, 1, ConnectionState.IDLE);
        }
        if (quick || rttMillis < MIN_COUNTING_RTT_MILLIS) {
            int inFlight = quick ? 10 : 100;
            measureRate("one connection, " + inFlight + " in flight", 1, inFlight);
            int clients = quick ? 20 : 500;
            measureRate(clients + " clients", clients, 1);
        }
    }

    private void countRoundTrips(String name, Workload workload, int exchanges, int inFlight, ConnectionState state)
            throws IOException, InterruptedException {
        List<Program> order = warmUp(workload, 200 / inFlight, inFlight, 1500);
        Map<Program, LoadClient> clients = new HashMap<>();
        Map<Program, Series> roundTrips = new HashMap<>();
        for (Program program : order) {
            LoadClient client = program.connect(1, workload, inFlight);
            clients.put(program, client);
            client.run(exchanges, 0);
        }
        for (int round = 0; round < rounds; round++, Collections.rotate(order, 1)) {
            Thread.sleep(state == ConnectionState.IDLE && !quick ? 3000 : 0);
            for (Program program : order) {
                for (int samples = state == ConnectionState.IDLE || quick ? 1 : 3; samples > 0; samples--) {
                    LoadClient client = Objects.requireNonNull(clients.get(program));
                    if (state == ConnectionState.NEW) {
                        client.close();
                        client = program.connect(1, workload, inFlight);
                        clients.put(program, client);
                    }
                    series(roundTrips, program).add(1000 * exchanges / client.run(exchanges, 0) / rttMillis);
                }
            }
        }
        for (LoadClient client : clients.values()) {
            client.close();
        }
        addRow("round trips: " + name, "%.1f", roundTrips, Series::median);
    }

    private void measureRate(String name, int clients, int inFlight) throws Exception {
        Workload workload = Workload.transactions(inFlight);
        List<Program> order = warmUp(workload, clients, inFlight, 5000);
        Map<Program, Series> rates = new HashMap<>();
        Map<Program, Series> connections = new HashMap<>();
        for (int round = 0; round < rounds; round++, Collections.rotate(order, 1)) {
            for (Program program : order) {
                try (LoadClient client = program.connect(clients, workload, inFlight)) {
                    client.run(clients * inFlight, 0); // Lets the program open its server connections.
                    FutureTask<Double> load = new FutureTask<>(() -> client.run(clients, quick ? 50 : 1000));
                    new Thread(load).start();
                    do {
                        Thread.sleep(100);
                        series(connections, program).add(countServerConnections(program));
                    } while (!load.isDone());
                    series(rates, program).add(load.get());
                }
            }
        }
        Series direct = series(rates, programs.get(0));
        addRow("transactions/s: " + name, "%,.0f", rates, Series::median);
        addRow(
                "ratio to direct: " + name,
                "%.2f",
                rates,
                rate -> rate.dividedBy(direct).median());
        addRow("peak server connections: " + name, "%,.0f", connections, Series::max);
    }

    /** Warms up the programs that accept the workload, and returns them. Any later error fails the benchmark. */
    private List<Program> warmUp(Workload workload, int clients, int inFlight, int millis) throws IOException {
        List<Program> accepting = new ArrayList<>();
        for (Program program : programs) {
            try (LoadClient client = program.connect(1, workload, inFlight)) {
                client.run(Math.max(3, inFlight), 0);
                accepting.add(program);
            } catch (ProtocolException e) {
                refusals.add("* " + e.getMessage());
            }
        }
        for (Program program : quick ? List.<Program>of() : accepting) {
            try (LoadClient client = program.connect(clients, workload, inFlight)) {
                client.run(0, millis);
            }
        }
        return accepting;
    }

    private static int countServerConnections(Program program) throws IOException {
        int count = 0;
        for (int port : program.serverPorts()) {
            try (TestClient client = new TestClient(port)) {
                String info = client.call("INFO clients");
                count += Integer.parseInt(info.replaceAll("(?s).*connected_clients:(\\d+).*", "$1")) - 1;
            }
        }
        return count;
    }

    private static Series series(Map<Program, Series> results, Program program) {
        return results.computeIfAbsent(program, unused -> new Series());
    }

    private void addRow(String name, String format, Map<Program, Series> results, Function<Series, Double> summary) {
        table.addRow(row(name, program -> {
            Series series = results.get(program);
            return series == null ? "refused" : String.format(Locale.ROOT, format, summary.apply(series));
        }));
    }

    private List<String> row(String name, Function<Program, String> cell) {
        return Stream.concat(Stream.of(name), programs.stream().map(cell)).toList();
    }
}
