package dev.clockwise.router.testing;

import static dev.clockwise.testkit.TestClient.bulk;
import static org.awaitility.Awaitility.await;

import dev.clockwise.testkit.TestClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A load generator that pipelines random commands and verifies the replies. Each value includes the client ID and the
 * key, so a misdelivered reply is detected. The client records each write's outcome and stops at the first violation.
 */
public final class LoadClient implements Runnable {

    private static final int BATCH_SIZE = 32;
    private static final int COUNTERS = 9;
    private static final long BATCH_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(4);

    /** The outcome of a write, according to its reply. */
    public enum Known {
        DONE,
        NOT_DONE,
        UNKNOWN
    }

    /** Verifies the reply to one command. */
    private interface Check {
        void check(String reply);
    }

    /** A command with its check. */
    private record Step(String line, Check check) {}

    private final String id;
    private final TestClient connection;
    private final LoadRules rules;
    private final SplittableRandom random;
    private final Map<String, Known> setOutcomes = new HashMap<>();
    private final List<String> answeredKeys = new ArrayList<>();
    private final Map<String, Map<String, Known>> pushOutcomes = new HashMap<>();
    private final Map<String, Integer> attempts = new HashMap<>();
    private final Map<String, Integer> acknowledged = new HashMap<>();
    private final Map<String, Long> highest = new HashMap<>();
    private final Tally tally = new Tally();
    private int sequence;
    private boolean batchErrorFree;
    /** Limits a batch to one transaction. Later commands wait for a transaction, so timeouts would add up. */
    private boolean batchHasTransaction;

    private final AtomicInteger replies = new AtomicInteger();
    private volatile String awaitedCommand = "nothing";
    private volatile int begun;
    private volatile int finished;
    private volatile int lastClean;
    private volatile String violation = "";
    private volatile boolean stopped;

    public LoadClient(String id, TestClient connection, LoadRules rules) {
        this.id = id;
        this.connection = connection;
        this.rules = rules;
        this.random = new SplittableRandom(id.hashCode());
    }

    @Override
    public void run() {
        try {
            while (!stopped && violation.isEmpty()) {
                batch();
                LockSupport.parkNanos(BATCH_INTERVAL_NANOS);
            }
        } catch (IOException e) {
            fail("the connection failed: " + e);
        } catch (RuntimeException e) {
            // Without this, the end of the thread would look like a missing reply.
            fail("checking the reply to " + awaitedCommand + " failed: " + e);
        }
    }

