package dev.clockwise.bench.sql;

import static dev.clockwise.bench.sql.SqlBench.format;

import dev.clockwise.bench.MarkdownTable;
import dev.clockwise.testkit.Peer;
import dev.clockwise.testkit.SqlServer;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.sql.SQLException;
import java.util.List;

/** Measures adding a fourth shard to three without traffic. On PostgreSQL, compares an offline copy of the same rows. */
final class MoveRate {

    private MoveRate() {}

    static void warmUp(SqlServer server, int rows) throws SQLException {
        try (Fleet fleet = new Fleet(server, 3, rows)) {
            fleet.addingSpare().run();
        }
    }

    static MarkdownTable measure(SqlServer server, int rows, int rounds) throws Exception {
        MarkdownTable table = new MarkdownTable(
                List.of("Rows", "Moved", "Seconds", "Rows per second", "COPY pipe, rows per second", "Ratio"));
        for (int round = 0; round < rounds; round++) {
            try (Fleet fleet = new Fleet(server, 3, rows)) {
                long startNanos = System.nanoTime();
                long movedRows = fleet.addingSpare().run().movedRows();
                double seconds = (System.nanoTime() - startNanos) / 1e9;
                fleet.checkRowCount(0);
                requireRows(fleet.spare(), movedRows);

                boolean hasPipe = server.kind() == SqlServer.Kind.POSTGRESQL;
                double pipeSeconds = hasPipe ? measurePipeSeconds(server, fleet.spare(), movedRows) : Double.NaN;
                table.addRow(List.of(
                        format("%,.0f", rows),
                        format("%,.0f", (double) movedRows),
                        format("%.1f", seconds),
                        format("%,.0f", movedRows / seconds),
                        hasPipe ? format("%,.0f", movedRows / pipeSeconds) : "-",
                        hasPipe ? format("%.2f", pipeSeconds / seconds) : "-"));
            }
        }
        return table;
    }

    private static double measurePipeSeconds(SqlServer server, Database source, long rows) throws Exception {
        try (Database target = new Database(server)) {
            // A database that is not a shard yet accepts the rows of every slot.
            long startNanos = System.nanoTime();
            for (String table : Database.TABLES) {
                pipe(table, source, target);
            }
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            requireRows(target, rows);
            return seconds;
        }
    }

    private static void pipe(String table, Database source, Database target) throws IOException, InterruptedException {
        for (Process process : ProcessBuilder.startPipeline(
                List.of(psql(source, "COPY " + table + " TO STDOUT"), psql(target, "COPY " + table + " FROM STDIN")))) {
            if (process.waitFor() != 0) {
                throw new IOException("psql exited with " + process.exitValue() + " while copying " + table);
            }
        }
    }

    private static ProcessBuilder psql(Database database, String command) {
        String uri = database.url().substring("jdbc:".length());
        ProcessBuilder psql = new ProcessBuilder(
                Peer.named("psql").require().toString(), "--no-psqlrc", "--quiet", "--command=" + command, uri);
        // Variables such as PGHOSTADDR would redirect the connection.
        psql.environment().keySet().removeIf(name -> name.startsWith("PG"));
        return psql.redirectError(Redirect.INHERIT);
    }

    private static void requireRows(Database database, long expected) throws SQLException {
        long actual = database.countRows();
        if (actual != expected) {
            throw new IllegalStateException("expected " + expected + " copied rows but found " + actual);
        }
    }
}
