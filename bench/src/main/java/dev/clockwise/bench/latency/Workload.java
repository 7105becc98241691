package dev.clockwise.bench.latency;

/** The requests of one connection, with the exact replies that they must get. */
interface Workload {

    int KEYS = 200;
    String SMALL_VALUE = bulk("x".repeat(64));
    String LARGE_VALUE = bulk("x".repeat(20_000));

    /** Creates the keys that the other workloads read, in {@link #KEYS} exchanges. */
    Workload POPULATE = (prefix, i) ->
            new Exchange(set("small:" + i, SMALL_VALUE) + set("large:" + i, LARGE_VALUE), "+OK\r\n+OK\r\n");

    Workload GET = (prefix, i) -> new Exchange(command("GET", "small:" + i % KEYS), SMALL_VALUE);
    Workload LARGE_GET = (prefix, i) -> new Exchange(command("GET", "large:" + i % KEYS), LARGE_VALUE);
    Workload GET_AND_EXPIRE = (prefix, i) -> i % 2 == 0
            ? GET.exchange(prefix, i / 2)
            : new Exchange(command("EXPIRE", "small:" + i / 2 % KEYS, "86400"), ":1\r\n");
    Workload WATCH = (prefix, i) -> switch (i % 3) {
        case 0 -> new Exchange(command("WATCH", prefix), "+OK\r\n");
        case 1 -> new Exchange(command("GET", prefix), i == 1 ? "$-1\r\n" : bulk(Integer.toString(i / 3)));
        default -> transaction(prefix, i / 3 + 1);
    };

    /** One or more commands and their replies, in RESP. */
    record Exchange(String request, String reply) {}

    /** Returns the exchange at an index. No other connection uses keys with this prefix. */
    Exchange exchange(String prefix, int index);

    /** Returns transactions that increment the given number of counters in turn. */
    static Workload transactions(int counters) {
        return (prefix, i) -> transaction(prefix + i % counters, i / counters + 1);
    }

    private static Exchange transaction(String key, int expectedCount) {
        return new Exchange(
                command("MULTI") + command("INCR", key) + command("EXPIRE", key, "86400") + command("EXEC"),
                "+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:" + expectedCount + "\r\n:1\r\n");
    }

    private static String set(String key, String encodedValue) {
        return "*3\r\n" + bulk("SET") + bulk(key) + encodedValue;
    }

    private static String command(String... arguments) {
        StringBuilder request = new StringBuilder("*" + arguments.length + "\r\n");
        for (String argument : arguments) {
            request.append(bulk(argument));
        }
        return request.toString();
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }
}
