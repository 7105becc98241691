package dev.clockwise.server.front;

import dev.clockwise.router.redis.Users;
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
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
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
 * hash, so the same name and password cost one slow hash only. An unknown name takes as long as a known one.
 *
 * <p>After too many different wrong passwords, all logins of an address wait in a line. A new wrong password uses up a
 * turn. A right one does not, nor does a wrong one that is repeated. Safe for any thread.
 */
public final class PasswordUsers implements Users {

    private static final Logger LOG = LoggerFactory.getLogger(PasswordUsers.class);
    private static final String FAST = "HmacSHA256";

    /** So many logins may wait for a hash, and as many for their turn. */
    static final int MOST_WAITING = 1024;

    /** One address cannot take all places. */
    static final int LONGEST_LINE = 256;

    private static final int MOST_REMEMBERED = 10_000;
    private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(7);

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Attempt(
            String user, byte[] password, String address, long since, CompletableFuture<Verdict> verdict) {}

    private final Map<String, PasswordHash> hashes = new HashMap<>();
    private final PasswordHash nobody;
    private final SecretKeySpec key;
    private final Executor executor;
    private final Refusals refusals;
    private final FailedLogins failed = new FailedLogins();
    private final LongSupplier clock;
    private final Executor soon;

    /** The fast hashes of right passwords: one for each user. */
    private final Set<String> right = new HashSet<>();

    /** The latest verdicts by fast hash, also those that are not made yet. */
    private final Map<String, CompletableFuture<Verdict>> verdicts = new LinkedHashMap<>();

    /** Logins that wait for their turn, by network. No line is empty. */
    private final Map<String, Queue<Attempt>> lines = new HashMap<>();

    private int waitingForTurn;
    private int waitingForHash;

    /**
     * Users.
     *
     * @param users at least one, of distinct names
     * @param executor makes hashes; what it rejects is told to be too much
     * @param refusals counts wrong passwords
     */
    public PasswordUsers(List<User> users, Executor executor, Refusals refusals) {
        this(
                users,
                executor,
                refusals,
                System::nanoTime,
                CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run));
    }

    /** The same, with a clock in nanoseconds, and an executor that runs a task a moment later. */
    PasswordUsers(List<User> users, Executor executor, Refusals refusals, LongSupplier clock, Executor soon) {
        this.clock = clock;
        this.soon = soon;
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
    public void check(String user, byte[] password, String address, Consumer<Verdict> told) {
        Attempt attempt = new Attempt(user, password, address, clock.getAsLong(), new CompletableFuture<>());
        enter(attempt);
        Verdict atOnce = attempt.verdict.getNow(null);
        if (atOnce != null) { // a future would hide what the caller throws
            tell(atOnce, address, told);
        } else {
            var unused = attempt.verdict.thenAccept(verdict -> tell(verdict, address, told));
        }
    }

    private void tell(Verdict verdict, String address, Consumer<Verdict> told) {
        if (verdict == Verdict.WRONG) {
            LOG.warn("a wrong password, or a user that is not known, from {}", address);
        }
        if (verdict == Verdict.WRONG || verdict == Verdict.TOO_OFTEN) {
            refusals.add(Refusal.PASSWORD);
        }
        told.accept(verdict);
    }

    private synchronized void enter(Attempt attempt) {
        String network = FailedLogins.network(attempt.address);
        Queue<Attempt> line = lines.get(network);
        if (line == null && !failed.areTooMany(attempt.address, clock.getAsLong())) {
            look(attempt);
        } else if (waitingForTurn == MOST_WAITING || (line != null && line.size() == LONGEST_LINE)) {
            attempt.verdict.complete(Verdict.TOO_OFTEN);
        } else {
            lines.computeIfAbsent(network, unused -> new ArrayDeque<>()).add(attempt);
            if (waitingForTurn++ == 0) {
                soon.execute(this::advance);
            }
        }
    }

    /** Looks at the logins whose turn has come, and refuses those that have waited too long. */
    private synchronized void advance() {
        long now = clock.getAsLong();
        for (Queue<Attempt> line : lines.values()) {
            for (Attempt first = line.peek(); first != null; first = line.peek()) {
                if (!failed.areTooMany(first.address, now)) {
                    look(first);
                } else if (now - first.since >= LONGEST_WAIT_NANOS) {
                    first.verdict.complete(Verdict.TOO_OFTEN);
                } else {
                    break;
                }
                line.remove();
                waitingForTurn--;
            }
        }
        lines.values().removeIf(Queue::isEmpty);
        if (waitingForTurn > 0) {
            soon.execute(this::advance);
        }
    }

    private void look(Attempt attempt) {
        String fast = fast(attempt.user, attempt.password);
        if (right.contains(fast)) {
            attempt.verdict.complete(Verdict.RIGHT);
            return;
        }
        CompletableFuture<Verdict> verdict = verdicts.get(fast);
        if (verdict == null) {
            // It counts before its hash is made. A guesser learns enough from not getting in at once.
            failed.add(attempt.address, clock.getAsLong());
        }
        if (waitingForHash == MOST_WAITING) {
            attempt.verdict.complete(Verdict.BUSY);
            return;
        }
        waitingForHash++;
        var unused = (verdict == null ? hash(attempt, fast) : verdict).thenAccept(made -> {
            waitingForHash--; // verdicts are completed under the lock
            attempt.verdict.complete(made);
        });
    }

    private CompletableFuture<Verdict> hash(Attempt attempt, String fast) {
        CompletableFuture<Verdict> verdict = new CompletableFuture<>();
        try {
            executor.execute(() -> {
                boolean matches = matches(attempt.user, attempt.password);
                synchronized (this) {
                    if (matches) {
                        right.add(fast);
                        failed.takeBack(attempt.address);
                    }
                    verdict.complete(matches ? Verdict.RIGHT : Verdict.WRONG);
                }
            });
        } catch (RejectedExecutionException full) {
            return CompletableFuture.completedFuture(Verdict.BUSY);
        }
        verdicts.put(fast, verdict);
        if (verdicts.size() > MOST_REMEMBERED) {
            verdicts.remove(verdicts.keySet().iterator().next());
        }
        return verdict;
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
