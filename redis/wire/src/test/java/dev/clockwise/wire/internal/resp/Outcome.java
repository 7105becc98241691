package dev.clockwise.wire.internal.resp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.wire.internal.Limits;
import dev.clockwise.wire.internal.ProtocolException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The result of parsing fragmented input.
 *
 * @param frames the parsed frames, in {@link Escaped} form
 * @param end {@code done}, {@code waits}, or {@code error } followed by the message
 */
record Outcome(List<String> frames, String end) {

    static final String DONE = "done";
    static final String WAITS = "waits";
    static final String ERROR = "error ";

    boolean isError() {
        return end.startsWith(ERROR);
    }

    /** Parses the bytes as requests. */
    static Outcome ofRequests(Limits limits, byte[] bytes, int... cuts) {
        RequestReader reader = new RequestReader(limits);
        return of(in -> frame(reader.read(in)), reader::hasPartialFrame, bytes, cuts);
    }

    /** Parses the bytes as replies. */
    static Outcome ofReplies(Limits limits, byte[] bytes, int... cuts) {
        ReplyReader reader = new ReplyReader(limits);
        return of(reader::read, reader::hasPartialFrame, bytes, cuts);
    }

    private static @Nullable ByteBuf frame(@Nullable Request request) {
        if (request == null) {
            return null;
        }
        ByteBuf rewritten = request.frame().alloc().buffer();
        RespWriter writer = new RespWriter(rewritten, RespWriter.RESP2).array(request.argumentCount());
        for (int i = 0; i < request.argumentCount(); i++) {
            writer.bulkString(request.argument(i));
        }
        assertThat(rewritten).as("the arguments lie where the request says").isEqualTo(request.frame());
        rewritten.release();
        return request.frame();
    }

    /** Feeds the bytes to the reader in fragments, split at the ascending offsets in {@code cuts}. */
    private static Outcome of(
            Function<ByteBuf, @Nullable ByteBuf> reader, Predicate<ByteBuf> isMidFrame, byte[] bytes, int... cuts) {
        UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(false);
        ByteBuf in = memory.buffer();
        List<String> frames = new ArrayList<>();
        String end = "";
        int from = 0;
        for (int piece = 0; piece <= cuts.length && end.isEmpty(); piece++) {
            int to = piece < cuts.length ? cuts[piece] : bytes.length;
            in.writeBytes(bytes, from, to - from);
            from = to;
            end = read(reader, in, frames);
            in.discardReadBytes();
        }
        if (end.isEmpty()) {
            end = isMidFrame.test(in) ? WAITS : DONE;
        }
        assertThat(in.refCnt()).isEqualTo(1);
        assertThat(in.release()).isTrue();
        assertThat(memory.metric().usedHeapMemory()).as("memory that leaked").isZero();
        assertThat(memory.metric().usedDirectMemory()).isZero();
        return new Outcome(List.copyOf(frames), end);
    }

    /** Reads all available frames. Returns the error, or an empty string if there is none. */
    private static String read(Function<ByteBuf, @Nullable ByteBuf> reader, ByteBuf in, List<String> frames) {
        try {
            for (ByteBuf frame = reader.apply(in); frame != null; frame = reader.apply(in)) {
                frames.add(Escaped.of(ByteBufUtil.getBytes(frame)));
                frame.release();
            }
            return "";
        } catch (ProtocolException protocolError) {
            assertThatThrownBy(() -> reader.apply(in)).as("the next read").isSameAs(protocolError);
            return ERROR + protocolError.getMessage();
        }
    }

    /** Returns the offsets that split the input into single bytes. */
    static int[] everywhere(byte[] bytes) {
        return IntStream.range(1, bytes.length).toArray();
    }
}
