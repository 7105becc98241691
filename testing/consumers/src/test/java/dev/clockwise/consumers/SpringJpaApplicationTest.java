package dev.clockwise.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.jdbc.Resharding;
import dev.clockwise.jdbc.Shards;
import dev.clockwise.testkit.SqlServer;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Builds {@code jpa-application} on clockwise-jdbc, and reshards its databases from this process while it serves. */
class SpringJpaApplicationTest {

    private static final String BOOT_3 = "3.5.16";
    private static final String BOOT_4 = "4.2.0";
    private static final int CLIENTS = 3;

    @TempDir
    private Path directory = Path.of("");

    private final List<JpaClient> clients = new ArrayList<>();

    private interface Requests {
        void send(JpaClient client) throws Exception;
    }

    @Test
    void servesThroughGrowingAndShrinkingOnPostgresql() throws Exception {
        buildAndCheck(BOOT_4, SqlServer.Kind.POSTGRESQL);
    }

    @Tag("long")
    @Tag("exhaustive")
    @ParameterizedTest
    @CsvSource({BOOT_4 + ", MARIADB", BOOT_3 + ", POSTGRESQL", BOOT_3 + ", MARIADB"})
    void servesThroughGrowingAndShrinking(String bootVersion, SqlServer.Kind kind) throws Exception {
        buildAndCheck(bootVersion, kind);
    }

    private void buildAndCheck(String bootVersion, SqlServer.Kind kind) throws Exception {
        Path jar = build(bootVersion);
        try (SqlServer server = SqlServer.start(kind);
                ShopDatabases databases = new ShopDatabases(server);
                BootApplication application = start(jar, databases, kind)) {
            application.awaitStarted();
            try {
                for (int number = 0; number < CLIENTS; number++) {
                    clients.add(new JpaClient(application, number, expectedSettings(bootVersion, kind)));
                }
                growAndShrink(databases, client -> {
                    client.sendSingleKeyRequests();
                    client.sendTwoKeyRequest();
                });

                // A built key is fixed for a connection, which open-in-view holds for the whole request.
                assertThat(application.post("/use-built-keys").statusCode()).isEqualTo(200);
                growAndShrink(databases, JpaClient::sendSingleKeyRequests);

                assertThat(application.get("/actuator/health/db").body()).contains("\"status\":\"UP\"");
            } catch (Exception | AssertionError e) {
                throw new AssertionError("the application's log:\n" + application.log(), e);
            }
            assertThat(application.log().lines())
                    .filteredOn(line -> line.contains(" WARN ") || line.contains(" ERROR "))
                    .singleElement()
                    .asString()
                    .contains("spring.jpa.open-in-view is enabled by default");
        }
    }

    private Path build(String bootVersion) throws Exception {
        MavenProject project = new MavenProject(directory);
        project.copy(Path.of("jpa-application"), ".");
        project.replace("pom.xml", "BOOT_VERSION", bootVersion);
        project.replace("pom.xml", "CLOCKWISE_VERSION", Release.VERSION);
        project.build("package");
        return project.file("target/jpa-application-1.jar");
    }

    private static BootApplication start(Path jar, ShopDatabases databases, SqlServer.Kind kind) throws Exception {
        String settingsQuery = switch (kind) {
            case POSTGRESQL ->
                "SELECT current_setting('transaction_isolation') || ' ' || current_setting('transaction_read_only')";
            case MARIADB -> "SELECT CONCAT(@@tx_isolation, ' ', @@tx_read_only)";
        };
        List<String> properties = new ArrayList<>(databases.properties());
        properties.add("settings-query=" + settingsQuery);
        return new BootApplication(jar, properties.toArray(String[]::new));
    }

    /** Returns the isolation and read-only flag of a serializable read-only transaction, and of a default one. */
    private static String expectedSettings(String bootVersion, SqlServer.Kind kind) {
        if (kind == SqlServer.Kind.POSTGRESQL) {
            return "serializable on, then read committed off";
        }
        // The MariaDB driver of Spring Boot 3 does not send the read-only flag to the server.
        return "SERIALIZABLE " + (bootVersion.equals(BOOT_3) ? "OFF" : "ON") + ", then REPEATABLE-READ OFF";
    }

    private void growAndShrink(ShopDatabases databases, Requests requests) throws Exception {
        reshardUnderTraffic(databases.shards(), Map.of("db-1", 1, "db-2", 1, "db-3", 1), requests);
        checkRows(databases);
        reshardUnderTraffic(databases.shards(), Map.of("db-1", 1, "db-3", 1), requests);
        checkRows(databases);
    }

    /** Each client sends requests from the start of the resharding, and once more after its end. */
    private void reshardUnderTraffic(Shards shards, Map<String, Integer> weights, Requests requests) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
        List<Future<?>> traffic = new ArrayList<>();
        try {
            for (JpaClient client : clients) {
                traffic.add(threads.submit(() -> {
                    while (!threads.isShutdown()) {
                        requests.send(client);
                    }
                    requests.send(client);
                    return null;
                }));
            }
            Resharding.Progress progress = shards.reshard(weights).run();
            assertThat(progress.movedRows()).isPositive();
            assertThat(progress.remainingSlots()).isZero();
        } finally {
            threads.shutdown();
        }
        for (Future<?> client : traffic) {
            client.get();
        }
    }

    private void checkRows(ShopDatabases databases) throws SQLException {
        Map<Long, Long> orders = new TreeMap<>();
        Map<Long, Long> visits = new TreeMap<>();
        for (JpaClient client : clients) {
            orders.putAll(client.orders());
            visits.putAll(client.visits());
        }
        assertThat(databases.sumByUser("SELECT user_id, 1 FROM orders")).isEqualTo(orders);
        assertThat(databases.sumByUser("SELECT id, order_count FROM users")).isEqualTo(orders);
        assertThat(databases.sumByUser("SELECT id, visits FROM users")).isEqualTo(visits);
    }
}
