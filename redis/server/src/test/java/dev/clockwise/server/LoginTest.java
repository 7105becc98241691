package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.front.RejectionReason;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests password authentication, whose replies must match those of Redis. Every user has the password "right". */
class LoginTest {

    private static final String USERS = ", users: [ { name: default, password: \"" + ServedRouter.PASSWORD_HASH
            + "\" }, { name: ada, password: \"" + ServedRouter.PASSWORD_HASH + "\" } ]";
    private static final String WRONGPASS_REPLY = "-WRONGPASS invalid username-password pair or user is disabled.\r\n";
    private static final String NOAUTH_REPLY = "-NOAUTH Authentication required.\r\n";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void nothingIsServedBeforeALogin() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, USERS);
        TestClient client = router.openClient();
        assertThat(client.call("GET k")).isEqualTo(NOAUTH_REPLY);
        assertThat(client.call("PING")).isEqualTo(NOAUTH_REPLY);
        assertThat(client.call("CLIENT LIST")).isEqualTo(NOAUTH_REPLY);
        assertThat(client.call("SELECT 1")).isEqualTo(NOAUTH_REPLY);
        assertThat(client.call("MULTI")).isEqualTo(NOAUTH_REPLY);
        assertThat(client.call("BLPOP k 1")).isEqualTo(NOAUTH_REPLY);
        assertThat(client.call("SAVE")).isEqualTo(NOAUTH_REPLY);
        assertThat(client.call("HELLO 3")).startsWith("-NOAUTH HELLO must be called with the client already auth");
        assertThat(client.call("RESET")).isEqualTo("+RESET\r\n");
        assertThat(client.call("AUTH right")).isEqualTo("+OK\r\n");
        assertThat(client.call("SET k v")).isEqualTo("+OK\r\n");
        assertThat(client.call("RESET")).isEqualTo("+RESET\r\n");
        assertThat(client.call("GET k")).isEqualTo(NOAUTH_REPLY);
        assertThat(client.call("QUIT")).isEqualTo("+OK\r\n");
        assertThat(client.isClosed()).isTrue();
    }

    @Test
    @Tag("long")
    void usersLogInByTheirPassword() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, USERS);
        TestClient client = router.openClient();
        assertThat(client.call("AUTH wrong")).isEqualTo(WRONGPASS_REPLY);
        assertThat(client.call("AUTH ada wrong")).isEqualTo(WRONGPASS_REPLY);
        assertThat(client.call("AUTH nobody right")).isEqualTo(WRONGPASS_REPLY);
        assertThat(client.call("AUTH ada \u00ff")).isEqualTo(WRONGPASS_REPLY);
        assertThat(client.call("HELLO 3 AUTH ada wrong")).isEqualTo(WRONGPASS_REPLY);
        assertThat(client.call("AUTH a b c")).isEqualTo("-ERR syntax error\r\n");
        assertThat(client.call("GET k")).isEqualTo(NOAUTH_REPLY);
        assertThat(client.call("HELLO 3 AUTH ada right SETNAME me")).startsWith("%7\r\n$6\r\nserver\r\n");
        assertThat(client.call("CLIENT GETNAME")).isEqualTo("$2\r\nme\r\n");
        assertThat(client.call("AUTH wrong")).isEqualTo(WRONGPASS_REPLY);
        assertThat(client.call("SET k v")).isEqualTo("+OK\r\n");
        // One rejection for each WRONGPASS reply above.
        assertThat(router.count(RejectionReason.PASSWORD)).isEqualTo(6);
    }

    @Test
    @Tag("long")
    void commandsPipelinedAfterAuthWaitForIt() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, USERS);
        TestClient client = router.openClient();
        StringBuilder largeSet = new StringBuilder("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$40000\r\n");
        largeSet.append("x".repeat(40_000)).append("\r\n");
        client.send(("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n*3\r\n$4\r\nAUTH\r\n$3\r\nada\r\n$5\r\nright\r\n" + largeSet
                        + "*2\r\n$6\r\nSTRLEN\r\n$1\r\nk\r\n")
                .getBytes(StandardCharsets.US_ASCII));
        assertThat(readReply(client)).isEqualTo(NOAUTH_REPLY);
        assertThat(readReply(client)).isEqualTo("+OK\r\n");
        assertThat(readReply(client)).isEqualTo("+OK\r\n");
        assertThat(readReply(client)).isEqualTo(":40000\r\n");
    }

    @Test
    @Tag("long")
    void unauthenticatedRequestsAreLimitedInSize() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, USERS);
        TestClient largeRequestClient = router.openClient();
        TestClient manyArgumentsClient = router.openClient();
        // Before login, a request is limited to 16 KiB, including its framing, and to ten arguments.
        largeRequestClient.send("*2\r\n$4\r\nAUTH\r\n$16384\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(readReply(largeRequestClient)).startsWith("-ERR Protocol error: ");
        assertThat(largeRequestClient.isClosed()).isTrue();
        manyArgumentsClient.send("*11\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(readReply(manyArgumentsClient)).startsWith("-ERR Protocol error: ");
        assertThat(manyArgumentsClient.isClosed()).isTrue();
    }

    @Test
    @Tag("long")
    void wrongPasswordDoesNotLockOutTheClientAddress() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, USERS);
        TestClient wrongPasswordClient = router.openClient();
        TestClient rightPasswordClient = router.openClient();
        for (int i = 0; i < 100; i++) {
            assertThat(wrongPasswordClient.call("AUTH old")).isEqualTo(WRONGPASS_REPLY);
        }
        assertThat(rightPasswordClient.call("AUTH right")).isEqualTo("+OK\r\n");
        assertThat(router.count(RejectionReason.PASSWORD)).isEqualTo(100);
    }

    @Test
    @Tag("long")
    void correctPasswordIsAcceptedDuringConcurrentGuessing() throws Exception {
        List<TestClient> guessers = new ArrayList<>();
        try (ServedRouter router = ServedRouter.startOnNewNodes(fleet, USERS);
                TestClient firstClient = router.openClient()) {
            assertThat(firstClient.call("AUTH right")).isEqualTo("+OK\r\n");
            for (int i = 0; i < 300; i++) {
                guessers.add(router.openClient());
                for (int guess = 0; guess < 10; guess++) {
                    guessers.get(i).send("AUTH", i + "." + guess);
                }
            }
            for (String user : List.of("default", "ada")) {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), router.port());
                        TestClient client = new TestClient(socket)) {
                    // A first login waits behind twenty slow hashes, which take long on a busy machine.
                    socket.setSoTimeout(300_000);
                    assertThat(client.call("AUTH " + user + " right")).isEqualTo("+OK\r\n");
                }
            }
        } finally {
            for (TestClient guesser : guessers) {
                guesser.close();
            }
        }
    }

    @Test
    @Tag("long")
    void previouslyVerifiedPasswordIsAcceptedAgain() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, USERS);
        for (int i = 0; i < 200; i++) {
            try (TestClient client = router.openClient()) {
                assertThat(client.call("AUTH ada right")).isEqualTo("+OK\r\n");
                assertThat(client.call("GET k")).isEqualTo("$-1\r\n");
            }
        }
    }

    @Test
    void defaultUserNeedsNoPasswordIfNoUsersAreConfigured() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, "");
        TestClient client = router.openClient();
        assertThat(client.call("AUTH any"))
                .isEqualTo("-ERR AUTH <password> called without any password configured for the default user."
                        + " Are you sure your configuration is correct?\r\n");
        assertThat(client.call("AUTH default any")).isEqualTo("+OK\r\n");
        assertThat(client.call("AUTH ada any")).isEqualTo(WRONGPASS_REPLY);
        assertThat(client.call("HELLO 2 AUTH default any")).startsWith("*14\r\n");
    }

    @Test
    @Tag("long")
    void aClientThatDoesNotLogInIsClosed() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, USERS + ", limits: { handshake: 1s }");
        TestClient silentClient = router.openClient();
        TestClient activeClient = router.openClient();
        assertThat(activeClient.call("GET k")).isEqualTo(NOAUTH_REPLY);
        assertThat(silentClient.isClosed()).isTrue();
        assertThat(activeClient.isClosed()).isTrue();
        assertThat(router.count(RejectionReason.HANDSHAKE)).isEqualTo(2);
    }

    private static String readReply(TestClient client) throws IOException {
        return new String(client.read(), StandardCharsets.ISO_8859_1);
    }
}
