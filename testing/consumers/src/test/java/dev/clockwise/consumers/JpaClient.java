package dev.clockwise.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.TreeMap;

/** Sends requests to {@code jpa-application} for users of its own, and checks each response. Not thread-safe. */
final class JpaClient {

    private static final int USERS = 20;

    private final BootApplication application;
    private final long firstUser;
    private final String expectedSettings;
    private final Map<Long, Long> orders = new TreeMap<>();
    private final Map<Long, Long> visits = new TreeMap<>();
    private int rounds;

    /** Creates the users of the client with the given number. */
    JpaClient(BootApplication application, int number, String expectedSettings)
            throws IOException, InterruptedException {
        this.application = application;
        this.firstUser = (long) number * USERS;
        this.expectedSettings = expectedSettings;
        for (long user = firstUser; user < firstUser + USERS; user++) {
            expect(user, "create", "");
            expect(user, "order", countOrder(user));
            expect(user, "visit", countVisit(user));
        }
    }

    /** Returns the acknowledged number of orders of each user. */
    Map<Long, Long> orders() {
        return orders;
    }

    /** Returns the acknowledged number of visits of each user. */
    Map<Long, Long> visits() {
        return visits;
    }

    /** Sends each kind of request that has one key, for the next user. */
    void sendSingleKeyRequests() throws IOException, InterruptedException {
        long user = nextUser();
        expect(user, "order", countOrder(user));
        expect(user, "order-with-repeatable-read", countOrder(user));
        HttpResponse<String> rejection = application.post("/users/" + user + "/order-and-roll-back");
        assertThat(rejection.statusCode()).as(rejection.body()).isEqualTo(409);
        expect(user, "count-read-only", String.valueOf(orders.get(user)));
        expect(user, "count-lazily", String.valueOf(orders.get(user)));
        expect(user, "visit", countVisit(user));
        expect(user, "settings", expectedSettings);
    }

    /** Sends one request with a transaction for each of the next two users. */
    void sendTwoKeyRequest() throws IOException, InterruptedException {
        long user = nextUser();
        long other = nextUser();
        expect(user, "order-with/" + other, "[" + countOrder(user) + "," + countOrder(other) + "]");
    }

    private long nextUser() {
        return firstUser + rounds++ % USERS;
    }

    private String countOrder(long user) {
        return String.valueOf(orders.merge(user, 1L, Long::sum));
    }

    private String countVisit(long user) {
        return String.valueOf(visits.merge(user, 1L, Long::sum));
    }

    private void expect(long user, String action, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = application.post("/users/" + user + "/" + action);
        assertThat(response.statusCode() + " " + response.body())
                .as("%s of user %d", action, user)
                .isEqualTo("200 " + body);
    }
}
