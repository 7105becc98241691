package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.clockwise.mover.move.Step;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Routers on ZooKeeper go from four nodes to five and back, while clients check every reply. All are real processes.
 *
 * <p>{@code -Dclockwise.trial=whole} runs each mishap for each process at each step, and then the command itself with
 * 300,000 keys. Without it, a few small cases run, and some more if {@code clockwise.cases} is above 1.
 * {@code clockwise.trial.cases} picks cases by a pattern.
 * {@code clockwise.trial.keys} sets the number of keys during mishaps: with 300,000, a case takes half a minute.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MoveTrialTest {

    private static final boolean WHOLE =
            System.getProperty("clockwise.trial", "").equals("whole");
    private static final int KEYS = Integer.getInteger("clockwise.trial.keys", WHOLE ? 15_000 : 10_000);
    private static final int COMMANDS_A_SECOND = WHOLE ? 10_000 : 2000;

    /** A collection of so many items does not fit into a hold, so it is paused. */
    private static final int BIG = 4000;

    /** One case for each kind of process. */
    private static final String FEW = "no mishap|routers KILLED.* HOLD|mover KILLED at SWITCH|leader KILLED at SWITCH";

    private static final String MORE =
            FEW + "|routers STOPPED.* LAST_COPY|mover CUT_OFF at COPY|mover STOPPED at LAST_COPY";
    private static final Pattern CASES = Pattern.compile(System.getProperty(
            "clockwise.trial.cases", WHOLE ? "" : Integer.getInteger("clockwise.cases", 1) > 1 ? MORE : FEW));

    /** These servers write no files, and nobody cancels. */
    private static final Set<Step> STEPS = EnumSet.complementOf(EnumSet.of(Step.PERSIST, Step.CANCEL));

    /** A router with a mishap never confirms, so a longer wait would only cost time. */
    private static final Duration SHORT_PATIENCE = Duration.ofMillis(250);

    /** How often an operator would run the command, if it ends with a problem. */
    private static final int RUNS = 10;

    private final Model model = new Model(KEYS);
    /** The fourth is a witness: nothing happens to it, so it must serve while the other three cannot. */
    private final List<Site.Router> routers = new ArrayList<>();

    private final Deque<Program> movers = new ArrayDeque<>();
    private final List<Traffic> traffic = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();
    private Site site;
    private Network network;
    private Keepers keepers;
    private List<Key> inDoubtBefore = List.of();
    private int size = 4;
    private boolean spoiled;

    private interface Work {
        void run() throws Exception;
    }

    @BeforeAll
    void start() throws Exception {
        site = new Site();
        network = new Network(site);
        keepers = new Keepers(site, network);
        site.publish(keepers.source(), network.toServers(site.startServers()));
        for (String name : List.of("router-1", "router-2", "router-3", "witness")) {
            String settings = WHOLE ? "" : ", timeouts: { connect: 60s, reply: 60s }";
            Site.Router router = site.startRouter(name, FreePorts.take(), keepers.sourceFor(name, network), settings);
            router.program().awaitLine("serving");
            routers.add(router);
        }
        for (String name : List.of("mover-1", "mover-2")) {
            movers.add(site.start(
                    name,
                    Program.with(
                            Program.java(SteppedMover.class),
                            name,
                            keepers.sourceFor(name, network),
                            site.addressOfJoiner())));
        }
        model.addBigKeys(BIG, site.movingKeys());
        fill(name -> true);
    }

    private void fill(Predicate<String> names) throws IOException {
        for (int server = 0; server < size; server++) {
            model.fill(site.servers.get(server), names.and(site.keysOf(server, size)));
        }
    }

    @AfterAll
    void stop() {
        site.close();
        traffic.forEach(Traffic::close);
    }

    @TestFactory
    Stream<DynamicTest> noAcknowledgedWriteIsLost() {
        Map<String, Work> cases = new LinkedHashMap<>();
        cases.put("no mishap, there", this::nobodyNotices);
        cases.put("no mishap, back", this::nobodyNotices);
        for (Step step : STEPS) {
            for (Mishap mishap : Mishap.values()) {
                List<Mishap> each = new ArrayList<>(List.of(Mishap.values()));
                Collections.rotate(each, -each.indexOf(mishap));
                String names = each.stream().map(Mishap::name).collect(Collectors.joining(", "));
                cases.put("routers " + names + " at " + step, () -> routersSuffer(each, step));
                cases.put("mover " + mishap + " at " + step, () -> moverSuffers(mishap, step));
                cases.put("leader " + mishap + " at " + step, () -> storeSuffers(mishap, step));
            }
        }
        if (WHOLE) {
            cases.put("300,000 keys, there", this::fullSize);
            cases.put("300,000 keys, back", this::fullSize);
        }
        cases.keySet().removeIf(CASES.asPredicate().negate());
        cases.put("all keys at the end", this::checkServers);
        return cases.entrySet().stream()
                .map(each -> DynamicTest.dynamicTest(each.getKey(), () -> run(each.getKey(), each.getValue())));
    }

    private void fullSize() throws Exception {
        fill(model.growTo(300_000)::contains);
        nobodyNotices();
    }

    private void nobodyNotices() throws Exception {
        startTraffic(3);
        turn();
        if (WHOLE) {
            site.startMove(keepers.source(), size).awaitSuccess();
        } else { // On a slow machine, the usual patience would cut a healthy router off.
            complete(movers.element(), Duration.ofSeconds(10));
        }
        endTraffic();
        assertThat(traffic).flatMap(Traffic::errors).isEmpty();
        checkServers();
    }

    /** Each of the three routers has another mishap, until the move is over. */
    private void routersSuffer(List<Mishap> mishaps, Step step) throws Exception {
        Program mover = moveUntil(step);
        for (int i = 0; i < mishaps.size(); i++) {
            mishaps.get(i).begin(routers.get(i).program(), network);
        }
        goOn(mover, step);
        finish(mover);
        Traffic.awaitService(traffic.subList(3, 4));
        for (int i = 0; i < mishaps.size(); i++) {
            mishaps.get(i).end(routers.get(i).program(), network);
        }
        endTraffic();
    }

    /** The routers serve without the mover. Another one does the move. Then the first comes back and goes on. */
    private void moverSuffers(Mishap mishap, Step step) throws Exception {
        Program mover = moveUntil(step);
        mishap.begin(mover, network);
        if (mishap != Mishap.KILLED) {
            goOn(mover, step);
        }
        Traffic.awaitService(traffic);
        movers.add(movers.remove());
        complete(movers.element(), SHORT_PATIENCE);
        Traffic.awaitService(traffic);
        mishap.end(mover, network);
        if (mishap != Mishap.KILLED) {
            follow(mover, null);
        }
        endTraffic();
    }

    /** The member that leads is away until the move is over. */
    private void storeSuffers(Mishap mishap, Step step) throws Exception {
        Program leader = keepers.awaitAll();
        Program mover = moveUntil(step);
        mishap.begin(leader, network);
        goOn(mover, step);
        finish(mover);
        Traffic.awaitService(traffic);
        mishap.end(leader, network);
        keepers.awaitAll();
        endTraffic();
    }

    /** The next move goes the other way. */
    private void turn() {
        size = size == 4 ? 5 : 4;
    }

    /** Begins a move under traffic. The mover then waits before the step; but a copy has begun, and runs. */
    private Program moveUntil(Step step) throws Exception {
        startTraffic(4);
        turn();
        Program mover = movers.element();
        // Only a big key that keeps changing is paused.
        Probe writer = step == Step.PAUSE ? new Probe(routers.get(3).port(), List.of(model.touchOfBigKey()), 1) : null;
        try (writer) {
            runUntil(mover, SHORT_PATIENCE, step);
        }
        if (step == Step.COPY) {
            int target = size - 1;
            long aim = site.keysAt(target) + KEYS / 100;
            mover.report("go");
            // On a slow machine the copy may end, or fail, before it is seen.
            Program.until("the copy runs", () -> site.keysAt(target) >= aim || mover.hasUnreadLines());
        }
        return mover;
    }

    private static void goOn(Program mover, Step step) throws IOException {
        if (step != Step.COPY) {
            mover.report("go");
        }
    }

    private void finish(Program mover) throws Exception {
        if (!follow(mover, null)) {
            complete(mover, SHORT_PATIENCE);
        }
    }

    private void complete(Program mover, Duration patience) throws Exception {
        runUntil(mover, patience, null);
    }

    private void runUntil(Program mover, Duration patience, @Nullable Step aim) throws Exception {
        for (int run = 0; run < RUNS; run++) {
            mover.report(size + " " + patience);
            if (follow(mover, aim)) {
                return;
            }
        }
        throw new AssertionError("the mover does not get there: " + outcomes);
    }

    /** Lets the mover go up to a step, or to its good end if none is named. False if it ends otherwise. */
    private boolean follow(Program mover, @Nullable Step aim) throws Exception {
        while (true) {
            String line = mover.awaitLine("(step|done|undone) ");
            if (!line.startsWith("step")) {
                outcomes.add(line);
                return aim == null && line.startsWith("done");
            }
            if (line.equals("step " + aim)) {
                return true;
            }
            mover.report("go");
        }
    }

    private void startTraffic(int count) {
        inDoubtBefore = model.bigKeysInDoubt();
        routers.subList(0, count)
                .forEach(router -> traffic.add(new Traffic(model, router.port(), COMMANDS_A_SECOND / count)));
        Traffic.awaitService(traffic);
    }

    private void endTraffic() throws IOException {
        Traffic.awaitService(traffic);
        traffic.forEach(Traffic::close);
        assertThat(traffic).flatMap(Traffic::wrongs).isEmpty();
        assertThat(site.keysAt(4))
                .as("keys at the fifth server")
                .isBetween(size == 5 ? model.size() / 10 : 0, size == 5 ? model.size() / 2 : 0);
        settleBigKeys();
    }

    /** A whole move has shut out all earlier writes on them. Without this, clients would soon write no big key. */
    private void settleBigKeys() throws IOException {
        for (Key key : inDoubtBefore) {
            int owner = IntStream.range(0, size)
                    .filter(server -> site.keysOf(server, size).test(key.name))
                    .findFirst()
                    .orElseThrow();
            try (TestClient talk = site.servers.get(owner).connect()) {
                key.settle(talk);
            }
        }
    }

    private void checkServers() throws IOException {
        for (int server = 0; server < site.servers.size(); server++) {
            assertThat(model.differences(site.servers.get(server), site.keysOf(server, size)).stream()
                            .limit(20))
                    .isEmpty();
        }
        outcomes.add("keys in doubt after mishaps: " + model.keysInDoubt());
    }

    /** Runs a case, and prints a row about it. */
    private void run(String name, Work work) {
        assumeFalse(spoiled, "an earlier case has left the site in an unknown state");
        traffic.clear();
        outcomes.clear();
        long begin = System.nanoTime();
        try {
            work.run();
        } catch (Exception | AssertionError e) {
            spoiled = true;
            List<String> errors = traffic.stream()
                    .flatMap(each -> each.errors().stream().reduce((first, last) -> last).stream())
                    .toList();
            throw new AssertionError(name + ": " + e + "\nthe last errors: " + errors + "\n" + site, e);
        }
        System.out.printf(
                Locale.ROOT,
                "| %s | %.1f s | %,d commands a second | errors by router: %s | %s |%n",
                name,
                (System.nanoTime() - begin) / 1e9,
                traffic.stream().mapToLong(Traffic::commandsASecond).sum(),
                traffic.stream().map(each -> each.errors().size()).toList(),
                String.join("; ", outcomes));
    }
}
