package dev.clockwise.cli.chaos;

import java.time.Duration;
import java.util.List;

/** The short schedule that CI runs on three replicated nodes and two routers. Each method is one episode. */
final class FixedSchedule {
    private final Testbed testbed;
    private final List<Machine> servers;

    FixedSchedule(Testbed testbed) {
        this.testbed = testbed;
        this.servers = testbed.backend.servers;
    }

    List<Episode.Script> episodes() {
        return List.of(this::isolatedZone, this::twoCutLinks, this::foreignServer, this::powerFailure);
    }

    /** The other router must serve every key. The isolated one must stop serving stale values, and must fail no node over when the partition heals. */
    private void isolatedZone(Episode episode) throws Exception {
        Fault partition = episode.inject(Partition.ofZone("a", testbed));
        episode.checkDuringFaults();
        episode.checkFullService(testbed.routers.get(1));
        episode.heal(partition);
    }

    /** The second router must not fail over the last in-sync copy that the first one still reaches. */
    private void twoCutLinks(Episode episode) throws Exception {
        Fault first = episode.inject(Partition.between(testbed.routers.get(0), servers.get(0)));
        episode.awaitFailover("n0");
        Fault second = episode.inject(Partition.between(testbed.routers.get(1), servers.get(1)));
        Thread.sleep(Episode.DETECTION_TIME.toMillis());
        episode.heal(first);
        episode.heal(second);
    }

    /** The routers must refuse the server. If they resync it instead, the fleet becomes healthy. */
    private void foreignServer(Episode episode) throws Exception {
        Fault foreign = episode.inject(new ForeignServer(servers.get(2)));
        episode.awaitFailover("n2");
        for (Machine router : testbed.routers) {
            episode.awaitHealth(router, "wrong-server");
        }
        episode.heal(foreign);
    }

    /**
     * The servers return with secrets that were rotated before, and two of them at each other's address. Only {@code clockwise
     * recover} ends the outage, and following its advice must lose no key.
     */
    private void powerFailure(Episode episode) throws Exception {
        episode.checkHarmless(new DnsFailure(NameServer.Failure.SERVFAIL), new SecretRotation());
        Fault crash = episode.inject(new Crash(servers.subList(0, 3), Duration.ofSeconds(1)));
        Fault swap = episode.inject(new AddressChange(servers.subList(0, 2), true, true));
        episode.heal(crash);
        episode.awaitHealth(testbed.routers.get(0), "wrong-server");
        episode.heal(swap);
    }
}
