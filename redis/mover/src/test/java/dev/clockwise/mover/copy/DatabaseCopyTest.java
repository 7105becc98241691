package dev.clockwise.mover.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.mover.value.BigKey;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The servers' digests cover all databases. */
class DatabaseCopyTest extends TwoServers {

    DatabaseCopyTest() throws IOException, InterruptedException {}

    private void finishAndCompare() throws IOException {
        assertThat(copier.finish().join()).isTrue();
        run(atSource, "SELECT 0");
        run(atTarget, "SELECT 0");
        assertEqualServers();
    }

    @Test
    void expiriesAreCopiedIfOnlyAnotherDatabaseHasThem() throws IOException {
        repeatOnSource(1_000, "SET k# zero#");
        run(atSource, "SELECT 1");
        repeatOnSource(1_000, "SET k# one# EX 9000");
        run(atSource, "SELECT 2");
        repeatOnSource(300, "SADD k# two#");
        repeatOnSource(300, "EXPIRE k# 9000");
        copier.copy().join();
        assertThat(atTarget.call("INFO keyspace"))
                .contains("db0:keys=1000,expires=0,", "db1:keys=1000,expires=1000,", "db2:keys=300,expires=300,");
        assertThat(copier.compare().join().atTarget()).isEqualTo(2_300);
        assertThat(copier.progress().expectedKeys()).isEqualTo(2_300);
        finishAndCompare();
    }

    @Test
    void bigKeysWithEqualNamesStayApart() throws IOException {
        repeatOnSource(5_000, "HSET big f# zero");
        run(atSource, "SELECT 1");
        repeatOnSource(6_000, "HSET big f# one");
        run(atSource, "SELECT 2");
        repeatOnSource(9_000, "RPUSH big #");
        run(atSource, "SELECT 3; SET big small");
        copier.copy().join();
        copier.compare().join();
        for (int round = 1; round <= 4; round++) {
            run(atSource, "SELECT 0; HDEL big f" + round + "; SELECT 1; HSET big f1" + round + " new");
            copier.catchUp().join();
        }
        assertThat(copier.dirtyBigKeys()).map(BigKey::label).contains("big in database 2");
        copier.copyBig(copier.dirtyBigKeys()).join();
        finishAndCompare();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "MOVE only0 1",
                "MOVE both 3",
                "COPY both both DB 1 REPLACE",
                "SELECT 1; DEL both",
                "SELECT 2; SET first 1",
                "EVAL redis.call('SELECT',1)redis.call('APPEND',KEYS[1],'x') 1 both",
                "EVAL redis.call('SELECT',3)redis.call('SET',KEYS[1],'x') 1 both"
            })
    void finalCopyIncludesChangesInAnyDatabase(String commands) throws IOException {
        run(atSource, "SELECT 1; SET both one; SELECT 0; MSET both zero only0 zero");
        copier.copy().join();
        copier.catchUp().join();
        run(atSource, commands);
        finishAndCompare();
    }

    @Test
    void verificationNamesTheDatabase() throws IOException {
        run(atSource, "SET k v; SELECT 1; SET k v");
        copier.copy().join();
        run(atTarget, "SELECT 1; DEL k");
        assertThat(failure(copier.compare())).hasMessageContaining("\"k\" is missing at database 1 of node");
    }

    @Test
    void keyBeyondTheCountFailsTheFinalCopy() throws IOException {
        copier.copy().join();
        run(atSource, "SELECT " + DATABASES + "; SET k v");
        assertThat(failure(copier.finish())).hasMessageContainingAll("db4 (1 key)", "--databases 5");
    }
}
