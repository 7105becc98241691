package dev.clockwise.cli.chaos;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Stops a server, and runs an unrelated one with the same address and credentials. Healing checks that the foreign
 * server still has its own keys, and brings the original one back.
 */
final class ForeignServer implements Fault {
    private static final int KEYS = 500;
    private static final int SETUP_PORT = 6400;

    /** Redis replication is disabled, because a Sentinel would otherwise overwrite this server or copy it to a replica. */
    private static final String SETTINGS = """
            appendonly yes
            rename-command SLAVEOF ""
            rename-command REPLICAOF ""
            rename-command SYNC ""
            rename-command PSYNC ""
            """;

    private final Machine machine;
    private boolean active;

    ForeignServer(Machine machine) {
        this.machine = machine;
    }

    @Override
    public void inject(Testbed testbed) throws Exception {
        active = !machine.isForeign();
        if (!active) {
            return;
        }
        machine.kill();
        testbed.recordConditions();
        Path directory = Files.createTempDirectory(testbed.directory, "foreign-");
        String settings = SETTINGS + "dir \"" + directory + "\"\n";
        Path configuration = directory.resolve("redis.conf");
        // The keys are written on another port, so that no router sees the server while it is empty.
        machine.startForeign(testbed.backend.redisCommand(configuration, SETUP_PORT, settings));
        Testbed.await(
                "the foreign server",
                () -> testbed.callServer(machine, SETUP_PORT, "MSET " + eachKey(" value"))
                        .startsWith("+"));
        machine.startForeign(testbed.backend.redisCommand(configuration, Testbed.REDIS_PORT, settings));
    }

    @Override
    public void heal(Testbed testbed) throws Exception {
        if (!active) {
            return;
        }
        machine.start();
        machine.setPaused(false);
        Testbed.await(
                "the foreign server",
                () -> testbed.callServer(machine, "DBSIZE").startsWith(":"));
        int remaining = Integer.parseInt(testbed.callServer(machine, "EXISTS " + eachKey(""))
                .substring(1)
                .strip());
        if (remaining < KEYS) {
            testbed.violations.add("the " + this + " lost " + (KEYS - remaining) + " of its " + KEYS + " keys");
        }
        machine.endForeign();
    }

    private static String eachKey(String suffix) {
        return IntStream.range(0, KEYS).mapToObj(i -> "foreign:" + i + suffix).collect(Collectors.joining(" "));
    }

    @Override
    public String toString() {
        return "foreign server at " + machine;
    }
}
