package dev.clockwise.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

/** Moves everything from the database at the first URL to the one at the second, in a JVM with a small heap. */
final class LargeSlotMover {

    private LargeSlotMover() {}

    public static void main(String[] urls) throws SQLException {
        try (HikariDataSource a = new HikariDataSource();
                HikariDataSource b = new HikariDataSource()) {
            a.setJdbcUrl(urls[0]);
            b.setJdbcUrl(urls[1]);
            Shards.open(Map.of("a", a, "b", b))
                    .reshard(Map.of("b", 1))
                    .withMaxPause(Duration.ofMinutes(5))
                    .run();
        }
    }
}
