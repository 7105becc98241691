package dev.clockwise.server.front;

import dev.clockwise.router.command.session.Users;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Users with passwords. An executor makes the slow hashes, never an event loop. Verdicts are remembered by a fast keyed
 * hash, so the same name and password cost one slow hash only.
 *
 * <p>After too many different wrong passwords, an address is slowed: each of its verdicts is returned after a pause. Logins
 * that need a slow hash wait in the line of their address, and the lines take turns. Thread-safe.
 */
public final class PasswordUsers implements Users {

    private static final Logger LOG = LoggerFactory.getLogger(PasswordUsers.class);
    private static final String FAST = "HmacSHA256";

    /** When so many logins wait for a hash, a line may hold only its part of this number. */
    static final int MOST_WAITING = 1024;

    private static final int MOST_REMEMBERED = 10_000;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Attempt(
            String user,
            byte[] password,
            String fast,
            String address,
            boolean slowed,
            CompletableFuture<Verdict> verdict) {}

    private final Map<String, PasswordHash> hashes = new HashMap<>();
    private final PasswordHash nobody;
    private final SecretKeySpec key;
    private final Executor executor;
    private final Refusals refusals;
    private final FailedLogins failed = new FailedLogins();
    private final LongSupplier clock;
    private final Executor afterPause;

    /** The fast hash of the right password, for each user that has logged in. */
    private final Map<String, String> right = new HashMap<>();

    /** The latest fast hashes that were counted as wrong, and whether a slow hash has proved that. */
    private final Map<String, Boolean> counted = new LinkedHashMap<>();

    /** Logins that wait for a slow hash, by network. The executor has the first of each line. */
    private final Map<String, Queue<Attempt>> lines = new HashMap<>();

    private int waiting;

