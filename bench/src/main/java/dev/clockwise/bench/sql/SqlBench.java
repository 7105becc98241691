package dev.clockwise.bench.sql;

import dev.clockwise.testkit.SqlServer;
import dev.clockwise.testkit.SqlServer.Kind;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Starts a server of each selected database product in turn, and runs the selected parts on it. Prints Markdown. */
public final class SqlBench {

    private SqlBench() {}

    /**
     * Runs the benchmark.
     *
     * @param arguments the products and the parts, each separated by commas; the number of rows; the number of moves;
     *     and the milliseconds of one round of transactions
     */
    public static void main(String[] arguments) throws Exception {
        List<String> parts = List.of(arguments[1].split(","));
        int rows = Integer.parseInt(arguments[2]);
        int moves = Integer.parseInt(arguments[3]);
        Duration round = Duration.ofMillis(Long.parseLong(arguments[4]));
        for (String product : arguments[0].split(",", -1)) {
            try (SqlServer server = start(Kind.valueOf(product.toUpperCase(Locale.ROOT)))) {
                System.out.println("\n## " + describe(server));
                if (parts.contains("transactions")) {
                    System.out.print("\n" + TransactionRates.measure(server, round));
                }
                if (parts.contains("move") || parts.contains("latency")) {
                    MoveRate.warmUp(server, rows / 20);
                }
                if (parts.contains("move")) {
                    System.out.print("\n" + MoveRate.measure(server, rows, moves));
                }
                if (parts.contains("latency")) {
                    System.out.print("\n" + MoveLatency.measure(server, rows, round.multipliedBy(3)));
                }
            }
        }
    }

    /** The testkit's default caches and logs are sized for small tests. */
    private static SqlServer start(Kind kind) {
        return kind == Kind.POSTGRESQL
                ? SqlServer.start(kind, "--shared_buffers=768MB", "--max_wal_size=2GB")
                : SqlServer.start(kind, "--innodb-buffer-pool-size=768M", "--innodb-log-file-size=1G");
    }

    private static String describe(SqlServer server) throws SQLException {
        try (Connection connection = DriverManager.getConnection(server.createDatabase())) {
            return connection.getMetaData().getDatabaseProductName() + " "
                    + connection.getMetaData().getDatabaseProductVersion();
        }
    }

    static String format(String pattern, double value) {
        return String.format(Locale.ROOT, pattern, value);
    }
}
