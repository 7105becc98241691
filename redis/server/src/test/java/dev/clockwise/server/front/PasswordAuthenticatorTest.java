package dev.clockwise.server.front;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.command.session.Authenticator.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Logins while somebody guesses, on a clock that the test moves. A hash takes a second. */
class PasswordAuthenticatorTest {

    private static final String SHARED = "10.0.0.1:1";

    private final Queue<Runnable> hashes = new ArrayDeque<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private long now;
    private int guesses;
    private final PasswordAuthenticator users = new PasswordAuthenticator(
            List.of(new User("ada", List.of(PasswordHash.of("right".toCharArray(), 1)))),
            hashes::add,
            new RejectionCounters(),
            () -> now,
            timers::add);

    private CompletableFuture<Result> login(String password, String address) {
        CompletableFuture<Result> verdict = new CompletableFuture<>();
        users.authenticate("ada", password.getBytes(UTF_8), address, verdict::complete);
        return verdict;
    }

    private List<CompletableFuture<Result>> guess(int times, String address) {
        List<CompletableFuture<Result>> verdicts = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            verdicts.add(login("guess" + guesses++, address));
        }
        return verdicts;
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += 1_000_000_000L;
            for (int left = timers.size(); left > 0; left--) {
                timers.remove().run();
            }
            if (!hashes.isEmpty()) {
                hashes.remove().run();
            }
        }
    }

    private void assertGetsIn(String address, int seconds) {
        var verdict = login("right", address);
        pass(seconds);
        assertThat(verdict).isCompletedWithValue(Result.ACCEPTED);
    }

    private void setPasswords(String... passwords) {
        users.setUsers(List.of(new User(
                "ada",
                Stream.of(passwords)
                        .map(password -> PasswordHash.of(password.toCharArray(), 1))
                        .toList())));
    }

    @Test
    void addedPasswordIsAcceptedDespiteEarlierFailureAndThrottling() {
        var early = login("next", SHARED);
        guess(30, SHARED);
        pass(35);
        assertThat(early).isCompletedWithValue(Result.REJECTED);
        setPasswords("right", "next");
        assertGetsIn(SHARED, 2);
        guess(30, SHARED);
        var second = login("next", SHARED);
        pass(35);
        assertThat(second).isCompletedWithValue(Result.ACCEPTED);
    }

    @Test
    void removedPasswordIsRejectedDespiteTheCache() {
        assertGetsIn(SHARED, 1);
        setPasswords("next");
        var old = login("right", SHARED);
        pass(1);
        assertThat(old).isCompletedWithValue(Result.REJECTED);
    }

    @Test
    void cachedPasswordSucceedsDuringGuessing() {
        assertGetsIn(SHARED, 1);
        for (int i = 0; i < 3; i++) {
            guess(PasswordAuthenticator.MAX_QUEUED + 1, SHARED);
            assertGetsIn("10.0.0.2:1", 0);
            assertGetsIn(SHARED, 1);
        }
    }

    @Test
    void firstLoginSucceedsAfterQueuedGuesses() {
        guess(300, SHARED);
        var first = login("right", SHARED);
        guess(300, SHARED);
        pass(301);
        assertThat(first).isCompletedWithValue(Result.ACCEPTED);
    }

    @Test
    void fullQueueDoesNotDelayOtherAddresses() {
        var all = guess(PasswordAuthenticator.MAX_QUEUED + 5, SHARED);
        assertGetsIn("10.0.0.2:1", 2);
        assertThat(all).filteredOn(each -> each.getNow(null) == Result.BUSY).hasSize(5);
        pass(PasswordAuthenticator.MAX_QUEUED);
        assertThat(all).allMatch(CompletableFuture::isDone);
    }

    @Test
    void throttledAddressGetsNoVerdictBeforeTheDelay() {
        assertGetsIn(SHARED, 1);
        guess(FailedLogins.MAX_FAILURES, SHARED);
        var both = List.of(login("right", SHARED), login("wrong", SHARED));
        assertThat(both).noneMatch(CompletableFuture::isDone);
        pass(1);
        assertThat(both).map(each -> each.getNow(Result.BUSY)).containsExactly(Result.ACCEPTED, Result.REJECTED);
        pass(2);
        assertGetsIn(SHARED, 0);
    }

    @Test
    void clientsThatStartTogetherShareOneHash() {
        List<CompletableFuture<Result>> all = new ArrayList<>();
        for (int i = 0; i < PasswordAuthenticator.MAX_QUEUED; i++) {
            all.add(login("right", SHARED));
        }
        assertThat(login("right", SHARED)).isCompletedWithValue(Result.BUSY);
        assertThat(hashes).hasSize(1);
        pass(1);
        assertThat(all).allMatch(each -> each.getNow(null) == Result.ACCEPTED);
    }
}
