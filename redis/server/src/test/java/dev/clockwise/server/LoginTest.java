package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.server.front.RejectionReason;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users with passwords, with the replies of Redis. */
class LoginTest {

    private static final String USERS = ", users: [ { name: default, password: \"" + TestServer.RIGHT
            + "\" }, { name: ada, password: \"" + TestServer.RIGHT + "\" } ]";
    private static final String WRONG = "-WRONGPASS invalid username-password pair or user is disabled.\r\n";
    private static final String REQUIRED = "-NOAUTH Authentication required.\r\n";

    @TempDir
    private Path folder;

    @Test
    void nothingIsServedBeforeALogin() throws Exception {
        try (TestServer site = TestServer.ofFields(folder, USERS);
                TestClient talk = site.talk()) {
            assertThat(talk.call("GET k")).isEqualTo(REQUIRED);
            assertThat(talk.call("PING")).isEqualTo(REQUIRED);
            assertThat(talk.call("CLIENT LIST")).isEqualTo(REQUIRED);
            assertThat(talk.call("SELECT 1")).isEqualTo(REQUIRED);
            assertThat(talk.call("MULTI")).isEqualTo(REQUIRED);
            assertThat(talk.call("BLPOP k 1")).isEqualTo(REQUIRED);
            assertThat(talk.call("SAVE")).isEqualTo(REQUIRED);
            assertThat(talk.call("HELLO 3")).startsWith("-NOAUTH HELLO must be called with the client already auth");
            assertThat(talk.call("RESET")).isEqualTo("+RESET\r\n");
            assertThat(talk.call("AUTH right")).isEqualTo("+OK\r\n");
            assertThat(talk.call("SET k v")).isEqualTo("+OK\r\n");
            assertThat(talk.call("RESET")).isEqualTo("+RESET\r\n");
            assertThat(talk.call("GET k")).isEqualTo(REQUIRED);
            assertThat(talk.call("QUIT")).isEqualTo("+OK\r\n");
            assertThat(talk.isClosed()).isTrue();
        }
    }

    @Test
    void usersLogInByTheirPassword() throws Exception {
        try (TestServer site = TestServer.ofFields(folder, USERS);
                TestClient talk = site.talk()) {
            assertThat(talk.call("AUTH wrong")).isEqualTo(WRONG);
            assertThat(talk.call("AUTH ada wrong")).isEqualTo(WRONG);
            assertThat(talk.call("AUTH nobody right")).isEqualTo(WRONG);
            assertThat(talk.call("AUTH ada \u00ff")).isEqualTo(WRONG);
            assertThat(talk.call("HELLO 3 AUTH ada wrong")).isEqualTo(WRONG);
            assertThat(talk.call("AUTH a b c")).isEqualTo("-ERR syntax error\r\n");
            assertThat(talk.call("GET k")).isEqualTo(REQUIRED);
            assertThat(talk.call("HELLO 3 AUTH ada right SETNAME me")).startsWith("%7\r\n$6\r\nserver\r\n");
            assertThat(talk.call("CLIENT GETNAME")).isEqualTo("$2\r\nme\r\n");
            assertThat(talk.call("AUTH wrong")).isEqualTo(WRONG);
            assertThat(talk.call("SET k v")).isEqualTo("+OK\r\n");
            assertThat(site.count(RejectionReason.PASSWORD)).isEqualTo(6);
        }
    }

