package com.example;

import dev.clockwise.jdbc.Shards;
import java.sql.JDBCType;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.ShardingKeyDataSourceAdapter;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Switches to the keys of JDBC's ShardingKeyBuilder, which saves the test a second start of the application. */
@RestController
class BuiltKeyController {

    private final DataSource target;
    private final ShardingKeyDataSourceAdapter adapter;

    BuiltKeyController(Shards shards, DataSource adapter) {
        this.target = shards.dataSource();
        this.adapter = (ShardingKeyDataSourceAdapter) adapter;
    }

    @PostMapping("/use-built-keys")
    void useBuiltKeys() {
        adapter.setShardingKeyProvider(() -> CurrentUser.id() == null
                ? null
                : target.createShardingKeyBuilder()
                        .subkey(CurrentUser.id(), JDBCType.BIGINT)
                        .build());
    }
}
