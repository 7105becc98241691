package dev.clockwise.mover.copy;

import static dev.clockwise.wire.internal.reply.RespConversions.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.mover.tracking.WriteMonitor;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.wire.internal.reply.ClientEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only the changed members of a big collection are copied again, unless a change is not fully known. */
@Tag("long")
class IncrementalCopyTest extends TwoServers {
    /** Large enough that a collection cannot be copied in full during the hold. */
    private static final int MEMBERS = 10_000;

    /** In these commands, @ is a random member, # an integer and % a score. */
    private static final List<String> COMMANDS = List.of(("HSET h @ # @ #;hMsEt h @ #;HSETNX h @ #;HDEL h @ @;"
                    + "HINCRBY h @ #;HINCRBYFLOAT h @ 0.5;HGET h @;SADD s @ @;SREM s @ @;SMOVE s other @;"
                    + "SADD other @;SCARD s;ZADD z % @ % @;ZADD z XX % @;ZADD z GT CH % @ % @;ZINCRBY z 0.1 @;"
                    + "ZREM z @ @;GEOADD z 1 2 @ 3 4 @;GEOADD z CH 5 6 @;ZRANGE z 0 1;EXPIRE h 9000;PERSIST h;"
                    + "PEXPIRE z 9000000;PERSIST z;HSET small h s;SETEX text 9000 #;SPOP other;SADD h @")
            .split(";", -1));

    private static final List<String> FIELD_EXPIRY_COMMANDS = List.of(
            "HEXPIRE h 9000 FIELDS 2 @ @",
            "HPEXPIREAT h 1 FIELDS 1 @",
            "HPERSIST h FIELDS 1 @",
            "HSETEX h EX 9000 FIELDS 1 @ #",
            "HGETEX h EX 8000 FIELDS 1 @",
            "HGETDEL h FIELDS 1 @");

    IncrementalCopyTest() throws IOException, InterruptedException {}

