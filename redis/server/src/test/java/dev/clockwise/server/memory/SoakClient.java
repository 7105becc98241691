package dev.clockwise.server.memory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.TestClient;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;

/** A client of {@link SoakTest}. It is the only writer of its keys, so it can predict every reply. */
final class SoakClient implements AutoCloseable {
    enum Kind {
        PIPELINE,
        TRANSACTION,
        BLOCKING,
        CHANNEL,
        SLOW_READER,
        HALF_CLOSER,
        GARBAGE,
        ON_DYING_NODE,
        INCOMPLETE_REQUEST,
        OVERSIZED_REPLY
    }

    private static final String OK = "+OK\r\n";
    private static final String ABORTED = "-EXECABORT Transaction discarded because of previous errors. ";
    private static final String LARGE = "v".repeat(64 << 10);
    private static final byte[] HALF_SENT =
            ("*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$9000000\r\n" + "v".repeat(8_000_000)).getBytes(ISO_8859_1);

    final Kind kind;
    private final int port;
    private final String key;
    private final String absentKey;
    private TestClient client;
    private long turns;
    private long counter;
    private long replies;

    SoakClient(Kind kind, int port, String key, String absentKey) throws IOException {
        this.kind = kind;
        this.port = port;
        this.key = key;
        this.absentKey = absentKey;
        this.client = new TestClient(port);
    }

    long turns() {
        return turns;
    }

    long replies() {
        return replies;
    }

    /** Checks the previous turn's replies and sends new requests, which stay pending until the next turn. */
    void turn(TestClient partner) throws IOException {
        if (turns > 0) {
            check(partner);
        }
        turns++;
        switch (kind) {
            case PIPELINE -> send(("INCR " + key + "\r\nMGET " + key + " " + absentKey + "\r\n").repeat(25));
            case TRANSACTION -> send("WATCH " + key + "\r\nMULTI\r\nINCR " + key + "\r\n");
            case BLOCKING -> client.send("BLPOP", key, "0");
            case CHANNEL -> client.send("SUBSCRIBE", key);
            case SLOW_READER -> {
                client.send("SET", key, value() + LARGE);
                send(("GET " + key + "\r\n").repeat(100));
            }
            case HALF_CLOSER -> {
                Socket socket = reconnect();
                send(("INCR " + key + "\r\n").repeat(50));
                socket.shutdownOutput();
            }
            case GARBAGE -> {
                reconnect();
                send(List.of("*x\r\n", "*1\r\n\0\1\2", "*1\r\n$-7\r\n", "GET \"open\r\n")
                        .get((int) (turns % 4)));
            }
            case ON_DYING_NODE -> sendToFailingNode(key + turns);
            case INCOMPLETE_REQUEST -> {
                reconnect();
                client.send(HALF_SENT);
            }
            case OVERSIZED_REPLY -> {
                client.send("SET", key, LARGE);
                send("MGET" + (" " + key).repeat(800) + "\r\n");
            }
        }
    }

    /** Reads and checks the replies of the last turn. */
    void check(TestClient partner) throws IOException {
        switch (kind) {
            case PIPELINE -> {
                for (int i = 0; i < 25; i++) {
                    expect(":" + ++counter + "\r\n");
                    expect("*2\r\n" + bulkString("" + counter) + "$-1\r\n");
                }
            }
            case TRANSACTION -> {
                client.send("EXEC");
                expect(OK, OK, "+QUEUED\r\n", "*1\r\n:" + turns + "\r\n");
            }
            case BLOCKING -> {
                assertThat(partner.call("RPUSH " + key + " " + value())).isEqualTo(":1\r\n");
                expect("*2\r\n" + bulkString(key) + bulkString(value()));
            }
            case CHANNEL -> {
                expect("*3\r\n" + bulkString("subscribe") + bulkString(key) + ":1\r\n");
                assertThat(partner.call("PUBLISH " + key + " " + value())).isEqualTo(":1\r\n");
                expect("*3\r\n" + bulkString("message") + bulkString(key) + bulkString(value()));
            }
            case SLOW_READER -> {
                expect(OK);
                String reply = bulkString(value() + LARGE);
                for (int i = 0; i < 100; i++) {
                    expect(reply);
                }
            }
            case HALF_CLOSER -> {
                for (int i = 0; i < 50; i++) {
                    expect(":" + ++counter + "\r\n");
                }
                assertThat(client.isClosed()).isTrue();
            }
            case GARBAGE -> {
                assertThat(read()).startsWith("-ERR Protocol error");
                assertThat(client.isClosed()).isTrue();
            }
            case ON_DYING_NODE -> checkFailingNodeReplies(key + turns, partner);
            case INCOMPLETE_REQUEST -> {} // this client never completes its request
            case OVERSIZED_REPLY -> {
                expect(OK);
                assertThat(client.read().length).isGreaterThan(800 * LARGE.length());
            }
        }
    }

    /** Alternates between plain commands, a transaction and a blocking command. */
    private void sendToFailingNode(String freshKey) throws IOException {
        String writeAndRead = "SET " + freshKey + " " + value() + " EX 60\r\nGET " + freshKey + "\r\n";
        switch ((int) (turns % 3)) {
            case 0 -> send(writeAndRead);
            case 1 -> send("MULTI\r\n" + writeAndRead + "EXEC\r\n");
            default -> client.send("BLPOP", freshKey, "2");
        }
    }

    /** A value may be lost with its node, but transactions must be atomic, and only a blocked client may be closed. */
    private void checkFailingNodeReplies(String freshKey, TestClient partner) throws IOException {
        switch ((int) (turns % 3)) {
            case 0 -> {
                expectOrNodeError(OK);
                expectOrNodeError(bulkString(value()), "$-1\r\n");
            }
            case 1 -> {
                expect(OK, "+QUEUED\r\n", "+QUEUED\r\n");
                requireOrNodeError(read().replace(ABORTED, "-"), "*2\r\n" + OK + bulkString(value()));
            }
            default -> {
                requireOrNodeError(partner.call("RPUSH " + freshKey + " " + value()), ":1\r\n");
                try {
                    expectOrNodeError("*2\r\n" + bulkString(freshKey) + bulkString(value()), "*-1\r\n");
                } catch (EOFException outage) {
                    reconnect();
                }
            }
        }
    }

    private void expectOrNodeError(String... allowed) throws IOException {
        requireOrNodeError(read(), allowed);
    }

    private static void requireOrNodeError(String reply, String... allowed) {
        if (!List.of(allowed).contains(reply)) {
            assertThat(reply).containsPattern("^-(NODEDOWN|OUTCOMEUNKNOWN) node .?[cd].? at");
        }
    }

    private void expect(String... expected) throws IOException {
        for (String reply : expected) {
            assertThat(read()).isEqualTo(reply);
        }
    }

    private String read() throws IOException {
        replies++;
        return new String(client.read(), ISO_8859_1);
    }

    private String value() {
        return key + "/" + turns;
    }

    private Socket reconnect() throws IOException {
        client.close();
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        client = new TestClient(socket);
        return socket;
    }

    private void send(String text) throws IOException {
        client.send(text.getBytes(ISO_8859_1));
    }

    private static String bulkString(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
