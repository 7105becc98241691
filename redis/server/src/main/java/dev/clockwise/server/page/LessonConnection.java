package dev.clockwise.server.page;

import dev.clockwise.local.LocalRedis;
import dev.clockwise.wire.Limits;
import dev.clockwise.wire.resp.ReplyReader;
import dev.clockwise.wire.resp.RespWriter;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;

/** A blocking connection to the lesson's Redis, so that the lesson needs no event loop. For one thread. */
final class LessonConnection implements AutoCloseable {

    private static final int PATIENCE_MILLIS = 5_000;
    private static final int READ_BYTES = 16 << 10;

    private final ReplyReader replies = new ReplyReader(Limits.DEFAULT);
    private final Socket socket;

    @SuppressWarnings("AddressSelection") // the server listens at this one address
    LessonConnection(int port) throws IOException {
        socket = new Socket(LocalRedis.HOST, port);
        socket.setSoTimeout(PATIENCE_MILLIS);
    }

    /** Sends a command and waits for its reply. A word is a text, a number or an earlier reply. An error is thrown. */
    Value call(Object... words) throws IOException {
        RespWriter request = new RespWriter(Unpooled.buffer(), RespWriter.RESP2).array(words.length);
        for (Object word : words) {
            request = word instanceof Value.Text text ? request.blob(text.bytes()) : request.blob(word.toString());
        }
        socket.getOutputStream().write(ByteBufUtil.getBytes(request.out()));
        Value reply = ValueParser.parse(nextFrame());
        if (reply instanceof Value.Error error) {
            throw new IOException(words[0] + " was refused: " + error.text());
        }
        return reply;
    }

    private ByteBuf nextFrame() throws IOException {
        ByteBuf arrived = Unpooled.buffer();
        while (arrived.writeBytes(socket.getInputStream(), READ_BYTES) >= 0) {
            ByteBuf frame = replies.read(arrived);
            if (frame != null) {
                return frame;
            }
        }
        throw new EOFException("it closed the connection");
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
