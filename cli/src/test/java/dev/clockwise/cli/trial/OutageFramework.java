package dev.clockwise.cli.trial;

import dev.clockwise.testkit.Peer;
import java.util.stream.Stream;

/** The applications of {@link OutageTrialTest}. */
enum OutageFramework {
    BULL("Bull", "bull.js", 1, 1),
    BULLMQ("BullMQ", "bullmq.js", 1, 1),
    /** Several workers, so that some are always blocked when a job arrives. */
    RQ("RQ", "rq_jobs.py", 4, 4),
    SIDEKIQ("Sidekiq", "sidekiq_jobs.rb", 1, 10),
    CELERY("Celery", "celery_jobs.py plain", 1, 1),
    SOCKET_IO("Socket.IO on ioredis", "socket-io-broadcasts.js", 1, 0),
    SUBSCRIBER("An ioredis subscriber", "subscriber.js", 1, 0);

    final String title;
    final String script;
    final int workers;

    /** The number of connections that wait in a blocking command while all workers are idle. */
    final int blockedConnections;

    OutageFramework(String title, String script, int workers, int blockedConnections) {
        this.title = title;
        this.script = script;
        this.workers = workers;
        this.blockedConnections = blockedConnections;
    }

    /** A queue must run every job that it has accepted. Redis keeps no message for a disconnected subscriber. */
    boolean isQueue() {
        return blockedConnections > 0;
    }

    Stream<Peer> peers() {
        return switch (this) {
            case BULL -> nodeWith("bull");
            case BULLMQ -> nodeWith("bullmq", "ioredis");
            case RQ -> Stream.of(Peer.python("rq"));
            case SIDEKIQ -> Stream.of(Peer.ruby("sidekiq"));
            case CELERY -> Stream.of(Peer.named("celery"));
            case SOCKET_IO -> nodeWith("socket.io", "socket.io-client", "@socket.io/redis-adapter", "ioredis");
            case SUBSCRIBER -> nodeWith("ioredis");
        };
    }

    private static Stream<Peer> nodeWith(String... modules) {
        return Stream.concat(Stream.of(Peer.named("node")), Stream.of(modules).map(Peer::module));
    }
}
