package dev.clockwise.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.Charset;
import java.util.Arrays;

/**
 * The Redis client of all tests. It sends bytes and reads whole replies, in RESP2 and RESP3.
 *
 * <p>It shares no code with the router, so a fault in the router's codec cannot hide itself. A reply that does not come
 * within 30 seconds is an {@link IOException}. One thread may send while another reads.
 */
public final class TestClient implements AutoCloseable {
    private static final int PATIENCE_MILLIS = 30_000;

    private final Socket socket;
    private final InputStream in;

    /** Talks over a socket that is connected. */
    public TestClient(Socket connected) throws IOException {
        socket = connected;
        socket.setSoTimeout(PATIENCE_MILLIS);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Connects to a port of the loopback address. */
    public TestClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /** Splits a line at its blanks. Each character is one byte. */
    public static byte[][] words(String line) {
        return bytes(line.split(" ", -1), ISO_8859_1);
    }

    private static byte[][] bytes(String[] words, Charset charset) {
        return Arrays.stream(words).map(word -> word.getBytes(charset)).toArray(byte[][]::new);
    }

    /** The bytes of a command. */
    public static byte[] request(byte[]... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(line("*" + words.length));
        for (byte[] word : words) {
            out.writeBytes(line("$" + word.length));
            out.writeBytes(word);
            out.writeBytes(line(""));
        }
        return out.toByteArray();
    }

    private static byte[] line(String text) {
        return (text + "\r\n").getBytes(ISO_8859_1);
    }

    /** Sends bytes as they are. */
    public void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Sends a command in UTF-8. It does not wait for the reply. */
    public void send(String... words) throws IOException {
        send(request(bytes(words, UTF_8)));
    }

    /** Sends a command and returns its reply. */
    public byte[] ask(byte[]... words) throws IOException {
        send(request(words));
        return read();
    }

    /** Sends the {@link #words} of a line and returns the reply as text. */
    public String ask(String line) throws IOException {
        return new String(ask(words(line)), ISO_8859_1);
    }

    /** The next reply, byte for byte. */
    public byte[] read() throws IOException {
        ByteArrayOutputStream reply = new ByteArrayOutputStream();
        for (long missing = 1; missing > 0; missing--) {
            String head = readLine();
            reply.writeBytes(line(head));
            switch (head.charAt(0)) {
                case '+', '-', ':', '_', ',', '#', '(' -> {}
                case '*', '~', '>' -> missing += Math.max(0, number(head));
                case '%' -> missing += 2 * number(head);
                case '|' -> missing += 2 * number(head) + 1;
                case '$', '=', '!' -> {
                    if (number(head) >= 0) {
                        reply.writeBytes(readBody(number(head)));
                        reply.writeBytes(line(""));
                    }
                }
                default -> throw new IOException("the line \"" + head + "\" begins no reply");
            }
        }
        return reply.toByteArray();
    }

    /** The next reply, which must be an integer. */
    public long readNumber() throws IOException {
        return readHead(':');
    }

    /** The content of the next reply, which must be a bulk string. */
    public byte[] readBytes() throws IOException {
        long length = readHead('$');
        if (length < 0) {
            throw new IOException("the reply is null where bytes were expected");
        }
        return readBody(length);
    }

    private long readHead(char type) throws IOException {
        String head = readLine();
        if (head.isEmpty() || head.charAt(0) != type) {
            throw new IOException("the reply is \"" + head + "\" where one that begins with " + type + " was expected");
        }
        return number(head);
    }

    private static long number(String head) {
        return Long.parseLong(head.substring(1));
    }

    private byte[] readBody(long length) throws IOException {
        byte[] bytes = in.readNBytes(Math.toIntExact(length));
        if (!readLine().isEmpty()) {
            throw new IOException("a string is longer than its length of " + length);
        }
        return bytes;
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (char c = readByte(); c != '\r'; c = readByte()) {
            line.append(c);
        }
        if (readByte() != '\n') {
            throw new IOException("the line \"" + line + "\" does not end with CR LF");
        }
        return line.toString();
    }

    private char readByte() throws IOException {
        int next = in.read();
        if (next < 0) {
            throw new EOFException("the connection was closed before a reply");
        }
        return (char) next;
    }

    /** Waits for the other side: true if it closes the connection, false if it sends more. */
    public boolean isClosed() throws IOException {
        try {
            return in.read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }

    /** The port of this side. */
    public int localPort() {
        return socket.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
