package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.DocumentException;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the startup and shutdown of a server with several clusters. */
@Tag("long")
class RouterServerTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private static String document(int port) {
        return "clockwise: 1\nadmin: off\nthreads: 1\nclusters:\n"
                + "  - { name: first, listen: 127.0.0.1:" + port + ", topology: topology.yaml }\n"
                + "  - { name: second, listen: 127.0.0.1:0, topology: topology.yaml, users: [ { name: ada, password: \""
                + ServedRouter.PASSWORD_HASH + "\" } ] }\n";
    }

    @Test
    void eachClusterHasAListenerOfItsOwn() throws Exception {
        ServedRouter router = ServedRouter.startDocument(fleet, document(0), fleet.startNodes(2));
        int secondPort = router.server().clusters().get(1).listener().address().getPort();
        try (TestClient firstClusterClient = router.openClient();
                TestClient secondClusterClient = new TestClient(secondPort)) {
            assertThat(firstClusterClient.call("SET k v")).isEqualTo("+OK\r\n");
            assertThat(secondClusterClient.call("GET k")).isEqualTo("-NOAUTH Authentication required.\r\n");
            assertThat(secondClusterClient.call("AUTH ada right")).isEqualTo("+OK\r\n");
            assertThat(secondClusterClient.call("GET k")).isEqualTo("$1\r\nv\r\n");
            // Two parts mean one entry: the other cluster's client is not listed.
            assertThat(firstClusterClient.call("CLIENT LIST").split("id=", -1)).hasSize(2);
        }
    }

    @Test
    void secondServerOnSamePortFailsWithoutAffectingTheFirst() throws Exception {
        ServedRouter router = ServedRouter.startDocument(fleet, document(0), fleet.startNodes(2));
        int port = router.port();
        assertThatThrownBy(() -> ServedRouter.startDocument(fleet, document(port), fleet.startNodes(2)))
                .isInstanceOf(IOException.class)
                .hasMessage("cannot listen on 127.0.0.1:" + port
                        + " (Address already in use): stop the process that is using the port, or"
                        + " choose another port, or 0 for any free one");
        try (TestClient connection = router.openClient()) {
            assertThat(connection.call("PING")).isEqualTo("+PONG\r\n");
        }
    }

    @Test
    void missingTopologyFailsStartup() {
        String documentWithMissingTopology = document(0).replace("topology.yaml, users", "none.yaml, users");
        assertThatThrownBy(() -> ServedRouter.startDocument(fleet, documentWithMissingTopology, fleet.startNodes(2)))
                .isInstanceOf(DocumentException.class)
                .hasMessageContaining("none.yaml: cannot be read: no such file");
    }

    @Test
    void anAddressThatIsNotOfThisMachineIsRefused() {
        String documentWithForeignAddress = """
                clockwise: 1
                clusters:
                  - { name: a, listen: 192.0.2.1:7379, topology: topology.yaml, insecure: true }
                """;
        assertThatThrownBy(() -> ServedRouter.startDocument(fleet, documentWithForeignAddress, fleet.startNodes(2)))
                .isInstanceOf(IOException.class)
                .hasMessage("cannot listen on 192.0.2.1:7379 (Cannot assign requested address): use an address of"
                        + " this machine");
    }

    @Test
    void untaggedKeysOnSameNodeAreAllowedIfConfigured() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", together: same-node");
        TestClient client = router.openClient();
        List<String> replies = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            replies.add(
                    client.call("SINTER a b" + i).replaceAll("(?s)^-CROSSNODE .*are on different nodes.*", "refused"));
        }
        assertThat(replies).containsOnly("*0\r\n", "refused").contains("*0\r\n", "refused");
    }

    /** Another type of placement would move most keys of an imported pool. */
    @Test
    void crossNodeErrorAdviceKeepsThePlacement() throws Exception {
        Files.writeString(fleet.folder().resolve("imported.yaml"), """
                clockwise: 1
                placement: { dialect: twemproxy-ketama }
                nodes: [{ id: "127.0.0.1:1", order: 0 }, { id: "127.0.0.1:2", order: 1 }]
                """);
        String document = "clockwise: 1\nclusters: [{ name: a, listen: 127.0.0.1:0, topology: imported.yaml }]";
        try (ServedRouter router = ServedRouter.startDocument(fleet, document, fleet.startNodes(2));
                TestClient client = router.openClient()) {
            assertThat(client.call("RENAME a b"))
                    .startsWith("-CROSSNODE")
                    .doesNotContain("type: slots")
                    .contains("hashTag", "clockwise plan");
        }
    }
}
