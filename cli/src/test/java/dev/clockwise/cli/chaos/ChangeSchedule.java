package dev.clockwise.cli.chaos;

import java.util.List;

/** Runs each change of addresses, DNS and secrets once on any backend, without other faults. */
final class ChangeSchedule {
    private ChangeSchedule() {}

    static List<Episode.Script> episodes(Testbed testbed) {
        List<Machine> two =
                testbed.backend.movableMachines(testbed.source().current()).subList(0, 2);
        return List.of(
                episode -> episode.checkHarmless(new DnsFailure(NameServer.Failure.TIMEOUT), new SecretRotation()),
                only(new AddressChange(two.subList(0, 1), false, false)),
                only(new AddressChange(two, false, true)),
                only(new AddressChange(two, true, true)),
                only(new ForeignServer(testbed.backend.servers.get(2))));
    }

    private static Episode.Script only(Fault fault) {
        return episode -> {
            episode.inject(fault);
            episode.checkDuringFaults();
            episode.heal(fault);
        };
    }
}
