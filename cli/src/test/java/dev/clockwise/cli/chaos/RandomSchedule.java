package dev.clockwise.cli.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Draws the overlapping faults of each episode from a seed. */
final class RandomSchedule {
    private final Testbed testbed;
    private final RandomGenerator random;

    RandomSchedule(Testbed testbed, RandomGenerator random) {
        this.testbed = testbed;
        this.random = random;
    }

    /** Sometimes runs harmless changes. Then injects two to six faults, heals some of them early, and heals the others after the checks. */
    void run(Episode episode) throws Exception {
        List<String> moveOptions = testbed.backend.moveOptions(episode.initialRevision());
        List<Fault> active = new ArrayList<>();
        if (random.nextInt(5) == 0) {
            episode.checkHarmless(new SecretRotation());
        }
        if (random.nextInt(5) == 0) {
            SlowReader.checkHarmless(testbed, episode, router());
        }
        boolean hasDatabases = episode.initialRevision().topology().databases() > 1;
        if (random.nextInt(3) < (hasDatabases ? 2 : 1)) {
            active.add(episode.inject(new Move(moveOptions, random.nextInt(3) == 0)));
            // Let the faults begin during the copy of any database, the cutover or the cleanup.
            Thread.sleep(hasDatabases ? random.nextInt(14_000) : 0);
        }
        if (random.nextBoolean()) {
            active.add(episode.inject(new SlowReader(router(), random.nextInt(4) > 0)));
        }
        for (int remaining = random.nextInt(2, 5); remaining > 0; remaining--) {
            if (random.nextInt(6) == 0) { // in about two of five episodes
                episode.heal(episode.inject(new RollingRestart()));
            }
            active.add(episode.inject(random.nextInt(3) == 0 ? drawAddressFault(episode) : drawFault()));
            Thread.sleep(random.nextInt(4000));
            if (random.nextInt(4) == 0) {
                episode.heal(active.remove(random.nextInt(active.size())));
            }
        }
        episode.checkDuringFaults();
        while (!active.isEmpty()) {
            episode.heal(active.remove(random.nextInt(active.size())));
            Thread.sleep(random.nextBoolean() ? 0 : random.nextInt(3000));
        }
        if (!testbed.options.usesZooKeeper() && random.nextInt(6) == 0) {
            Fault fullStore = episode.inject(new FullStore());
            episode.checkDuringFaults();
            episode.heal(fullStore);
        }
    }

    private Fault drawFault() {
        List<Machine> servers = testbed.backend.servers;
        List<Machine> store = testbed.store.members;
        List<Supplier<Fault>> kinds = List.of(
                () -> Partition.between(router(), server()),
                () -> Partition.between(router(), server()),
                () -> Partition.between(machine(), machine()),
                () -> new Partition(List.of(router()), List.of(server()), true),
                () -> new Partition(List.of(server()), List.of(router()), true),
                () -> Partition.ofZone(oneOf(Testbed.ZONES), testbed),
                () -> Partition.ofZone(oneOf(Testbed.ZONES), testbed),
                () -> Partition.around(List.of(router(), server()), testbed),
                () -> Partition.around(List.of(machine()), testbed),
                () -> new Partition(List.of(router()), store, false),
                () -> new Crash(store.subList(random.nextInt(store.size()), store.size()), Duration.ZERO),
                () -> new Pause(router()),
                () -> new Pause(server()),
                () -> new Pause(machine()),
                () -> Crash.of(router()),
                () -> Crash.of(server()),
                () -> Crash.of(machine()),
                () -> new Crash(servers, Duration.ofMillis(random.nextInt(3) * 500L)),
                () -> new DiskLoss(server()),
                () -> new Shutdown(router()),
                () -> new Shutdown(server()));
        return oneOf(kinds).get();
    }

    private Fault drawAddressFault(Episode episode) {
        List<Machine> movable = new ArrayList<>(testbed.backend.movableMachines(episode.initialRevision()));
        Machine first = movable.remove(random.nextInt(movable.size()));
        return switch (random.nextInt(6)) {
            case 0, 1 -> new ForeignServer(server());
            case 2 -> new DnsFailure(oneOf(List.of(NameServer.Failure.values())));
            case 3 -> new AddressChange(List.of(first), false, random.nextBoolean());
            default -> new AddressChange(List.of(first, oneOf(movable)), random.nextBoolean(), random.nextInt(4) > 0);
        };
    }

    private Machine router() {
        return oneOf(testbed.routers);
    }

    /** Returns a server other than the last one, which is usually an unused spare. */
    private Machine server() {
        return oneOf(testbed.backend.servers.subList(0, testbed.backend.servers.size() - 1));
    }

    /** Returns any machine with a long-running process. */
    private Machine machine() {
        return oneOf(testbed.machines.stream()
                .filter(machine -> !machine.equals(testbed.mover))
                .toList());
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
