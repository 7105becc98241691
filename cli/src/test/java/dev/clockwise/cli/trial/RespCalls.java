package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.testkit.TestClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Pipelining and simple reply parsing for a {@link TestClient}. Values must not contain line breaks or start with a
 * RESP type marker.
 */
public final class RespCalls {

    private RespCalls() {}

    /** Opens a connection whose read timeout is longer than any injected fault. */
    static TestClient connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        TestClient client = new TestClient(socket);
        socket.setSoTimeout((int) ChildProcess.TIMEOUT.toMillis());
        return client;
    }

    /** Sends the commands in one write. */
    public static void sendAll(TestClient client, List<String> commands) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        commands.forEach(command -> bytes.writeBytes(TestClient.request(TestClient.splitArguments(command))));
        client.send(bytes.toByteArray());
    }

    /** Reads the next reply. */
    public static String readReply(TestClient client) throws IOException {
        return new String(client.read(), UTF_8);
    }

    /** Sends the commands as one pipeline, and returns their replies. */
    public static List<String> callAll(TestClient client, List<String> commands) throws IOException {
        sendAll(client, commands);
        List<String> replies = new ArrayList<>();
        while (replies.size() < commands.size()) {
            replies.add(readReply(client));
        }
        return replies;
    }

    /** Returns whether the reply is an error of the router or a server that guarantees that nothing was executed. */
    public static boolean isRefusal(String reply) {
        return reply.matches("(?s)-(NODEDOWN|NOREPLICAS|TRYAGAIN|EXECABORT|CLUSTERDOWN|LOADING) .*");
    }

    /** Returns the strings and integers of a reply as a flat list, omitting nulls. */
    public static List<String> flatten(String reply) {
        return reply.lines()
                .filter(line -> !line.startsWith("*") && !line.startsWith("$"))
                .map(line -> line.startsWith(":") ? line.substring(1) : line)
                .toList();
    }
}
