package dev.clockwise.cli.up;

import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.local.RedisBinary;
import java.io.IOException;

/** The Redis Cluster of {@code up --cluster}: primaries with one replica each, and an empty server that can join. */
final class DemoCluster implements AutoCloseable {

    /** A failover needs the votes of most primaries, so fewer could not survive the loss of one. */
    static final int FEWEST = 3;

    static final int MOST = 16;

    private final LocalCluster cluster;
    private final LocalRedis spare;

    DemoCluster(int primaries) throws IOException, InterruptedException {
        cluster = LocalCluster.start(primaries, 1, "--cluster-require-full-coverage", "no");
        try {
            spare = cluster.spare();
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Its name as a topology. */
    String name() {
        return cluster.name();
    }

    /** Prints its servers. */
    void report(Terminal terminal) throws IOException, InterruptedException {
        for (int i = 0; i < cluster.primaries().size(); i++) {
            LocalRedis primary = cluster.primaries().get(i);
            terminal.line("  primary " + address(primary) + ", process "
                    + primary.process().pid() + ", with a replica at "
                    + address(cluster.replicas().get(i)));
        }
        terminal.line("embedded " + RedisBinary.chosen() + " as " + name() + "; " + address(spare)
                + " is empty, and can join");
    }

    /** Prints the commands for a join and a crash. */
    void suggest(Terminal terminal) {
        terminal.line("  clockwise move -t " + name() + " --add " + address(spare));
        terminal.line("  kill -9 " + cluster.primaries().get(0).process().pid());
    }

    private static String address(LocalRedis server) {
        return LocalRedis.HOST + ":" + server.port();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
