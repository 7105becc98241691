package dev.clockwise.server.front;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.redis.Users.Verdict;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Turns of logins, on a clock that the test moves. */
class PasswordUsersTest {

    private static final String SHARED = "10.0.0.1:1";

    private final Queue<Runnable> hashes = new ArrayDeque<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private long now;
    private int guesses;
    private final PasswordUsers users = new PasswordUsers(
            List.of(new User("ada", PasswordHash.of("right".toCharArray(), 1))),
            hashes::add,
            new Refusals(),
            () -> now,
            timers::add);

    private CompletableFuture<Verdict> login(String password, String address) {
        CompletableFuture<Verdict> verdict = new CompletableFuture<>();
        users.check("ada", password.getBytes(UTF_8), address, verdict::complete);
        return verdict;
    }

    private List<CompletableFuture<Verdict>> guess(int times, String address) {
        List<CompletableFuture<Verdict>> verdicts = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            verdicts.add(login("guess" + guesses++, address));
        }
        return verdicts;
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now += 1_000_000_000L;
            for (Queue<Runnable> tasks : List.of(timers, hashes)) {
                for (int left = tasks.size(); left > 0; left--) {
                    tasks.remove().run();
                }
            }
        }
    }

    @Test
    void rightPasswordsWaitForATurnAndUseNone() {
        var first = login("right", SHARED);
        pass(1);
        assertThat(first).isCompletedWithValue(Verdict.RIGHT);
        guess(FailedLogins.MOST + 1, SHARED);
        var waiting = List.of(login("right", SHARED), login("right", SHARED), login("right", SHARED));
        assertThat(login("right", "10.0.0.2:1")).isCompletedWithValue(Verdict.RIGHT);
        pass(5);
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        pass(1);
        assertThat(waiting).allMatch(each -> each.getNow(null) == Verdict.RIGHT);
        assertThat(timers).isEmpty();
    }

    @Test
    void manyConnectionsGuessNoFaster() {
        List<CompletableFuture<Verdict>> all = new ArrayList<>();
        for (int second = 0; second < 60; second++) {
            all.addAll(guess(100, SHARED));
            pass(1);
        }
        assertThat(all).filteredOn(each -> each.getNow(null) == Verdict.WRONG).hasSize(FailedLogins.MOST + 60 / 3);
        pass(7);
        assertThat(all).allMatch(CompletableFuture::isDone);
    }

    @Test
    void linesAreBounded() {
        for (int i = 0; i <= PasswordUsers.MOST_WAITING; i += PasswordUsers.LONGEST_LINE) {
            assertThat(guess(500, "host" + i + ":1"))
                    .filteredOn(each -> !each.isDone())
                    .hasSize(FailedLogins.MOST + (i < PasswordUsers.MOST_WAITING ? PasswordUsers.LONGEST_LINE : 0));
        }
    }

    @Test
    void clientsThatStartTogetherShareOneHash() {
        List<CompletableFuture<Verdict>> all = new ArrayList<>();
        for (int i = 0; i < PasswordUsers.MOST_WAITING; i++) {
            all.add(login("right", SHARED));
        }
        assertThat(login("right", SHARED)).isCompletedWithValue(Verdict.BUSY);
        assertThat(hashes).hasSize(1);
        pass(1);
        assertThat(all).allMatch(each -> each.getNow(null) == Verdict.RIGHT);
    }
}
