package dev.clockwise.mover.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.OtherServers;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The source is Redis 8, and the target is Valkey, which refuses its DUMP but supports fields that expire. */
@Tag("long")
class RedisToValkeyCopyTest extends TwoServers {

    RedisToValkeyCopyTest() throws IOException, InterruptedException {
        super(OtherServers.redis8(), OtherServers.valkey());
    }

    @Test
    void fieldsOfASmallHashKeepTheirExpiry() throws IOException {
        run(atSource, "HSET h a 1 b 2 c 3; HEXPIRE h 9000 FIELDS 1 a; HEXPIRE h 8000 FIELDS 1 c");

        copier.copy().join();

        String read = "HPEXPIRETIME h FIELDS 3 a b c";
        assertThat(atTarget.call(read)).startsWith("*3").isEqualTo(atSource.call(read));
    }
}
