package dev.clockwise.router.internal.client;

import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.rejection.RejectionMeter;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts how often the limits of a router have affected its clients. Thread-safe. */
public final class ClientMeter {

    private static final Logger LOG = LoggerFactory.getLogger(ClientSession.class);

    final LongAdder throttles = new LongAdder();
    final LongAdder evictions = new LongAdder();
    private final LongAdder lostReplies = new LongAdder();
    private final RejectionMeter rejections = new RejectionMeter();
    private final RejectionMeter scriptNotices = new RejectionMeter();

    void recordRejection(ClientSession session, RouterError error) {
        rejections.record(error, session.sink().remoteAddress(), session.loop().nanoTime());
        if (error.prefix() == ErrorPrefix.TOOLARGE) {
            recordLostReplies(
                    session, 1, "the router replied TOOLARGE; request less at a time, or raise spool.size or -Xmx");
        }
    }

    void recordLostReplies(ClientSession session, int count, String cause) {
        if (count > 0) {
            lostReplies.add(count);
            LOG.warn(
                    "client {} at {} lost the replies to {} of its commands: {}",
                    session.id(),
                    session.sink().remoteAddress(),
                    count,
                    cause);
        }
    }

    public RejectionMeter rejections() {
        return rejections;
    }

    /** Returns the calls with the severity {@code NOTICE}. They were served, so they are counted apart from rejections. */
    public RejectionMeter scriptNotices() {
        return scriptNotices;
    }

    /** Returns how often clients were throttled by their rate limit. */
    public long throttleCount() {
        return throttles.sum();
    }

    /** Returns the number of clients that were disconnected for lack of memory or spool space. */
    public long evictionCount() {
        return evictions.sum();
    }

    /** Returns the number of replies that were replaced with TOOLARGE, or discarded with a disconnected client. */
    public long lostReplyCount() {
        return lostReplies.sum();
    }
}
