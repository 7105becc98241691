package com.example;

import com.zaxxer.hikari.HikariDataSource;
import dev.clockwise.jdbc.Shards;
import java.sql.SQLException;
import java.sql.ShardingKey;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.ShardingKeyDataSourceAdapter;

@Configuration
@EnableConfigurationProperties(ShardConfiguration.Pools.class)
class ShardConfiguration {

    @ConfigurationProperties("app")
    record Pools(Map<String, HikariDataSource> shards) implements AutoCloseable {
        @Override
        public void close() {
            shards.values().forEach(HikariDataSource::close);
        }
    }

    @Bean
    Shards shards(Pools pools) throws SQLException {
        return Shards.open(pools.shards());
    }

    @Bean
    DataSource dataSource(Shards shards) {
        ShardingKey key = shards.shardingKey(CurrentUser::id);
        return new ShardingKeyDataSourceAdapter(shards.dataSource(), () -> key);
    }
}
