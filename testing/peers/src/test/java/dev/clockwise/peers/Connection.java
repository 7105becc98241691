package dev.clockwise.peers;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A client for line-based protocols. It uses a Unix socket to avoid port conflicts with other programs. */
final class Connection implements AutoCloseable {

    /** Small enough that neither side blocks on a full socket buffer. */
    private static final int PIPELINE_SIZE = 64;

    /** Parses one reply. */
    @FunctionalInterface
    interface Reply {
        String read(Connection connection) throws IOException;
    }

    private final SocketChannel channel;
    private final InputStream in;
    private final OutputStream out;

    Connection(Path socket) throws IOException {
        channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        in = new BufferedInputStream(Channels.newInputStream(channel));
        out = new BufferedOutputStream(Channels.newOutputStream(channel));
    }

    /** Sends the requests and returns the parsed replies, in order. */
    List<String> ask(List<String> requests, Reply reply) throws IOException {
        List<String> answers = new ArrayList<>();
        for (int begin = 0; begin < requests.size(); begin += PIPELINE_SIZE) {
            List<String> batch = requests.subList(begin, Math.min(begin + PIPELINE_SIZE, requests.size()));
            for (String request : batch) {
                out.write(request.getBytes(StandardCharsets.UTF_8));
            }
            out.flush();
            for (int i = 0; i < batch.size(); i++) {
                answers.add(reply.read(this));
            }
        }
        return answers;
    }

    /** The next line, without CR LF. */
    String line() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int b = in.read(); b != '\n'; b = in.read()) {
            if (b < 0) {
                throw new EOFException(
                        "the connection was closed after \"" + line.toString(StandardCharsets.UTF_8) + "\"");
            }
            if (b != '\r') {
                line.write(b);
            }
        }
        return line.toString(StandardCharsets.UTF_8);
    }

    void skip(int bytes) throws IOException {
        in.skipNBytes(bytes);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
