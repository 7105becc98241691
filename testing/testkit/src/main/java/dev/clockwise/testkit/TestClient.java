package dev.clockwise.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A minimal Redis client for tests. It sends raw bytes and reads complete RESP2 or RESP3 replies.
 *
 * <p>It shares no code with the router, so it cannot mask a bug in the router's codec. Reads throw {@link IOException}
 * after {@link Waits#TIMEOUT}. One thread may send while another reads.
 */
public final class TestClient implements AutoCloseable {

    private static final byte[] LINE_END = encodeLine("");

    private final Socket socket;
    private final InputStream in;

    /** Wraps a connected socket. */
    public TestClient(Socket connected) throws IOException {
        socket = connected;
        socket.setSoTimeout(Waits.TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Connects to a port of the loopback address. */
    public TestClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /** Splits a line at spaces, encoding each character as one byte. */
    public static byte[][] splitArguments(String line) {
        return encodeArguments(line.split(" ", -1), ISO_8859_1);
    }

    private static byte[][] encodeArguments(String[] arguments, Charset charset) {
        return Arrays.stream(arguments)
                .map(argument -> argument.getBytes(charset))
                .toArray(byte[][]::new);
    }

    /** Encodes a command as a RESP array. */
    public static byte[] request(byte[]... arguments) {
        List<byte[]> parts = new ArrayList<>();
        parts.add(encodeLine("*" + arguments.length));
        for (byte[] argument : arguments) {
            parts.add(encodeLine("$" + argument.length));
            parts.add(argument);
            parts.add(LINE_END);
        }
        return concatenate(parts);
    }

    /** Copies each byte once, which matters for values of many megabytes. */
    private static byte[] concatenate(List<byte[]> parts) {
        if (parts.size() == 1) {
            return parts.get(0);
        }
        int length = 0;
        for (byte[] part : parts) {
            length += part.length;
        }
        ByteBuffer whole = ByteBuffer.allocate(length);
        parts.forEach(whole::put);
        return whole.array();
    }

    private static byte[] encodeLine(String text) {
        return (text + "\r\n").getBytes(ISO_8859_1);
    }

    /** Sends raw bytes. */
    public void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Sends a command in UTF-8 without waiting for the reply. */
    public void send(String... arguments) throws IOException {
        send(request(encodeArguments(arguments, UTF_8)));
    }

    /** Sends a command and returns its reply. */
    public byte[] call(byte[]... arguments) throws IOException {
        send(request(arguments));
        return read();
    }

    /** Sends a space-separated command and returns the raw reply as text. */
    public String call(String line) throws IOException {
        return new String(call(splitArguments(line)), ISO_8859_1);
    }

    /** Sends a command whose arguments may contain spaces, and returns the raw reply as text. */
    public String ask(String... arguments) throws IOException {
        send(arguments);
        return new String(read(), ISO_8859_1);
    }

    /** Returns the raw reply that holds this text as a bulk string. */
    public static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    /** Returns the server's keys, except for the reserved replication key. Key names must not contain line breaks. */
    public List<String> userKeys() throws IOException {
        List<String> lines = call("KEYS *").lines().toList();
        return IntStream.rangeClosed(1, Integer.parseInt(lines.get(0).substring(1)))
                .mapToObj(i -> lines.get(2 * i))
                .filter(key -> !key.equals("clockwise:replication"))
                .toList();
    }

    /** Reads the raw bytes of the next reply. */
    public byte[] read() throws IOException {
        List<byte[]> parts = new ArrayList<>();
        for (long pendingValues = 1; pendingValues > 0; pendingValues--) {
            String header = readLine();
            byte[] part = encodeLine(header);
            switch (header.charAt(0)) {
                case '+', '-', ':', '_', ',', '#', '(' -> {}
                case '*', '~', '>' -> pendingValues += Math.max(0, parseHeaderNumber(header));
                case '%' -> pendingValues += 2 * parseHeaderNumber(header);
                case '|' -> pendingValues += 2 * parseHeaderNumber(header) + 1;
                case '$', '=', '!' -> part = appendBody(part, Math.toIntExact(parseHeaderNumber(header)));
                default -> throw new IOException("the line \"" + header + "\" is not the start of a reply");
            }
            parts.add(part);
        }
        return concatenate(parts);
    }

    /** Returns the header of a bulk string, followed by its content and line end unless it is null. */
    private byte[] appendBody(byte[] header, int length) throws IOException {
        if (length < 0) {
            return header;
        }
        byte[] frame = Arrays.copyOf(header, header.length + length + LINE_END.length);
        readBody(frame, header.length, length);
        System.arraycopy(LINE_END, 0, frame, header.length + length, LINE_END.length);
        return frame;
    }

    /** Reads the next reply, which must be an integer. */
    public long readNumber() throws IOException {
        return readHeader(':');
    }

    /** Reads the content of the next reply, which must be a bulk string. */
    public byte[] readBytes() throws IOException {
        long length = readHeader('$');
        if (length < 0) {
            throw new IOException("expected a bulk string but the reply is null");
        }
        byte[] content = new byte[Math.toIntExact(length)];
        readBody(content, 0, content.length);
        return content;
    }

    private long readHeader(char type) throws IOException {
        String header = readLine();
        if (header.isEmpty() || header.charAt(0) != type) {
            throw new IOException("expected a reply that starts with " + type + " but got \"" + header + "\"");
        }
        return parseHeaderNumber(header);
    }

    private static long parseHeaderNumber(String header) {
        return Long.parseLong(header.substring(1));
    }

    /** If the connection ends within the content, reading the line end throws. */
    private void readBody(byte[] target, int offset, int length) throws IOException {
        in.readNBytes(target, offset, length);
        if (!readLine().isEmpty()) {
            throw new IOException("a bulk string is longer than its declared length of " + length);
        }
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

    /** Blocks until the server closes the connection (true) or sends more data (false). */
    public boolean isClosed() throws IOException {
        try {
            return in.read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }

    /** Returns the client's local port. */
    public int localPort() {
        return socket.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
