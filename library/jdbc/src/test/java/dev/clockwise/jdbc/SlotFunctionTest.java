package dev.clockwise.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Java and each database agree on the slot of a key. */
class SlotFunctionTest {

    @RegisterExtension
    private final TestDatabases databases = new TestDatabases();

    @Test
    void slotsNeverChange() throws Exception {
        assertThat(TestDatabases.FUNCTION.slotOf(42)).isEqualTo(0xa1d);
        assertThat(new SlotFunction(SlotFunction.Kind.MD5, 4096, KeyType.TEXT).slotOf("café"))
                .isEqualTo(0x071);
        assertThat(new SlotFunction(SlotFunction.Kind.MODULO, 4095, KeyType.INTEGER).slotOf(-7))
                .isEqualTo(4088);
    }

    @Test
    void otherSpellingsOfAKeyHaveItsSlotAndOtherTypesAreRefused() throws Exception {
        SlotFunction uuids = new SlotFunction(SlotFunction.Kind.MD5, 4096, KeyType.UUID);
        UUID id = UUID.fromString("f47ac10b-58cc-4372-a567-0e02b2c3d479");

        assertThat(uuids.slotOf(id.toString().toUpperCase(Locale.ROOT))).isEqualTo(uuids.slotOf(id));
        assertThat(TestDatabases.FUNCTION.slotOf("+042")).isEqualTo(TestDatabases.FUNCTION.slotOf(42L));
        assertThatThrownBy(() -> uuids.slotOf(42)).hasMessageStartingWith("the key columns have the type UUID");
        assertThatThrownBy(() -> TestDatabases.FUNCTION.slotOf(42.0)).hasMessageContaining("was a java.lang.Double");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void databaseComputesTheSameSlots(Product product) throws Exception {
        SplittableRandom random = new SplittableRandom(113);
        List<Long> integers = LongStream.concat(LongStream.of(0, -1, Long.MIN_VALUE, Long.MAX_VALUE), random.longs(100))
                .boxed()
                .toList();
        List<UUID> uuids = Stream.generate(() -> UUID.nameUUIDFromBytes(
                        BigInteger.valueOf(random.nextLong()).toByteArray()))
                .limit(100)
                .toList();
        List<String> texts =
                List.of("", "ada", "Ada", "ada ", "café", "cafe\u0301", "ключ", "\uD83D\uDE00", "it's \\ ?", "042");

        assertAgreement(product, "a", "BIGINT", ShardSchema.byHash(), integers);
        assertAgreement(product, "b", "BIGINT", ShardSchema.byModulo(List.of("b", "b", "b")), integers);
        assertAgreement(product, "c", "UUID", ShardSchema.byHash(), uuids);
        assertAgreement(
                product,
                "d",
                product.choose("VARCHAR(20)", "VARCHAR(20) COLLATE utf8mb4_nopad_bin"),
                ShardSchema.byHash(),
                texts);
        if (product == Product.MARIADB) {
            assertAgreement(
                    product, "e", "VARCHAR(20) COLLATE latin1_nopad_bin", ShardSchema.byHash(), List.of("café"));
            assertAgreement(
                    product,
                    "f",
                    "BIGINT UNSIGNED",
                    ShardSchema.byModulo(List.of("f")),
                    List.of(new BigInteger("18446744073709551615")));
        }
    }

    private void assertAgreement(Product product, String id, String type, ShardSchema slots, List<?> keys)
            throws Exception {
        databases.create(product, 1, "CREATE TABLE t (k " + type + " PRIMARY KEY)");
        ShardSchema schema = slots.withTable("t", "k");
        databases.execute(id, schema.ddl(databases.get(id)).toArray(String[]::new));
        Shards shards = schema.adopt(databases.sources(id));
        SlotFunction function =
                FleetState.read(new Fleet(databases.sources(id))).function();
        for (Object key : keys) {
            int slot = shards.inTransaction(key, connection -> {
                try (PreparedStatement insert = connection.prepareStatement("INSERT INTO t (k) VALUES (?)");
                        PreparedStatement select =
                                connection.prepareStatement("SELECT clockwise_slot FROM t WHERE k = ?")) {
                    insert.setObject(1, key);
                    insert.execute();
                    select.setObject(1, key);
                    ResultSet row = select.executeQuery();
                    return row.next() ? row.getInt(1) : -1;
                }
            });
            assertThat(slot).as("%s %s", type, key).isEqualTo(function.slotOf(key));
        }
    }
}
