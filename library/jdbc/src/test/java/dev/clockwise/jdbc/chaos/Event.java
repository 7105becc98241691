package dev.clockwise.jdbc.chaos;

import java.time.Instant;
import java.util.List;

/** One line of a {@link Journal}. */
record Event(Instant time, Type type, String detail) {

    enum Type {
        /** The {@link OrderChange} in the detail is about to be sent. Unless an outcome follows, it is unknown. */
        ATTEMPTED,
        /** The change is committed. */
        ACKNOWLEDGED,
        /** The change is certainly not committed. */
        FAILED,
        /** A read returned a user and the expected orders. */
        READ,
        /** A query on every shard returned each user once. */
        QUERIED_EVERY_SHARD,
        /** A mover has handed over the number of slots and rows in the detail. */
        HANDED_OVER,
        SET_GOAL,
        RESUMED,
        CANCELED,
        FINISHED,
        REACHED_BREAKPOINT,
        /** A call failed in a way that a fault or a conflict explains. */
        ERROR,
        /** The test must fail. */
        VIOLATION
    }

    static Event parse(String line) {
        List<String> fields = List.of(line.split(" ", 3));
        return new Event(
                Instant.ofEpochMilli(Long.parseLong(fields.get(0))),
                Type.valueOf(fields.get(1)),
                fields.get(2).replace('\r', '\n'));
    }

    String toLine() {
        return time.toEpochMilli() + " " + type + " " + detail.replace('\n', '\r') + "\n";
    }
}
