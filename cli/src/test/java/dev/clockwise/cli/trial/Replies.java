package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.testkit.TestClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Talks to Redis in pipelines, where no value holds a line break or begins like a reply. */
public final class Replies {

    private Replies() {}

    /** A connection that outwaits every mishap. */
    static TestClient connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        TestClient talk = new TestClient(socket);
        socket.setSoTimeout((int) Program.PATIENCE.toMillis());
        return talk;
    }

    /** Sends the commands in one write. */
    public static void request(TestClient talk, List<String> lines) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        lines.forEach(line -> bytes.writeBytes(TestClient.request(TestClient.splitArguments(line))));
        talk.send(bytes.toByteArray());
    }

    /** Reads the next reply. */
    public static String next(TestClient talk) throws IOException {
        return new String(talk.read(), UTF_8);
    }

    /** Sends the commands as one pipeline, and returns their replies. */
    public static List<String> callAll(TestClient client, List<String> commands) throws IOException {
        request(client, commands);
        List<String> replies = new ArrayList<>();
        while (replies.size() < commands.size()) {
            replies.add(next(client));
        }
        return replies;
    }

    /** Returns whether the reply is an error of the router or a server that guarantees that nothing was executed. */
    public static boolean isRefusal(String reply) {
        return reply.matches("(?s)-(NODEDOWN|NOREPLICAS|TRYAGAIN|EXECABORT|CLUSTERDOWN|LOADING) .*");
    }

    /** The strings and numbers of a reply, without arrays and nulls. */
    public static List<String> flat(String reply) {
        return reply.lines()
                .filter(line -> !line.startsWith("*") && !line.startsWith("$"))
                .map(line -> line.startsWith(":") ? line.substring(1) : line)
                .toList();
    }
}
