package dev.clockwise.cli;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.server.RouterServer;
import dev.clockwise.server.admin.AdminContext;
import dev.clockwise.server.admin.AdminServer;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A router with its page. The cluster "cache" has four nodes at first. The one node of the cluster "other" is down. */
final class ServedPage implements AutoCloseable {

    static final List<String> NODES = List.of("node-1", "node-2", "node-3", "node-4");

    private final List<LocalRedis> running = new ArrayList<>();
    private final Path topology;
    private final RouterServer server;
    private AdminServer admin;
    private int epoch;

    ServedPage(Path folder) throws IOException, InterruptedException {
        for (int i = 0; i < NODES.size(); i++) {
            running.add(LocalRedis.start());
        }
        topology = folder.resolve("cache.yaml");
        serve(NODES);
        Files.writeString(folder.resolve("other.yaml"), "clockwise: 1\nnodes: [{ id: lost, address: '127.0.0.1:1' }]");
        server = RouterServer.start(ServerDocument.read(Files.writeString(folder.resolve("server.yaml"), """
                clockwise: 1
                threads: 1
                clusters:
                  - { name: cache, listen: 127.0.0.1:0, topology: cache.yaml }
                  - { name: other, listen: 127.0.0.1:0, topology: other.yaml }
                """)));
        admin = AdminServer.start(AdminOptions.loopback(0), adminContext(), true);
    }

    private AdminContext adminContext() {
        return AdminContext.of(
                server.clusters().stream()
                        .map(RouterServer.RunningCluster::listener)
                        .toList(),
                "1");
    }

    /** Replaces the nodes of the cluster "cache". They share four servers. */
    void serve(List<String> ids) throws IOException {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < ids.size(); i++) {
            String address = "127.0.0.1:" + running.get(i % running.size()).port();
            nodes.add(Node.of(ids.get(i)).withAddress(address));
        }
        String document = TopologyDocument.write(
                Topology.of(SlotsRule.NATIVE, nodes).withCache(true).withEpoch(++epoch), DocumentFormat.YAML);
        Files.move(
                Files.writeString(topology.resolveSibling("next.yaml"), document),
                topology,
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** Sends one command for each key. */
    void read(List<String> keys) throws IOException {
        try (TestClient client =
                new TestClient(server.clusters().get(0).listener().address().getPort())) {
            for (String key : keys) {
                client.send("STRLEN", key);
                client.readNumber();
            }
        }
    }

    /** Stops the admin server, runs the action, and restarts it on the same address without the lesson's Redis. */
    void restartAdmin(Runnable meanwhile, @Nullable String token) throws IOException {
        AdminOptions options = new AdminOptions(admin.address(), token, null);
        admin.close();
        meanwhile.run();
        admin = AdminServer.start(options, adminContext(), false);
    }

    LocalRedis server(int number) {
        return running.get(number);
    }

    int port() {
        return server.clusters().get(0).listener().address().getPort();
    }

    Path topology() {
        return topology;
    }

    String url() {
        return admin.pageUrl();
    }

    @Override
    public void close() {
        admin.close();
        server.close();
        running.forEach(LocalRedis::close);
    }
}