    @Test
    void commandsPipelinedAfterAuthWaitForIt() throws Exception {
        try (TestServer site = TestServer.ofFields(folder, USERS);
                TestClient talk = site.talk()) {
            StringBuilder large = new StringBuilder("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$40000\r\n");
            large.append("x".repeat(40_000)).append("\r\n");
            talk.send(("*2\r\n$3\r\nGET\r\n$1\r\nk\r\n*3\r\n$4\r\nAUTH\r\n$3\r\nada\r\n$5\r\nright\r\n" + large
                            + "*2\r\n$6\r\nSTRLEN\r\n$1\r\nk\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            assertThat(text(talk)).isEqualTo(REQUIRED);
            assertThat(text(talk)).isEqualTo("+OK\r\n");
            assertThat(text(talk)).isEqualTo("+OK\r\n");
            assertThat(text(talk)).isEqualTo(":40000\r\n");
        }
    }

    @Test
    void unauthenticatedRequestsAreLimitedInSize() throws Exception {
        try (TestServer site = TestServer.ofFields(folder, USERS);
                TestClient large = site.talk();
                TestClient many = site.talk()) {
            large.send("*2\r\n$4\r\nAUTH\r\n$16384\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(text(large)).startsWith("-ERR Protocol error: ");
            assertThat(large.isClosed()).isTrue();
            many.send("*11\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(text(many)).startsWith("-ERR Protocol error: ");
            assertThat(many.isClosed()).isTrue();
        }
    }

    @Test
    void aClientWithAWrongPasswordDoesNotShutOutItsAddress() throws Exception {
        try (TestServer site = TestServer.ofFields(folder, USERS);
                TestClient wrong = site.talk();
                TestClient right = site.talk()) {
            for (int i = 0; i < 100; i++) {
                assertThat(wrong.call("AUTH old")).isEqualTo(WRONG);
            }
            assertThat(right.call("AUTH right")).isEqualTo("+OK\r\n");
            assertThat(site.count(RejectionReason.PASSWORD)).isEqualTo(100);
        }
    }

    @Test
    @Tag("long")
    void theRightPasswordGetsInWhileManyConnectionsGuess() throws Exception {
        List<TestClient> guessers = new ArrayList<>();
        try (TestServer site = TestServer.ofFields(folder, USERS);
                TestClient first = site.talk()) {
            assertThat(first.call("AUTH right")).isEqualTo("+OK\r\n");
            for (int i = 0; i < 300; i++) {
                guessers.add(site.talk());
                for (int guess = 0; guess < 10; guess++) {
                    guessers.get(i).send("AUTH", i + "." + guess);
                }
            }
            for (String user : List.of("default", "ada")) {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), site.port());
                        TestClient talk = new TestClient(socket)) {
                    // A first login waits behind twenty slow hashes, which take long on a busy machine.
                    socket.setSoTimeout(300_000);
                    assertThat(talk.call("AUTH " + user + " right")).isEqualTo("+OK\r\n");
                }
            }
        } finally {
            for (TestClient guesser : guessers) {
                guesser.close();
            }
        }
    }

    @Test
    void previouslyVerifiedPasswordIsAcceptedAgain() throws Exception {
        try (TestServer site = TestServer.ofFields(folder, USERS)) {
            for (int i = 0; i < 200; i++) {
                try (TestClient talk = site.talk()) {
                    assertThat(talk.call("AUTH ada right")).isEqualTo("+OK\r\n");
                    assertThat(talk.call("GET k")).isEqualTo("$-1\r\n");
                }
            }
        }
    }

    @Test
    void defaultUserNeedsNoPasswordIfNoUsersAreConfigured() throws Exception {
        try (TestServer site = TestServer.ofFields(folder, "");
                TestClient talk = site.talk()) {
            assertThat(talk.call("AUTH any"))
                    .isEqualTo("-ERR AUTH <password> called without any password configured for the default user."
                            + " Are you sure your configuration is correct?\r\n");
            assertThat(talk.call("AUTH default any")).isEqualTo("+OK\r\n");
            assertThat(talk.call("AUTH ada any")).isEqualTo(WRONG);
            assertThat(talk.call("HELLO 2 AUTH default any")).startsWith("*14\r\n");
        }
    }

    @Test
    void aClientThatDoesNotLogInIsClosed() throws Exception {
        try (TestServer site = TestServer.ofFields(folder, USERS + ", limits: { handshake: 200ms }");
                TestClient silent = site.talk();
                TestClient busy = site.talk()) {
            assertThat(busy.call("GET k")).isEqualTo(REQUIRED);
            assertThat(silent.isClosed()).isTrue();
            assertThat(busy.isClosed()).isTrue();
            assertThat(site.count(RejectionReason.HANDSHAKE)).isEqualTo(2);
        }
    }

    private static String text(TestClient talk) throws IOException {
        return new String(talk.read(), StandardCharsets.ISO_8859_1);
    }
}
