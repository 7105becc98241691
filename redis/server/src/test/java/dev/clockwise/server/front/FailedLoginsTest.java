package dev.clockwise.server.front;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** An address is throttled after 20 failed logins, and one failure expires every three seconds. */
class FailedLoginsTest {

    private static final long SECOND = 1_000_000_000L;
    /** The clock may wrap. */
    private static final long START = Long.valueOf(Long.MAX_VALUE - 5 * SECOND);

    private final FailedLogins failedLogins = new FailedLogins();

    private void recordFailures(String address, int times, long now) {
        for (int i = 0; i < times; i++) {
            failedLogins.recordFailure(address, now);
        }
    }

    @Test
    void twentyFailuresThrottleUntilOneExpires() {
        recordFailures("10.0.0.1:1000", FailedLogins.MAX_FAILURES - 1, START);
        assertThat(failedLogins.isThrottled("10.0.0.1:1000", START)).isFalse();
        recordFailures("10.0.0.1:1001", 1, START);
        assertThat(failedLogins.isThrottled("10.0.0.1:1002", START)).isTrue();
        assertThat(failedLogins.isThrottled("10.0.0.2:1000", START)).isFalse();
        assertThat(failedLogins.isThrottled("10.0.0.1:1002", START + 2 * SECOND))
                .isTrue();
        assertThat(failedLogins.isThrottled("10.0.0.1:1002", START + 3 * SECOND))
                .isFalse();
        recordFailures("10.0.0.1:1003", 1, START + 3 * SECOND);
        assertThat(failedLogins.isThrottled("10.0.0.1:1002", START + 3 * SECOND))
                .isTrue();
    }

    @Test
    void allFailuresExpireAfterAMinute() {
        recordFailures("10.0.0.1:1000", FailedLogins.MAX_FAILURES, START);
        recordFailures("10.0.0.1:1000", FailedLogins.MAX_FAILURES - 1, START + 61 * SECOND);
        assertThat(failedLogins.isThrottled("10.0.0.1:1000", START + 61 * SECOND))
                .isFalse();
    }

    @Test
    void ipv6AddressesAreGroupedByPrefix() {
        recordFailures("[2001:db8:0:1:0:0:0:1]:1000", FailedLogins.MAX_FAILURES, START);
        assertThat(failedLogins.isThrottled("[2001:db8:0:1:9:9:9:9]:1000", START))
                .isTrue();
        assertThat(failedLogins.isThrottled("[2001:db8:0:2:0:0:0:1]:1000", START))
                .isFalse();
    }

    @Test
    void onlyTheLatestAddressesAreKept() {
        recordFailures("10.0.0.1:1000", FailedLogins.MAX_FAILURES, START);
        // Only the 10,000 most recent addresses are tracked.
        for (int i = 0; i < 10_000; i++) {
            failedLogins.recordFailure("host-" + i + ":1", START);
        }
        assertThat(failedLogins.isThrottled("10.0.0.1:1000", START)).isFalse();
    }
}
