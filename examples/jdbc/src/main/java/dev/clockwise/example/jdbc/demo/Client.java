package dev.clockwise.example.jdbc.demo;

import dev.clockwise.example.jdbc.Row;
import dev.clockwise.example.jdbc.ShardedTable;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

/** Sends random operations on its own ids, and checks each answer against its earlier writes. */
final class Client {

    private static final int IDS = 1_500;

    final Map<Long, String> expected = new HashMap<>();

    private final ShardedTable table;
    private final long firstId;
    private final Random random;

    /** Inserts two thirds of the ids. The mix of operations keeps about that many. */
    Client(ShardedTable table, int number) throws SQLException {
        this.table = table;
        firstId = (long) number * IDS;
        random = new Random(number);
        for (long id = firstId; id < firstId + IDS * 2 / 3; id++) {
            table.insert(id, "user " + id);
            expected.put(id, "user " + id);
        }
    }

    void sendOperation() throws SQLException {
        long id = firstId + random.nextInt(IDS);
        String name = "user " + random.nextLong();
        boolean isRight = true;
        if (random.nextBoolean()) {
            isRight = Objects.equals(table.find(id).map(Row::name).orElse(null), expected.get(id));
        } else if (!expected.containsKey(id)) {
            table.insert(id, name);
            expected.put(id, name);
        } else if (random.nextBoolean()) {
            isRight = table.update(id, name);
            expected.put(id, name);
        } else {
            isRight = table.delete(id);
            expected.remove(id);
        }
        if (!isRight) {
            throw new IllegalStateException("row " + id + " differs from its last acknowledged write");
        }
    }
}
