package dev.clockwise.server.admin.http;

import java.util.concurrent.Semaphore;

/** Limits the concurrency of a group of admin endpoints, isolating them from other groups. Thread-safe. */
public final class RequestLimiter {

    private final Semaphore runningPermits;
    private final Semaphore pendingPermits;
    private final int maxPending;

    /**
     * Creates a limiter.
     *
     * @param maxConcurrent the maximum number of requests handled concurrently
     * @param maxPending the maximum number of running and queued requests, each of which holds an admin connection
     */
    public RequestLimiter(int maxConcurrent, int maxPending) {
        this.runningPermits = new Semaphore(maxConcurrent, true);
        this.pendingPermits = new Semaphore(maxPending);
        this.maxPending = maxPending;
    }

    /** Wraps an endpoint so that it is subject to this limiter. Excess requests get status 429. */
    public AdminEndpoint limit(AdminEndpoint endpoint) {
        return query -> {
            if (!pendingPermits.tryAcquire()) {
                return AdminResponse.error(
                                429, "too many pending requests (limit " + maxPending + "): retry in a second")
                        .withHeader("Retry-After", "1")
                        .withHeader("Connection", "close");
            }
            try {
                return runWithPermit(endpoint, query);
            } finally {
                pendingPermits.release();
            }
        };
    }

    private AdminResponse runWithPermit(AdminEndpoint endpoint, QueryParameters query) throws InterruptedException {
        runningPermits.acquire();
        try {
            return endpoint.handle(query);
        } finally {
            runningPermits.release();
        }
    }
}