    @Test
    void oneSequenceOfRandomWritesIsCopiedWithoutAFullCopy() throws IOException {
        randomWritesAreCopiedWithoutAFullCopy(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    @Tag("exhaustive")
    void randomWritesAreCopiedWithoutAFullCopy(long seed) throws IOException {
        Random random = new Random(seed);
        List<String> commands = new ArrayList<>(COMMANDS);
        if (fieldsCanExpire()) {
            commands.addAll(FIELD_EXPIRY_COMMANDS);
        }
        fill();
        writeDuring(copier.copy(), random, commands);
        writeDuring(copier.compare(), random, commands);
        writeDuring(copier.catchUp(), random, commands);
        writeDuring(copier.finish(), random, commands);
        writeDuring(copier.catchUp(), random, commands);
        boolean isComplete = copier.finish().join();

        assertThat(BigKey.findAmong(nodes.newClient(from), List.of(command("h", "s", "z")))
                        .join())
                .hasSize(3)
                .allSatisfy(bigKey -> assertThat(copier.fullCopyReason(bigKey)).isEmpty());
        assertThat(isComplete).isTrue();
        assertEqualServers();
        copier.compare().join();
    }

    @Test
    void unchangedKeysAreNotMonitored() throws IOException {
        fill();
        copier.copy().join();
        copier.catchUp().join();
        assertThat(copier.finish().join()).isTrue();
        assertThat(atSource.call("INFO commandstats")).doesNotContain("cmdstat_monitor");
    }

    @Test
    void expiriesAndMovedMembersAreCopied() throws IOException {
        startMonitoring(copier);
        for (String change : List.of(
                "EXPIRE h 9000",
                "PERSIST h",
                "SADD other x; SMOVE other s x",
                "SELECT 1; HSET h m1 elsewhere; SELECT 0")) {
            run(atSource, change);
            assertThat(copier.finish().join()).isTrue();
            copier.compare().join();
        }
    }

    /** A server may count this pop although MONITOR never shows it. */
    @Test
    void popThatBlockedBeforeMonitoringNeedsNoFullCopy() throws IOException {
        try (TestClient blockedClient = source.connect()) {
            blockedClient.send("BZPOPMIN", "queue", "0");
            await().until(() -> atSource.call("INFO clients").contains("blocked_clients:1"));
            startMonitoring(copier);
            run(atSource, "ZADD queue 1 a 2 b; ZADD z 7 m1");
            blockedClient.read();
        }
        assertThat(copier.finish().join()).isTrue();
        assertEqualServers();
    }

    /** Redis 7.2 omits a command from MONITOR if CLIENT PAUSE has postponed it. */
    @Test
    void postponedWriteIsCopied() throws IOException {
        startMonitoring(copier);
        run(atSource, "CLIENT PAUSE 200 WRITE; HSET h m1 postponed");
        if (!copier.finish().join()) {
            assertFullCopy(copier, "call counters");
        }
        assertEqualServers();
    }

    @ParameterizedTest
    @CsvSource({
        "SPOP s; SADD s new,SPOP",
        "ZPOPMIN z,ZPOPMIN",
        "BZPOPMAX none z 0,BZPOPMAX",
        "ZREMRANGEBYRANK z 0 5,ZREMRANGEBYRANK",
        "ZUNIONSTORE z 1 z WEIGHTS 2,ZUNIONSTORE",
        "RENAME h x; HSET x m1 new; RENAME x h,RENAME",
        "SWAPDB 1 2; HSET h m1 new,SWAPDB",
        "HSET h m1 new; CONFIG RESETSTAT,call counters"
    })
    void unknownChangeNeedsAFullCopy(String change, String reason) throws IOException {
        startMonitoring(copier);
        run(atSource, change);
        assertFullCopy(copier, reason);
    }

    @ParameterizedTest
    @CsvSource({"HSET h new# #,length", "SADD h new#,replaced"})
    void keyThatExpiredAndWasRecreatedNeedsAFullCopy(String write, String reason) throws IOException {
        startMonitoring(copier);
        run(atSource, "PEXPIREAT h 1");
        repeatOnSource(MEMBERS, write);
        assertFullCopy(copier, reason);
    }

    @Test
    void lostCopyNeedsAFullCopy() throws IOException {
        startMonitoring(copier);
        run(atTarget, "PEXPIREAT h 1");
        run(atSource, "HSET h m1 new");
        assertFullCopy(copier, "length");
    }

    @Test
    void refusedMonitorNeedsAFullCopy() throws IOException {
        run(atSource, "ACL SETUSER default -monitor");
        startMonitoring(copier);
        run(atSource, "HSET h m1 new");
        assertFullCopy(copier, "NOPERM");
    }

    @Test
    void lostMonitorNeedsAFullCopy() throws IOException {
        startMonitoring(copier);
        run(atSource, "CLIENT KILL ID " + monitors().get(0).id() + "; HSET h m1 new");
        assertFullCopy(copier, "lost");
    }

    @Test
    void heavyTrafficNeedsAFullCopy() throws IOException {
        startMonitoring(copier);
        atSource.call(command("EXISTS", "x".repeat(5 << 20)));
        run(atSource, "HSET h m1 new");
        assertFullCopy(copier, "traffic");
        await().until(() -> monitors().isEmpty());
    }

    @Test
    void readsOfTheCopierDoNotCountAsTraffic() throws IOException {
        startMonitoring(copier);
        // The copier sends this 2 MiB key name several times when it reads the key.
        atSource.call(command("SET", "x".repeat(2 << 20), 1));
        run(atSource, "HSET h m1 new");
        assertThat(copier.finish().join()).isTrue();
        assertEqualServers();
    }

    @Test
    void tooManyChangedMembersNeedAFullCopy() throws IOException {
        Copier lowMemoryCopier = copier(Throttle.DEFAULT, 1 << 20);
        startMonitoring(lowMemoryCopier);
        repeatOnSource(MEMBERS, "HSET h m# new");
        assertFullCopy(lowMemoryCopier, "memory");
    }

    @Test
    void keyThatChangesInEveryHoldNeedsAFullCopy() throws IOException {
        startMonitoring(copier);
        BigKey hash = new BigKey(command("h")[0], "hash", 0, 0);
        for (int i = 0; i < 100 && copier.fullCopyReason(hash).isEmpty(); i++) {
            writeDuring(copier.finish(), new Random(i), List.of("HINCRBY h m1 1"));
        }
        assertFullCopy(copier, "held its writes");
    }

    @Test
    void monitorRunsOnlyWhileAKeyNeedsIt() throws IOException {
        repeatOnSource(MEMBERS, "SADD late m#");
        startMonitoring(copier);
        run(atSource, "DEL h s z");
        await().until(() -> monitors().isEmpty());
        run(atSource, "SREM late m1");
        copier.catchUp().join();
        run(atSource, "SREM late m2");
        assertThat(copier.finish().join()).isTrue();
        assertEqualServers();
        copier.close();
        await().until(() -> monitors().isEmpty());
    }

    private void fill() throws IOException {
        repeatOnSource(MEMBERS, "HSET h m# #");
        repeatOnSource(MEMBERS, "SADD s m#");
        repeatOnSource(MEMBERS, "ZADD z #.1 m#");
        run(atSource, "ZADD z inf top -inf bottom 1e-300 tiny");
    }

    /** Copies the big keys h, s and z and then changes them, which makes the copier start MONITOR. */
    private void startMonitoring(Copier activeCopier) throws IOException {
        fill();
        activeCopier.copy().join();
        run(atSource, "HSET h first 1; SADD s first; ZADD z 1 first");
        activeCopier.catchUp().join();
    }

    private void assertFullCopy(Copier activeCopier, String reason) throws IOException {
        assertThat(activeCopier.finish().join()).isFalse();
        assertThat(activeCopier.dirtyBigKeys()).hasSize(1);
        assertThat(activeCopier
                        .fullCopyReason(activeCopier.dirtyBigKeys().get(0))
                        .orElseThrow())
                .contains(reason);
        activeCopier.copyBig(activeCopier.dirtyBigKeys()).join();
        assertThat(activeCopier.finish().join()).isTrue();
        assertEqualServers();
    }

    private boolean fieldsCanExpire() throws IOException {
        return !atSource.call("HEXPIRE").startsWith("-ERR unknown command");
    }

    private List<ClientEntry> monitors() {
        return nodes.newClient(from).clients().join().stream()
                .filter(client -> client.hasFlag('O'))
                .toList();
    }

    /** Writes directly, in transactions and in scripts without declared keys, until some time after a step ends. */
    private void writeDuring(CompletableFuture<?> step, Random random, List<String> commands) throws IOException {
        for (int remaining = 700; remaining > 0; remaining -= step.isDone() ? 1 : 0) {
            List<Object> words = new ArrayList<>();
            for (String word : commands.get(random.nextInt(commands.size())).split(" ", -1)) {
                words.add(
                        switch (word) {
                            case "@" -> randomMember(random);
                            case "#" -> random.nextInt(1_000);
                            case "%" -> random.nextGaussian() * MEMBERS;
                            default -> word;
                        });
            }
            switch (random.nextInt(4)) {
                case 0 -> atSource.call(command("EVAL", "return redis.pcall(unpack(ARGV))", 0, words));
                case 1 -> {
                    atSource.call("MULTI");
                    atSource.call(command(words));
                    atSource.call("EXEC");
                }
                default -> atSource.call(command(words));
            }
        }
        step.join();
    }

    private static Object randomMember(Random random) {
        byte[] binary = new byte[random.nextInt(4)];
        random.nextBytes(binary);
        return random.nextInt(3) == 0 ? binary : "m" + random.nextInt(random.nextBoolean() ? 50 : 2 * MEMBERS);
    }

    @Test
    void unknownModuleRulesOutMonitor() {
        String bundledModules = "# Modules\r\nmodule:name=vectorset,ver=1,api=1\r\n";
        WriteMonitor.requireKnownModules(bundledModules);
        assertThatThrownBy(() -> WriteMonitor.requireKnownModules(bundledModules + "module:name=searchlight,ver=1\r\n"))
                .hasMessageEndingWith("the module searchlight");
    }
}
