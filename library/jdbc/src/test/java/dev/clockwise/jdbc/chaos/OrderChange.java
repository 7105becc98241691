package dev.clockwise.jdbc.chaos;

import java.util.stream.Stream;

/**
 * One transaction: it inserts, updates or deletes an order, and adds an amount to the counter of the order's user.
 *
 * @param from the order's revision before the change, or {@link #ABSENT} to insert it
 * @param to its revision afterward, or {@link #ABSENT} to delete it
 * @param amount zero if the change must be a single statement
 */
record OrderChange(long orderId, long userId, long from, long to, long amount) {
    static final long ABSENT = -1;

    static OrderChange parse(String text) {
        long[] fields =
                Stream.of(text.split(" ", -1)).mapToLong(Long::parseLong).toArray();
        return new OrderChange(fields[0], fields[1], fields[2], fields[3], fields[4]);
    }

    String format() {
        return orderId + " " + userId + " " + from + " " + to + " " + amount;
    }
}