    /**
     * Users.
     *
     * @param users at least one, of distinct names
     * @param executor makes hashes; what it rejects is reported to be too much
     * @param refusals counts wrong passwords
     */
    public PasswordUsers(List<User> users, Executor executor, Refusals refusals) {
        this(
                users,
                executor,
                refusals,
                System::nanoTime,
                CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run));
    }

    /** The same, with a clock in nanoseconds, and an executor that runs a task after the pause. */
    PasswordUsers(List<User> users, Executor executor, Refusals refusals, LongSupplier clock, Executor afterPause) {
        this.clock = clock;
        this.afterPause = afterPause;
        users.forEach(user -> hashes.put(user.name(), user.password()));
        this.executor = executor;
        this.refusals = refusals;
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        key = new SecretKeySpec(random, FAST);
        nobody = users.stream()
                .map(User::password)
                .max((a, b) -> Integer.compare(a.iterations(), b.iterations()))
                .orElseThrow();
    }

    @Override
    public boolean areRequired() {
        return true;
    }

    @Override
    public void check(String user, byte[] password, String address, Consumer<Verdict> callback) {
        CompletableFuture<Verdict> decided = enter(user, password, fast(user, password), address);
        Verdict atOnce = decided.getNow(null);
        if (atOnce != null) { // a future would hide what the caller throws
            report(atOnce, address, callback);
        } else {
            var unused = decided.thenAccept(verdict -> report(verdict, address, callback));
        }
    }

    private void report(Verdict verdict, String address, Consumer<Verdict> callback) {
        if (verdict == Verdict.WRONG) {
            LOG.warn("a wrong password, or a user that is not known, from {}", address);
            refusals.add(Refusal.PASSWORD);
        }
        callback.accept(verdict);
    }

    private synchronized CompletableFuture<Verdict> enter(String user, byte[] password, String fast, String address) {
        long now = clock.getAsLong();
        boolean slowed = failed.areTooMany(address, now);
        // It counts before its hash is made. A guesser learns enough from not getting in at once.
        if (!slowed && !fast.equals(right.get(user)) && counted.putIfAbsent(fast, false) == null) {
            failed.add(address, now);
            if (counted.size() > MOST_REMEMBERED) {
                counted.remove(counted.keySet().iterator().next());
            }
        }
        CompletableFuture<Verdict> verdict = new CompletableFuture<>();
        Attempt attempt = new Attempt(user, password, fast, address, slowed, verdict);
        if (!decideFast(attempt)) {
            lineUp(attempt);
        }
        // A right password pauses too. Else a guesser would not wait for the answer.
        return slowed ? CompletableFuture.runAsync(() -> {}, afterPause).thenCompose(paused -> verdict) : verdict;
    }

    /** Whether it is decided. Without the pause, each new wrong password needs a slow hash: the time must not show who exists. */
    private boolean decideFast(Attempt attempt) {
        String known = right.get(attempt.user);
        if (attempt.fast.equals(known)) {
            attempt.verdict.complete(Verdict.RIGHT);
        } else if (counted.getOrDefault(attempt.fast, false)
                || (attempt.slowed && (known != null || !hashes.containsKey(attempt.user)))) {
            attempt.verdict.complete(Verdict.WRONG);
        }
        return attempt.verdict.isDone();
    }

    private void lineUp(Attempt attempt) {
        String network = FailedLogins.network(attempt.address);
        Queue<Attempt> line = lines.computeIfAbsent(network, unused -> new ArrayDeque<>());
        if (waiting >= MOST_WAITING && line.size() * lines.size() >= MOST_WAITING) {
            attempt.verdict.complete(Verdict.BUSY);
            return;
        }
        line.add(attempt);
        waiting++;
        if (line.size() == 1) {
            advance(network, line);
        }
    }

    /** Gives the executor the first login of a line that still needs a slow hash. */
    private void advance(String network, Queue<Attempt> line) {
        while (!line.isEmpty()) {
            Attempt first = line.element();
            try {
                if (!decideFast(first)) {
                    executor.execute(() -> hash(first, network, line));
                    return;
                }
            } catch (RejectedExecutionException full) {
                first.verdict.complete(Verdict.BUSY);
            }
            line.remove();
            waiting--;
        }
        lines.remove(network);
    }

    private void hash(Attempt attempt, String network, Queue<Attempt> line) {
        synchronized (this) {
            if (decideFast(attempt)) { // another line had the same password
                advance(network, line);
                return;
            }
        }
        boolean matches = matches(attempt.user, attempt.password);
        synchronized (this) {
            if (matches) {
                right.put(attempt.user, attempt.fast);
                if (counted.remove(attempt.fast) != null) {
                    failed.takeBack(attempt.address);
                }
            } else {
                counted.replace(attempt.fast, true);
            }
            attempt.verdict.complete(matches ? Verdict.RIGHT : Verdict.WRONG);
            advance(network, line);
        }
    }

    private boolean matches(String user, byte[] password) {
        PasswordHash hash = hashes.get(user);
        char[] characters = characters(password);
        boolean matches = (hash == null ? nobody : hash).matches(characters) && hash != null;
        Arrays.fill(characters, '\0');
        return matches;
    }

    private String fast(String user, byte[] password) {
        try {
            Mac mac = Mac.getInstance(FAST);
            mac.init(key);
            mac.update(user.getBytes(StandardCharsets.UTF_8));
            mac.update((byte) 0xff); // in no name: not of UTF-8
            return HexFormat.of().formatHex(mac.doFinal(password));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + FAST, e);
        }
    }

    /** The characters of UTF-8; none where the bytes are something else, which is no password. */
    private static char[] characters(byte[] password) {
        try {
            CharBuffer text = StandardCharsets.UTF_8
                    .newDecoder()
                    .onMalformedInput(CodingErrorAction.REPORT)
                    .decode(ByteBuffer.wrap(password));
            char[] characters = new char[text.remaining()];
            text.get(characters);
            return characters;
        } catch (CharacterCodingException e) {
            return new char[0];
        }
    }
}
