package dev.clockwise.mover.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyLedgerTest {
    private static KeySnapshot snapshot(String name, long expiry) {
        return new KeySnapshot(
                new Key(name.getBytes(UTF_8)), expiry == -2 ? "none" : "string", expiry, new byte[0], null, null);
    }

    @Test
    void deletedKeysAreDroppedWithoutSampling() {
        KeyLedger ledger = new KeyLedger(200_000);
        Map<String, Long> expected = new HashMap<>();
        Random random = new Random(1);
        for (long i = 1000; i < 100_000; i++) {
            String written = "k" + (i - random.nextInt(1000));
            ledger.record(snapshot(written, i));
            expected.put(written, i);
            for (String deleted : List.of("k" + (i - 1000), "k" + (i - random.nextInt(1000)))) {
                ledger.record(snapshot(deleted, -2));
                expected.remove(deleted);
            }
        }
        Map<String, Long> found = new HashMap<>();
        ledger.expiringBefore(Long.MAX_VALUE, (key, expiry) -> found.put(key.toString(), expiry));
        assertThat(found).isNotEmpty().isEqualTo(expected);
        assertThat(ledger.count()).isEqualTo(expected.size());
        assertThat(ledger.all().orElseThrow())
                .map(name -> new String(name, UTF_8))
                .containsExactlyInAnyOrderElementsOf(expected.keySet());
    }
}
