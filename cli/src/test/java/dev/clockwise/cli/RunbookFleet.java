package dev.clockwise.cli;

import static dev.clockwise.testkit.TestClient.bulk;
import static dev.clockwise.testkit.Waits.eventually;
import static dev.clockwise.testkit.Waits.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.Ensemble;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.Stores;
import dev.clockwise.topology.internal.store.Store;
import dev.clockwise.topology.internal.text.Runbook;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three nodes with {@link FleetOperator#KEYS} keys, and two routers that follow a store and keep local copies. */
record RunbookFleet(TestFleet fleet, String store, List<ServedRouter> routers) {

    /** Starts a fleet whose store is of the kind {@code file}, {@code zk} or {@code etcd}. */
    static RunbookFleet start(TestFleet fleet, String kind, int replicas) throws Exception {
        new FleetOperator(fleet).startNodes(3, 1);
        String store = fleet.topologyFile().toString();
        if (!kind.equals("file")) {
            store = fleet.add(Ensemble.start(kind, 1)).storeUri("/clockwise/site");
            CommandRun.expecting(0, "topology apply " + fleet.topologyFile() + " -t " + store);
        }
        RunbookFleet started = new RunbookFleet(fleet, store, new ArrayList<>());
        started.startRouter(store);
        started.startRouter(store);
        if (replicas > 1) {
            started.run(0, "move --yes --replicas " + replicas);
        }
        return started;
    }

    ServedRouter startRouter(String location) throws IOException {
        StoreSource source = fleet.add(StoreSource.builder(Stores.open(location))
                .localCopyIn(fleet.folder().resolve("state-" + routers.size()))
                .open());
        ServedRouter router = ServedRouter.start(fleet, source);
        routers.add(router);
        String announcement = router.fleet().options().nodes().name() + ",serves:";
        until(() -> fleet.callNode("c", "CLIENT LIST").contains(announcement));
        return router;
    }

    CommandRun run(int code, String line) {
        return CommandRun.expecting(code, line + " -t " + store);
    }

    /** Starts an empty server, and returns its address. */
    String startServer(String name) throws Exception {
        return requireNonNull(fleet.startNode(name).address());
    }

    String admins() {
        return routers.stream().map(router -> router.admin().url()).collect(Collectors.joining(","));
    }

    String status(int code) {
        return CommandRun.expecting(code, "status --admin " + admins()).text();
    }

    RunbookRun open(Runbook runbook) throws IOException {
        return new RunbookRun(runbook, fleet.folder()).set("STORE", store).setAdmins(admins());
    }

    Revision revision() {
        try (TopologySource source = TopologySource.open(store)) {
            return source.current();
        }
    }

    /** Returns the first router's local copy, once that has the store's version. */
    Path localCopy() throws IOException {
        try (Stream<Path> files = Files.list(fleet.folder().resolve("state-0"))) {
            Path copy = files.filter(file -> file.toString().endsWith(".yaml"))
                    .findFirst()
                    .orElseThrow();
            until(() -> TopologyDocument.readRevision(copy).equals(revision()));
            return copy;
        }
    }

    /** Returns the store and its history to an earlier revision, as a restore from a backup does. */
    void revertStore(Revision backup) {
        eventually(() -> run(0, "topology routers"));
        try (Store raw = Stores.open(store)) {
            Set<Long> later = raw.versions().stream()
                    .filter(version -> version > backup.version())
                    .collect(Collectors.toSet());
            byte[] document =
                    TopologyDocument.write(backup, DocumentFormat.YAML).getBytes(StandardCharsets.UTF_8);
            assertThat(raw.replace(raw.read().orElseThrow(), document, Map.of(), later))
                    .isTrue();
        }
    }

    void assertEveryKey(String value) throws IOException {
        for (ServedRouter router : routers) {
            try (TestClient client = router.openClient()) {
                for (String key : FleetOperator.keys().toList()) {
                    assertThat(client.call("GET " + key)).as(key).isEqualTo(bulk(value));
                }
            }
        }
    }
}
