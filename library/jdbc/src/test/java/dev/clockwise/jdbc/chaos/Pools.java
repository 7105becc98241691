package dev.clockwise.jdbc.chaos;

import com.zaxxer.hikari.HikariDataSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One process's connection pools, by shard ID. They connect on first use. */
record Pools(Map<String, HikariDataSource> byShard) implements AutoCloseable {
    static final List<String> SHARD_IDS = List.of("db-0", "db-1", "db-2", "db-3");

    /** Takes the URLs in the order of {@link #SHARD_IDS}. */
    static Pools of(List<String> urls, Isolation isolation) {
        Map<String, HikariDataSource> pools = new LinkedHashMap<>();
        for (String url : urls) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(url);
            pool.setTransactionIsolation("TRANSACTION_" + isolation);
            pool.setConnectionTimeout(500);
            pool.setValidationTimeout(250);
            pools.put(SHARD_IDS.get(pools.size()), pool);
        }
        return new Pools(pools);
    }

    @Override
    public void close() {
        byShard.values().forEach(HikariDataSource::close);
    }
}
