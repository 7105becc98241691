package dev.clockwise.cli.up;

import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.local.RedisBinary;
import java.io.IOException;

/** The local Redis Cluster for {@code up --cluster}: primaries with one replica each, plus an empty spare server. */
final class DemoCluster implements AutoCloseable {

    /** The smallest number of primaries that can survive a failure, because failover requires a majority of them. */
    static final int MIN_PRIMARIES = 3;

    static final int MAX_PRIMARIES = 16;

    private final LocalCluster cluster;
    private final LocalRedis spare;

    DemoCluster(int primaries) throws IOException, InterruptedException {
        cluster = LocalCluster.start(
                primaries, 1, "--cluster-require-full-coverage", "no", "--maxmemory", EmbeddedServers.MAX_MEMORY);
        try {
            spare = cluster.startSpare();
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Returns the {@code cluster://} URL. */
    String url() {
        return cluster.name();
    }

    void printServers(Terminal terminal) throws IOException, InterruptedException {
        for (int i = 0; i < cluster.primaries().size(); i++) {
            LocalRedis primary = cluster.primaries().get(i);
            terminal.println("  primary " + address(primary) + ", process "
                    + primary.process().pid() + ", with a replica at "
                    + address(cluster.replicas().get(i)));
        }
        terminal.println("embedded " + RedisBinary.selected() + " as " + url() + "; " + address(spare)
                + " is an empty spare that you can add");
    }

    /** Prints commands that add the spare server and crash a primary. */
    void printExampleCommands(Terminal terminal) {
        terminal.println("  clockwise move -t " + url() + " --add " + address(spare));
        terminal.println("  kill -9 " + cluster.primaries().get(0).process().pid());
    }

    private static String address(LocalRedis server) {
        return LocalRedis.HOST + ":" + server.port();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