    private void batch() throws IOException {
        int current = begun + 1;
        begun = current;
        batchErrorFree = true;
        batchHasTransaction = false;
        List<Step> steps = new ArrayList<>();
        while (steps.size() < BATCH_SIZE) {
            add(steps);
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        steps.forEach(step -> all.writeBytes(TestClient.request(TestClient.splitArguments(step.line))));
        long start = System.nanoTime();
        connection.send(all.toByteArray());
        for (Step step : steps) {
            awaitedCommand = step.line;
            step.check.check(new String(connection.read(), StandardCharsets.ISO_8859_1));
            replies.incrementAndGet();
        }
        awaitedCommand = "nothing";
        tally.batch(System.nanoTime() - start);
        if (batchErrorFree) {
            lastClean = current;
        }
        finished = current;
    }

    private void add(List<Step> steps) {
        sequence++;
        switch (random.nextInt(12)) {
            case 0, 1, 2, 3 -> addSet(steps);
            case 4, 5, 6 -> addGet(steps);
            case 7, 8 -> addIncrement(steps);
            case 9 -> addPush(steps);
            case 10 -> {
                if (!batchHasTransaction) {
                    batchHasTransaction = true;
                    addTransaction(steps);
                }
            }
            default -> {
                String text = id + "/" + sequence;
                steps.add(step("ECHO " + text, reply -> expect("ECHO " + text, bulk(text), reply)));
            }
        }
    }

    private static Step step(String line, Check check) {
        return new Step(line, check);
    }

    private void expect(String line, String expected, String actual) {
        if (!expected.equals(actual)) {
            fail(line + " was answered " + actual + ", not " + expected);
        }
    }

    private void fail(String what) {
        if (violation.isEmpty()) {
            violation = "client " + id + ": " + what;
        }
    }

    private String value(String key) {
        return id + "=" + key;
    }

    private void addSet(List<Step> steps) {
        String key = "s:" + id + ":" + sequence;
        setOutcomes.put(key, Known.UNKNOWN);
        steps.add(step("SET " + key + " " + value(key), reply -> {
            setOutcomes.put(key, outcome(key, "SET " + key, reply, reply.equals("+OK\r\n")));
            answeredKeys.add(key);
        }));
    }

    private void addGet(List<Step> steps) {
        if (answeredKeys.isEmpty()) {
            return;
        }
        String key = answeredKeys.get(random.nextInt(answeredKeys.size()));
        steps.add(step("GET " + key, reply -> {
            boolean present = reply.equals(bulk(value(key)));
            boolean absent = reply.equals("$-1\r\n");
            outcome(key, "GET " + key, reply, present || absent);
            Known known = setOutcomes.getOrDefault(key, Known.UNKNOWN);
            if (present && known == Known.NOT_DONE) {
                fail(key + " is there, of which was said that nothing was sent");
            } else if (absent && known == Known.DONE && !rules.mayForget(key)) {
                fail(key + " is not there, which was acknowledged");
            }
        }));
    }

    private void addIncrement(List<Step> steps) {
        String key = "i:" + id + ":" + random.nextInt(COUNTERS);
        attempts.merge(key, 1, Integer::sum);
        steps.add(step("INCR " + key, reply -> {
            if (outcome(key, "INCR " + key, reply, reply.startsWith(":")) == Known.DONE) {
                recordIncrement(key, Long.parseLong(reply.substring(1).trim()));
            }
        }));
    }

    /** Records an acknowledged INCR, and checks its result against the previous value and the number of attempts. */
    private void recordIncrement(String key, long now) {
        acknowledged.merge(key, 1, Integer::sum);
        long before = highest.getOrDefault(key, 0L);
        if (now > attempts.getOrDefault(key, 0) || (now <= before && !rules.mayForget(key))) {
            fail("INCR " + key + " gave " + now + " after " + before + ", of " + attempts.get(key) + " attempts");
        }
        highest.put(key, now);
    }

    private void addPush(List<Step> steps) {
        String key = "l:" + id + ":" + random.nextInt(COUNTERS);
        String element = value(key) + "/" + sequence;
        Map<String, Known> elements = pushOutcomes.computeIfAbsent(key, any -> new HashMap<>());
        elements.put(element, Known.UNKNOWN);
        steps.add(step(
                "RPUSH " + key + " " + element,
                reply -> elements.put(element, outcome(key, "RPUSH " + key, reply, reply.startsWith(":")))));
    }

    /** Adds a transaction with an INCR and an RPUSH on the same node. */
    private void addTransaction(List<Step> steps) {
        String tag = "{t" + id + random.nextInt(COUNTERS) + "}";
        String counter = "i:" + tag;
        String list = "l:" + tag;
        String element = value(list) + "/" + sequence;
        Map<String, Known> elements = pushOutcomes.computeIfAbsent(list, any -> new HashMap<>());
        elements.put(element, Known.UNKNOWN);
        attempts.merge(counter, 1, Integer::sum);
        steps.add(step("MULTI", reply -> expect("MULTI", "+OK\r\n", reply)));
        Check queued = reply -> {
            Known unused = outcome(counter, "a command of a transaction", reply, reply.equals("+QUEUED\r\n"));
        };
        steps.add(step("INCR " + counter, queued));
        steps.add(step("RPUSH " + list + " " + element, queued));
        steps.add(step("EXEC", reply -> {
            boolean done = reply.startsWith("*2\r\n:");
            Known known = reply.startsWith("-EXECABORT ")
                    ? Known.NOT_DONE
                    : outcome(counter, "EXEC of " + counter, reply, done);
            elements.put(element, known);
            if (done) {
                recordIncrement(counter, Long.parseLong(reply.substring(5, reply.indexOf('\r', 5))));
            }
        }));
    }

    /** Classifies and counts a reply. An error that the rules do not allow is recorded as a violation. */
    private Known outcome(String key, String line, String reply, boolean succeeded) {
        if (succeeded) {
            tally.acknowledged++;
            return Known.DONE;
        }
        batchErrorFree = false;
        String complaint = rules.complaint(key, reply);
        if (!complaint.isEmpty()) {
            fail(line + " was answered " + reply.trim() + ": " + complaint);
        }
        if (reply.startsWith("-OUTCOMEUNKNOWN ")) {
            tally.unknown++;
            return Known.UNKNOWN;
        }
        tally.notDone++;
        return Known.NOT_DONE;
    }

    /** Reply counts by outcome, and the longest batch duration. */
    public static final class Tally {
        private long acknowledged;
        private long notDone;
        private long unknown;
        private long longestNanos;

        private void batch(long nanos) {
            longestNanos = Math.max(longestNanos, nanos);
        }

        void add(Tally other) {
            acknowledged += other.acknowledged;
            notDone += other.notDone;
            unknown += other.unknown;
            longestNanos = Math.max(longestNanos, other.longestNanos);
        }

        @Override
        public String toString() {
            return acknowledged + " done, " + notDone + " not done, " + unknown + " unknown, longest batch "
                    + TimeUnit.NANOSECONDS.toMillis(longestNanos) + " ms";
        }
    }

    /** Returns the number of replies received so far. */
    public int replies() {
        return replies.get();
    }

    /** Returns the number of the last batch started. */
    public int begun() {
        return begun;
    }

    /** Returns the number of the last batch completed. */
    public int finished() {
        return finished;
    }

    /** Returns the number of the last batch without an error. */
    public int lastClean() {
        return lastClean;
    }

    /** Returns the first violation, or an empty string if there is none. */
    public String wrong() {
        return violation;
    }

    /** Stops the client after its current batch. */
    public void end() {
        stopped = true;
    }

    /** Returns the reply counts. Call it only after the client's thread has ended. */
    public Tally tally() {
        return tally;
    }

    /** Checks the stored data against the recorded outcomes. Call it only after the client's thread has ended. */
    public void audit() throws IOException {
        for (Map.Entry<String, Known> set : setOutcomes.entrySet()) {
            String key = set.getKey();
            boolean present = !awaitSuccess("GET " + key).equals("$-1\r\n");
            checkOutcome(key, key, set.getValue(), present);
        }
        for (Map.Entry<String, Integer> counter : attempts.entrySet()) {
            String key = counter.getKey();
            String reply = awaitSuccess("GET " + key);
            long count = reply.equals("$-1\r\n") ? 0 : Long.parseLong(reply.split("\r\n", -1)[1]);
            int least = rules.mayForget(key) ? 0 : acknowledged.getOrDefault(key, 0);
            if (count < least || count > counter.getValue()) {
                fail(key + " is " + count + ", of " + least + " acknowledged and " + counter.getValue() + " attempts");
            }
        }
        for (Map.Entry<String, Map<String, Known>> list : pushOutcomes.entrySet()) {
            Set<String> present = elements(list.getKey());
            list.getValue()
                    .forEach(
                            (element, known) -> checkOutcome(list.getKey(), element, known, present.contains(element)));
        }
    }

    /** Retries a command until it succeeds, because a node may still be recovering, and returns the reply. */
    private String awaitSuccess(String line) throws IOException {
        String reply = connection.call(line);
        return isError(reply) ? await(line).until(() -> connection.call(line), later -> !isError(later)) : reply;
    }

    private static boolean isError(String reply) {
        return reply.startsWith("-");
    }

    private Set<String> elements(String key) throws IOException {
        Set<String> present = new HashSet<>();
        String[] lines = awaitSuccess("LRANGE " + key + " 0 -1").split("\r\n", -1);
        for (int i = 2; i < lines.length; i += 2) {
            if (!present.add(lines[i])) {
                fail(lines[i] + " was pushed twice");
            }
        }
        return present;
    }

    private void checkOutcome(String key, String what, Known known, boolean present) {
        if (present && known == Known.NOT_DONE) {
            fail(what + " is there, of which was said that nothing was sent");
        } else if (!present && known == Known.DONE && !rules.mayForget(key)) {
            fail(what + " is not there, which was acknowledged");
        }
    }

    public void close() throws IOException {
        connection.close();
    }

    @Override
    public String toString() {
        return "test client " + id + ": batch " + begun + ", " + replies + " replies, waiting for " + awaitedCommand;
    }
}
