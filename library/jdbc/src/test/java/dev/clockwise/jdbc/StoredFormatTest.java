package dev.clockwise.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.hash.HashFunction;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Opens databases that were written directly from {@code specs/formats/sql-shards-v1.md}. This SQL must never change. */
@Tag("long")
class StoredFormatTest {

    @RegisterExtension
    private final TestDatabases databases = new TestDatabases();

    @OnServers
    void version1OpensWithAnUnfinishedReshardingAndBothKindsOfCopy(Product product) throws Exception {
        databases.create(
                product,
                2,
                "CREATE TABLE clockwise_present_slot (slot SMALLINT PRIMARY KEY)",
                "CREATE TABLE clockwise_shard (id INT PRIMARY KEY CHECK (id = 1), format INT NOT NULL, fleet_id VARCHAR(36) NOT NULL,"
                        + " shard_id VARCHAR(64) NOT NULL, slot_function VARCHAR(16) NOT NULL, slot_count INT NOT NULL,"
                        + " key_type VARCHAR(16) NOT NULL, generation BIGINT NOT NULL, goal TEXT NOT NULL, flushes BIGINT NOT NULL)",
                "CREATE TABLE clockwise_slot (slot SMALLINT PRIMARY KEY, state VARCHAR(8) NOT NULL, peer VARCHAR(64) NOT NULL,"
                        + " epoch BIGINT NOT NULL, checksum BIGINT NOT NULL)",
                "CREATE TABLE users (visits INT, id BIGINT PRIMARY KEY, clockwise_slot SMALLINT GENERATED ALWAYS AS ("
                        + product.choose(
                                "('x' || substr(md5(id::text), 1, 3))::bit(12)::int",
                                "CONV(LEFT(MD5(CONVERT(id USING utf8mb4)), 3), 16, 10)")
                        + ") STORED, FOREIGN KEY (clockwise_slot) REFERENCES clockwise_present_slot (slot))");
        String allSlots = product.choose("generate_series(0, 4095) seq", "seq_0_to_4095");
        // The user 1 has slot 3148, whose handover has committed. That of the user 42, with slot 2589, has not.
        databases.execute(
                "a",
                identity("a"),
                "INSERT INTO clockwise_slot SELECT seq, 'OWNED', 'a', 1, 0 FROM " + allSlots,
                "UPDATE clockwise_slot SET state = 'AWAY', peer = 'b' WHERE slot = 3148",
                "INSERT INTO clockwise_present_slot SELECT slot FROM clockwise_slot WHERE state = 'OWNED'",
                "INSERT INTO users (id, visits) VALUES (2, 20), (42, 7)");
        databases.execute(
                "b",
                identity("b"),
                "INSERT INTO clockwise_slot SELECT seq, 'AWAY', 'a', 0, 0 FROM " + allSlots,
                "UPDATE clockwise_slot SET state = 'INCOMING', epoch = 1, checksum = " + rowHash("1", "10")
                        + " WHERE slot = 3148",
                "UPDATE clockwise_slot SET state = 'INCOMING', epoch = 1, checksum = " + rowHash("42", "6")
                        + " WHERE slot = 2589",
                "INSERT INTO clockwise_present_slot VALUES (2589), (3148)",
                "INSERT INTO users (id, visits) VALUES (1, 10), (42, 6)");

        Shards shards = Shards.open(databases.sources());

        assertThat(shards.status().toString()).isEqualTo("""
            shard  slots        users
            a      4,095            2
            b          1            1
            handover of 1 slots from a to b: not committed
            handover of 1 slots from a to b: committed
            resharding unfinished, 2 slots to move: if no process is running it, resume or cancel it""");
        assertThat(TestDatabases.visit(shards, 1)).isOne();
        shards.unfinishedResharding().orElseThrow().run();
        assertThat(databases.query("b", "SELECT id, visits FROM users ORDER BY id"))
                .containsExactly("1|11", "2|20", "42|7");

        databases.execute("b", "UPDATE clockwise_shard SET format = 2");
        assertThatThrownBy(shards::status).hasMessageStartingWith("b has control tables of format 2");
    }

    /** The goal gives b the slots of the users 1, 2 and 42. */
    private static String identity(String id) {
        String goal = IntStream.range(0, 4096)
                .mapToObj(slot -> Set.of(3148, 3201, 2589).contains(slot) ? "b" : "a")
                .collect(Collectors.joining(","));
        return "INSERT INTO clockwise_shard VALUES (1, 1, '6f1e2d3c-0000-4000-8000-000000000001', '" + id
                + "', 'MD5', 4096, 'INTEGER', 4294967303, '" + goal + "', 0)";
    }

    private static long rowHash(String... values) {
        long hash = 0;
        for (String value : values) {
            byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
            hash = (hash + HashFunction.XXH3_64.number(bytes, 0, bytes.length)) * 0x9e3779b97f4a7c15L;
            hash ^= hash >>> 29;
        }
        return hash;
    }
}
