package dev.clockwise.cli.chaos;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.util.Objects.requireNonNull;

import dev.clockwise.Topology;
import dev.clockwise.cli.trial.Program;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.Store;
import dev.clockwise.topology.text.Formatting;
import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.SocketFactory;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** The machines of one run, and the ways to talk to them. */
final class Testbed {
    static final List<String> ZONES = List.of("a", "b", "c");
    static final String ADMIN_TOKEN = "the-admin-token-of-the-chaos-test";

    /** The file with the command that runs {@code clockwise}, one argument per line. */
    static final String COMMAND_FILE = "command";

    /** Like {@link #COMMAND_FILE}, for the routers. */
    static final String ROUTER_COMMAND_FILE = "router-command";

    static final int REDIS_PORT = 6379;

    private static final int ADMIN_PORT = 7070;
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(3);

    final ChaosOptions options;
    final Timeline timeline = new Timeline();
    final VirtualNetwork network = new VirtualNetwork();
    final Certificate certificate;
    final List<Machine> machines = new ArrayList<>();
    final List<Machine> routers = new ArrayList<>();
    final StoreEnsemble store;
    final Backend backend;

    /** Runs {@code clockwise move} during faults. */
    final Machine mover;

    private final Path directory;
    private final List<String> clockwise;
    private @Nullable TopologySource source;

    record CommandResult(int exitCode, String output) {}

    Testbed(ChaosOptions options, Path directory, RandomGenerator random) throws Exception {
        this.options = options;
        this.directory = directory;
        clockwise = readCommand(COMMAND_FILE);
        certificate = Certificate.create(directory);
        store = new StoreEnsemble(this);
        mover = addMachine("mover", "c");
        backend = switch (options.backend()) {
            case "standalone" -> new StandaloneBackend(this);
            case "replicated" -> new ReplicatedBackend(this, random);
            case "sentinel" -> new SentinelBackend(this);
            case "cluster" -> new ClusterBackend(this);
            default -> throw new IllegalArgumentException("unknown backend " + options.backend());
        };
    }

    private List<String> readCommand(String fileName) throws IOException {
        List<String> command = new ArrayList<>(Files.readAllLines(directory.resolve(fileName)));
        command.add(1, "-Djava.io.tmpdir=."); // otherwise, commands would find the routers of other machines there
        return command;
    }

    /** Starts the servers and the routers, and publishes the topology. */
    void start(int routerCount, String routerSettings) throws Exception {
        Path launcher = Files.writeString(
                Files.createDirectories(directory.resolve("operator/bin")).resolve("clockwise"),
                "#!/bin/sh\nexec " + quote(clockwise) + " \"$@\"\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));
        Topology topology = backend.start();
        await("the store", () -> {
            try (Store opened = Stores.open(store.uri())) {
                if (opened.read().isEmpty()) {
                    StoreSource.create(opened, Revision.of(1, topology), "first", false);
                }
                return true;
            }
        });
        source = TopologySource.open(store.uri());
        for (String zone : ZONES.subList(0, routerCount)) {
            startRouter(addMachine("router-" + zone, zone), routerSettings + backend.routerSettings());
        }
        for (Machine router : routers) {
            await(router.toString(), () -> queryAdmin(router, "/readyz").status() == 200);
        }
        backend.onRoutersStarted();
        recordConditions();
    }

    private void startRouter(Machine router, String settings) throws IOException {
        String identity = "certificate: \"" + certificate.certificate() + "\", key: \"" + certificate.key() + "\"";
        Files.writeString(router.file("server.yaml"), """
                clockwise: 1
                threads: 2
                admin: { address: "%s:%d", token: %s, tls: { %s } }
                clusters: [{ name: fleet, listen: "%1$s:%d", insecure: true, topology: "%s"%s%s }]
                """.formatted(
                        router.address(),
                        ADMIN_PORT,
                        ADMIN_TOKEN,
                        identity,
                        REDIS_PORT,
                        store.uri(),
                        options.usesTls()
                                ? ", nodes: { tls: { ca: \"" + certificate.certificate() + "\", " + identity + " } }"
                                : "",
                        settings));
        router.start(Program.with(readCommand(ROUTER_COMMAND_FILE), "up", "-c", "server.yaml"));
        routers.add(router);
    }

    /** Returns the test's own view of the store, once the testbed has started. */
    TopologySource source() {
        return requireNonNull(source);
    }

    Machine addMachine(String name, String zone) throws IOException, InterruptedException {
        Machine machine = network.addMachine(name, zone, directory);
        machines.add(machine);
        return machine;
    }

    static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(WAIT_TIMEOUT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .until(condition);
    }

    /** Adds the current conditions to the timeline, and returns them. */
    Conditions recordConditions() {
        Conditions conditions = new Conditions(
                Instant.now(),
                machines.stream().filter(Machine::isRunning).collect(Collectors.toSet()),
                network.dropped(),
                store.members,
                store.isFull());
        timeline.add(conditions);
        return conditions;
    }

    /** Connects to a router's Redis port. */
    static TestClient connect(Machine router) throws IOException {
        return new TestClient(new Socket(router.address(), REDIS_PORT));
    }

    /** Sends one command directly to a Redis server or a Sentinel. */
    String callServer(Machine server, String command) throws IOException {
        SocketFactory sockets =
                options.usesTls() ? certificate.context().getSocketFactory() : SocketFactory.getDefault();
        try (TestClient client = new TestClient(sockets.createSocket(server.address(), REDIS_PORT))) {
            return client.call(command);
        }
    }

    static String adminUrl(Machine router) {
        return "https://" + router.address() + ":" + ADMIN_PORT;
    }

    Certificate.HttpReply queryAdmin(Machine router, String path) throws IOException {
        return certificate.request(adminUrl(router) + path, "Bearer " + ADMIN_TOKEN, "");
    }

    /** Returns the arguments that point a verb at the store and let it connect to the servers. */
    List<String> fleetArguments(String verb, String... more) {
        List<String> arguments = Program.with(List.of(verb, "-t", store.uri()), more);
        return options.usesTls()
                ? Program.with(
                        arguments,
                        "--nodes-ca=" + certificate.certificate(),
                        "--nodes-certificate=" + certificate.certificate(),
                        "--nodes-key=" + certificate.key())
                : arguments;
    }

    void startMover(List<String> arguments) throws IOException {
        mover.start(Stream.concat(clockwise.stream(), arguments.stream()).toList());
    }

    /** Runs a verb on the fleet from the operator's workstation, which reaches every machine. */
    CommandResult runVerb(String verb, String... more) throws IOException, InterruptedException {
        return runShell("clockwise " + quote(fleetArguments(verb, more)));
    }

    /** Runs a shell command on the operator's workstation, and appends it and its output to the operator's log. */
    CommandResult runShell(String command) throws IOException, InterruptedException {
        Path home = directory.resolve("operator");
        Path output = home.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", command)
                .directory(home.toFile())
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("CLOCKWISE_STATE", home.resolve("state").toString());
        builder.environment().put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
        Instant start = Instant.now();
        Process process = builder.start();
        if (!process.waitFor(COMMAND_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new AssertionError(command + " does not end: " + Files.readString(output));
        }
        CommandResult result = new CommandResult(process.exitValue(), Files.readString(output));
        Files.writeString(home.resolve("log"), start + " $ " + command + "\n" + result.output() + "\n", CREATE, APPEND);
        return result;
    }

    private static String quote(List<String> arguments) {
        return arguments.stream().map(Formatting::shellQuote).collect(Collectors.joining(" "));
    }
}
