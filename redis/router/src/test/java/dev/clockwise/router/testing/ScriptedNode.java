package dev.clockwise.router.testing;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A fake Redis server that gets its replies from a callback and records the commands of each connection. */
public final class ScriptedNode implements AutoCloseable {

    /** Returns the raw reply to a command, or null to send none. */
    public interface Script {
        @Nullable
        String answer(int connection, List<String> command);
    }

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Script script;

    public ScriptedNode(Script script) throws IOException {
        this.script = script;
        Thread thread = new Thread(this::accept, "scripted-node");
        thread.setDaemon(true);
        thread.start();
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Returns the commands received so far, each prefixed with its 1-based connection number. */
    public List<String> asked() {
        return List.copyOf(received);
    }

    private void accept() {
        for (int number = 1; !server.isClosed(); number++) {
            int connection = number;
            try {
                Socket socket = server.accept();
                sockets.add(socket);
                Thread thread = new Thread(() -> serve(connection, socket), "scripted-node-" + number);
                thread.setDaemon(true);
                thread.start();
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void serve(int connection, Socket socket) {
        try (socket) {
            InputStream in = new BufferedInputStream(socket.getInputStream());
            while (true) {
                List<String> command = readCommand(in);
                received.add(connection + " " + String.join(" ", command));
                String answer = script.answer(connection, command);
                if (answer != null) {
                    socket.getOutputStream().write(answer.getBytes(StandardCharsets.UTF_8));
                }
            }
        } catch (IOException disconnected) {
            // The router disconnected.
        }
    }

    private static List<String> readCommand(InputStream in) throws IOException {
        int count = readLength(in);
        List<String> words = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] word = in.readNBytes(readLength(in));
            words.add(new String(word, StandardCharsets.UTF_8));
            in.skipNBytes(2);
        }
        return words;
    }

    /** Reads a RESP length line such as {@code *3} or {@code $5}. */
    private static int readLength(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new EOFException();
            }
            line.append((char) c);
        }
        return Integer.parseInt(line.substring(1).trim());
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
