package dev.clockwise.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Flushes that take a while to free their memory. Redis 7.4 and newer count such a flush in {@code INFO commandstats}
 * only when it has freed the memory, and never if its client has left by then.
 */
public enum LargeFlush {
    /** The client disconnects without waiting for the reply. */
    CLIENT_LEAVES,
    /** The client stays connected until the flush has finished. */
    CLIENT_WAITS;

    private static final int MEMBERS = 1_000_000;
    private static final String FILL_SCRIPT = "local members = {} for i = 1, " + MEMBERS + " do"
            + " members[#members + 1] = 'm' .. i"
            + " if #members == 1000 then redis.call('SADD', KEYS[1], unpack(members)) members = {} end end";

    /**
     * Adds a large set to a database, sends a flush from that database, and returns as soon as the set is gone.
     *
     * @param command {@code FLUSHALL} or {@code FLUSHDB}
     * @return the client, which the caller must close
     */
    public TestClient start(RedisServer server, int database, String command) {
        server.eval("redis.call('SELECT', " + database + ") " + FILL_SCRIPT, "large-set");
        try (TestClient observer = server.connect()) {
            TestClient client = server.connect();
            observer.call("SELECT " + database);
            client.call("SELECT " + database);
            client.send(command);
            if (this == CLIENT_LEAVES) {
                client.close();
            }
            while (!observer.call("EXISTS large-set").equals(":0\r\n")) {
                Thread.onSpinWait();
            }
            return client;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
