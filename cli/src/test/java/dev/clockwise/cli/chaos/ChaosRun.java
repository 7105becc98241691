package dev.clockwise.cli.chaos;

import dev.clockwise.topology.internal.text.Formatting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The main class inside the {@link Sandbox}. It runs episodes, prints what they find, and exits with 1 on a violation. */
final class ChaosRun {
    private static final String FAST_DETECTION = ", checks: { period: 300ms, good: 2 }, timeouts: { reply: 2s }";
    private static final int MAX_PRINTED_VIOLATIONS = 5;
    private static final int MAX_VIOLATION_LENGTH = 900;

    private final ChaosOptions options;
    private final Path directory = Path.of(System.getProperty("chaos.directory"));
    private final RandomGenerator random;
    private final Testbed testbed;
    private boolean failed;

    private ChaosRun(ChaosOptions options) throws Exception {
        this.options = options;
        // Random's algorithm is specified, so a seed draws the same faults on every JVM.
        random = new Random(new SplittableRandom(options.seedNumber()).nextLong());
        testbed = new Testbed(options, directory, random);
    }

    public static void main(String[] arguments) {
        int exitCode = 1;
        try {
            exitCode = new ChaosRun(ChaosOptions.parse(arguments)).run() ? 0 : 1;
        } catch (Exception | AssertionError e) {
            System.out.println(
                    "the chaos run could not start; its logs are in " + System.getProperty("chaos.directory"));
            e.printStackTrace(System.out);
        } finally {
            Runtime.getRuntime().halt(exitCode); // ends every process in the namespace
        }
    }

    private boolean run() throws Exception {
        boolean fastDetection = options.isFixed() || random.nextBoolean();
        testbed.start(options.isFixed() ? 2 : random.nextInt(2, 4), fastDetection ? FAST_DETECTION : "");
        System.out.println("chaos " + options + ": " + (options.usesZooKeeper() ? "ZooKeeper" : "etcd")
                + (options.usesTls() ? ", TLS, " : ", ") + testbed.routers.size() + " routers"
                + (fastDetection ? " with short timeouts, " : ", ") + testbed.backend);
        Instant deadline = Instant.now().plusSeconds(options.seconds());
        boolean scripted = options.isFixed() || options.changes();
        Iterator<Episode.Script> fixed = (options.changes()
                        ? ChangeSchedule.episodes(testbed)
                        : new FixedSchedule(testbed).episodes())
                .iterator();
        RandomSchedule drawn = new RandomSchedule(testbed, random);
        boolean serving = true;
        for (int number = 1;
                serving && (scripted ? fixed.hasNext() : Instant.now().isBefore(deadline));
                number++) {
            serving = runEpisode(number, scripted ? fixed.next() : drawn::run);
        }
        if (serving && testbed.backend instanceof ReplicatedBackend) {
            compareCopies();
        }
        if (failed) {
            System.out.println("replay with: testing/chaos " + options + "\nlogs: " + directory);
        }
        return !failed;
    }

    /** Returns whether the fleet is serving after the episode. */
    private boolean runEpisode(int number, Episode.Script script) throws IOException {
        Instant start = Instant.now();
        List<String> violations = testbed.violations;
        String summary = "";
        try {
            testbed.source().read().toCompletableFuture().join();
            summary = new Episode(testbed).run(script);
        } catch (Exception | AssertionError e) {
            violations.add(e + " at " + e.getStackTrace()[0]);
        }
        testbed.checkLogsForSecrets();
        Files.write(directory.resolve("timeline"), testbed.timeline.linesSince(Instant.MIN));
        System.out.println("episode " + number + (violations.isEmpty() ? " passed" : " FAILED") + " in "
                + Duration.between(start, Instant.now()).toSeconds() + " s: " + summary);
        if (!violations.isEmpty()) {
            failed = true;
            violations.stream()
                    .limit(MAX_PRINTED_VIOLATIONS)
                    .forEach(violation ->
                            System.out.println("violation: " + Formatting.truncate(violation, MAX_VIOLATION_LENGTH)));
            System.out.println(testbed.timeline.summarySince(start));
        }
        violations.clear();
        return !summary.isEmpty();
    }

    /** A router that dies leaves its unacknowledged writes only on their primaries. After a repair, all copies must be equal. */
    private void compareCopies() throws IOException, InterruptedException {
        testbed.runVerb("audit", "--repair", "--yes");
        if (testbed.mover.log().contains("run clockwise audit --remove")) {
            testbed.runVerb("audit", "--remove", "--yes");
        }
        Testbed.CommandResult audit = testbed.runVerb("audit", "--json");
        if (audit.exitCode() != 0) {
            testbed.violations.add("the copies differ after a repair: " + audit.output());
        }
        testbed.violations.forEach(violation -> System.out.println("violation: " + violation));
        failed |= !testbed.violations.isEmpty();
    }
}
