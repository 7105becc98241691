package dev.clockwise.cli.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Restarts servers with their disks at other addresses, where they stay. Each one takes the address of its predecessor
 * in the list.
 *
 * @param swap whether the first server takes the address of the last, rather than an unused one
 * @param dnsLags whether DNS keeps the old addresses until the fault is healed
 */
record AddressChange(List<Machine> servers, boolean swap, boolean dnsLags) implements Fault {
    @Override
    public void inject(Testbed testbed) throws Exception {
        servers.forEach(Machine::kill);
        testbed.recordConditions();
        String next = swap ? servers.get(servers.size() - 1).address() : testbed.network.unusedAddress();
        for (Machine server : servers) {
            String vacated = server.address();
            testbed.network.move(server, next);
            testbed.timeline.add(server + " moves from " + vacated + " to " + next);
            forgetOtherSentinels(server);
            next = vacated;
        }
        for (Machine server : servers) {
            server.start();
        }
        if (!dnsLags) {
            heal(testbed);
        }
    }

    /** A Sentinel that takes the stored address of another one would count itself twice. It discovers the others again. */
    private static void forgetOtherSentinels(Machine server) throws IOException {
        Path configuration = server.file("redis.conf");
        Files.writeString(
                configuration, Files.readString(configuration).replaceAll("sentinel known-sentinel .*\n", ""));
    }

    @Override
    public void heal(Testbed testbed) {
        servers.forEach(testbed.nameServer::publish);
    }

    @Override
    public String toString() {
        return "address " + (swap ? "swap" : "change") + " of " + servers + (dnsLags ? ", while DNS lags" : "");
    }
}
