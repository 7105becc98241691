package dev.clockwise.router.connection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.error.RouterError;
import dev.clockwise.router.io.MemoryBudget;
import dev.clockwise.router.io.WriteBatcher;
import dev.clockwise.router.node.DisconnectReason;
import dev.clockwise.router.spool.Spool;
import dev.clockwise.router.spool.SpoolOptions;
import dev.clockwise.wire.Limits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node connection whose memory is used up by others, so that it cannot assemble a reply in memory. */
class PartialReplyTest implements NodeLink.Listener {
    private static final String NEXT = "+next\r\n";

    @TempDir
    private Path directory = Path.of("");

    private final Random random = new Random(1);
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<String> received = new ArrayList<>();
    private final MemoryBudget memory = new MemoryBudget(8 << 20); // a reply may have 1.125 MiB
    private final MemoryBudget.Account others = memory.openAccount(channel.eventLoop(), null);
    private Spool spool = Spool.OFF;

    private void start(long spoolBytes) {
        spool = Spool.open(SpoolOptions.of(directory).withMaxBytes(spoolBytes));
        others.setUsage(memory.totalLimit());
        WriteBatcher batcher = new WriteBatcher(channel.eventLoop());
        channel.pipeline().addLast(new NodeLink(this, batcher, RedisProtocol.RESP3, Limits.DEFAULT, memory, spool));
    }

    @AfterEach
    void closingReleasesTheSpool() {
        channel.finishAndReleaseAll();
        assertThat(spool.usedBytes()).isZero();
    }

    private void receiveInPieces(String input) {
        for (int from = 0, to; from < input.length(); from = to) {
            boolean nearEnd = input.length() - from < 3000;
            to = Math.min(input.length(), from + 1 + random.nextInt(nearEnd || random.nextBoolean() ? 3 : 3000));
            channel.writeInbound(Unpooled.copiedBuffer(input.substring(from, to), ISO_8859_1));
        }
    }

    private String text(int length) {
        return random.ints(length, 'a', 'z')
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private String bulk(int length) {
        return "$" + length + "\r\n" + text(length) + "\r\n";
    }

    @Test
    void repliesOfEveryShapeArriveUnchanged() {
        start(4 << 20);
        for (String reply : List.of(
                bulk(100_000),
                "+" + text(100_000) + "\r\n",
                "*6000\r\n" + (bulk(10) + ":12345\r\n-ERR " + text(40) + "\r\n").repeat(2000),
                "|1\r\n+key\r\n" + bulk(30_000) + "%1\r\n" + bulk(30_000) + "*2\r\n_\r\n" + bulk(0))) {
            long writtenBefore = spool.writtenBytes();
            received.clear();
            receiveInPieces(reply + NEXT);
            assertThat(received).containsExactly(reply, NEXT);
            assertThat(spool.writtenBytes() - writtenBefore).isEqualTo(reply.length());
        }
    }

    @Test
    void replyThatOutgrowsTheSpoolReturnsToMemoryThatWasFreed() {
        start(64 << 10);
        String reply = bulk(300_000);
        receiveInPieces(reply.substring(0, 30_000));
        assertThat(spool.usedBytes()).isPositive();
        others.setUsage(0);
        receiveInPieces(reply.substring(30_000) + NEXT);
        assertThat(received).containsExactly(reply, NEXT);
        assertThat(memory.spareBytes()).isEqualTo(memory.maxSpareBytes());
    }

    @Test
    void replyThatFitsNowhereIsReplacedAndTheNextOneArrives() {
        start(64 << 10);
        receiveInPieces(bulk(1_000_000) + NEXT);
        assertThat(received).containsExactly("-" + RouterError.REPLY_NOT_STORED.text() + "\r\n", NEXT);
    }

    @Test
    void spooledReplyIsSubjectToTheReplyLimit() {
        start(4 << 20);
        receiveInPieces("*20\r\n" + bulk(100_000).repeat(20) + NEXT);
        assertThat(received).containsExactly("-" + memory.replyTooLargeError().text() + "\r\n", NEXT);
    }

    @Test
    void incompleteReplyIsReleasedWhenTheConnectionCloses() {
        start(4 << 20);
        receiveInPieces(bulk(100_000).substring(0, 50_000));
        assertThat(spool.usedBytes()).isPositive();
    }

    @Override
    public void onConnected(NodeLink link) {}

    @Override
    public void onReply(NodeLink link, ByteBuf reply) {
        received.add(reply.toString(ISO_8859_1));
        reply.release();
    }

    @Override
    public void onPush(NodeLink link, ByteBuf message) {
        onReply(link, message);
    }

    @Override
    public void onWritable() {}

    @Override
    public void onLost(NodeLink link, DisconnectReason reason) {}
}
