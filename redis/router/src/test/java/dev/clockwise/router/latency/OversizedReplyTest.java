package dev.clockwise.router.latency;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.GatedClient;
import dev.clockwise.router.testing.GatedRouterTestBase;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests replies above the memory limit of a router with a 256 MiB heap, where they meet further limits. */
@Tag("long")
@Tag("cpu-bound")
class OversizedReplyTest extends GatedRouterTestBase {
    private static final String IN_MEMORY = "the router's limit is 33685504 bytes in memory";

    @Test
    void withoutASpoolTheErrorIsCounted() throws Exception {
        spoolOptions = null;
        startRouter(startServers(1));
        direct.call("SETRANGE large 39999999 x");
        assertThat(newClient().call("GETDEL large"))
                .startsWith("-TOOLARGE the reply has at least 40000013 bytes")
                .contains(IN_MEMORY, "the spool is off", "the command was executed", "-Xmx");
        assertThat(router.clients().meter().lostReplyCount()).isOne();
    }

    @Test
    void mergedReplyNeedsRoomForItsPartsAndItself() throws Exception {
        spoolOptions = requireNonNull(spoolOptions).withMaxBytes(64 << 20);
        startRouter(startServers(2));
        GatedClient client = newClient();
        client.roundTrips(repeat(10, "SETRANGE k# 3999999 x;"));
        assertThat(client.call("MGET" + repeat(10, " k#")))
                .startsWith("-TOOLARGE ")
                .contains(IN_MEMORY, "the spool has room for", "spool.size");
        assertThat(router.clients().meter().lostReplyCount()).isOne();
    }

    @Test
    void scanPageGetsTheClientsCursor() throws Exception {
        startRouter(startServers(1));
        direct.ask("EVAL", "for i = 1, 600 do redis.call('hset', 'h', i, string.rep('x', 16e4)) end", "0");
        GatedClient client = newClient();
        String cursor = client.call("HSCAN h 0 COUNT 450").lines().toList().get(2);
        assertThat(Long.parseLong(cursor)).isGreaterThan(1 << 21);
        client.send("MULTI;HSCAN h 0 COUNT 450;EXEC;");
        assertThat(client.replies().get(2)).startsWith("*1 *2 $" + cursor.length() + " " + cursor + " *");
        assertThat(network.spool().writtenBytes()).isPositive();
    }

    @Test
    void repliesThatTheRouterDecodesKeepTheMemoryLimit() throws Exception {
        startRouter(startServers(1));
        GatedClient client = newClient();
        assertThat(client.call("EVAL return{err=string.rep('x',4e7)} 1 k"))
                .startsWith("-TOOLARGE ")
                .contains(IN_MEMORY + ":");
        direct.ask("EVAL", "redis.call('set', string.rep('x', 4e7), 1)", "0");
        assertThat(client.call("KEYS *")).startsWith("-TOOLARGE ").contains(IN_MEMORY + ":");
    }

    @Test
    void keysAreListedWithoutTheRoutersOwn() throws Exception {
        startRouter(startServers(1));
        direct.ask("EVAL", "for i = 1, 4000 do redis.call('set', i .. string.rep('x', 1e4), 1) end", "0");
        direct.call("SET clockwise:fence 0");
        GatedClient client = newClient();
        assertThat(client.call("KEYS *")).startsWith("*4000\r\n");
        assertThat(client.call("SCAN 0 COUNT 9000")).startsWith("*2\r\n$1\r\n0\r\n*4000\r\n");
    }

    @Test
    void replyAboveTheSpoolsLimitEvictsNoOtherClient() throws Exception {
        spoolOptions = requireNonNull(spoolOptions).withMaxBytes(96 << 20);
        startRouter(startServers(1));
        direct.call("SETRANGE large 39999999 x");
        direct.call("SETRANGE small 999999 x");
        GatedClient stalled = newClient();
        stalled.stopReading();
        stalled.call("GETDEL large");
        network.idle(Duration.ofSeconds(6));
        assertThat(stalled.spooledBytes()).isGreaterThan(40_000_000);
        GatedClient client = newClient();
        assertThat(client.call("MGET" + " small".repeat(90)))
                .startsWith("-TOOLARGE ")
                .contains("the spool has room for 48", "spool.size");
        assertThat(client.call("MGET" + " small".repeat(45))).startsWith("*45\r\n");
        assertThat(stalled.isConnected()).isTrue();
    }
}
