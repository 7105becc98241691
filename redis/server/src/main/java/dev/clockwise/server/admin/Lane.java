package dev.clockwise.server.admin;

import java.util.concurrent.Semaphore;

/** Pages that take turns with each other, and with no page of another lane. Thread-safe. */
final class Lane {

    private final Semaphore turns;
    private final Semaphore places;
    private final int most;

    /**
     * An empty lane.
     *
     * @param atOnce so many answers are made at a time
     * @param most so many requests may be in the lane; each holds one of the admin's connections
     */
    Lane(int atOnce, int most) {
        this.turns = new Semaphore(atOnce, true);
        this.places = new Semaphore(most);
        this.most = most;
    }

    /** A page that answers in this lane. */
    Page of(Page page) {
        return query -> {
            if (!places.tryAcquire()) {
                return Answer.error(429, "too many requests wait (at most " + most + "): ask again in a second")
                        .with("Retry-After", "1")
                        .with("Connection", "close");
            }
            try {
                return inTurn(page, query);
            } finally {
                places.release();
            }
        };
    }

    private Answer inTurn(Page page, Query query) throws InterruptedException {
        turns.acquire();
        try {
            return page.answer(query);
        } finally {
            turns.release();
        }
    }
}
