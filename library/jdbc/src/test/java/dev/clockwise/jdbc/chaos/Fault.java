package dev.clockwise.jdbc.chaos;

import dev.clockwise.testkit.SqlServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * A fault of one process.
 *
 * @param index which of the applications, movers or servers it affects
 * @param millis how long the parent waits after injecting it
 */
record Fault(Kind kind, int index, int millis) {
    private static final int MAX_OVERLAPPING = 3;

    enum Role {
        APPLICATION(3),
        MOVER(2),
        SERVER(2);

        private final int processes;

        Role(int processes) {
            this.processes = processes;
        }
    }

    enum Kind {
        KILL_APPLICATION(Role.APPLICATION),
        PAUSE_APPLICATION(Role.APPLICATION),
        KILL_MOVER(Role.MOVER),
        PAUSE_MOVER(Role.MOVER),
        KILL_SERVER(Role.SERVER),
        PAUSE_SERVER(Role.SERVER);

        private final Role role;

        Kind(Role role) {
            this.role = role;
        }
    }

    /** Ends a fault. */
    interface Healer {
        void heal() throws IOException;
    }

    /** Returns each kind of fault once, in groups that overlap. The faults of a group affect different processes. */
    static List<List<Fault>> randomRound(Random random) {
        List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
        Collections.shuffle(kinds, random);
        List<List<Fault>> groups = new ArrayList<>();
        List<Fault> group = new ArrayList<>();
        for (Kind kind : kinds) {
            Fault fault = new Fault(kind, random.nextInt(kind.role.processes), 50 + random.nextInt(700));
            if (!group.isEmpty()
                    && (group.size() == MAX_OVERLAPPING
                            || random.nextInt(4) == 0
                            || group.stream().anyMatch(fault::hasSameProcess))) {
                groups.add(group);
                group = new ArrayList<>();
            }
            group.add(fault);
        }
        groups.add(group);
        return groups;
    }

    private boolean hasSameProcess(Fault other) {
        return kind.role == other.kind.role && index == other.index;
    }

    boolean affectsMover() {
        return kind.role == Role.MOVER;
    }

    Healer inject(Testbed testbed) {
        return switch (kind) {
            case KILL_APPLICATION -> kill(testbed.applications().get(index));
            case PAUSE_APPLICATION -> pause(testbed.applications().get(index));
            case KILL_MOVER -> kill(testbed.movers().get(index));
            case PAUSE_MOVER -> pause(testbed.movers().get(index));
            case KILL_SERVER -> {
                SqlServer server = testbed.servers().get(index);
                server.kill();
                yield server::restart;
            }
            case PAUSE_SERVER -> {
                SqlServer server = testbed.servers().get(index);
                server.pause();
                yield server::resume;
            }
        };
    }

    private static Healer kill(Child child) {
        child.kill();
        return child::start;
    }

    private static Healer pause(Child child) {
        child.pause();
        return child::resume;
    }

    @Override
    public String toString() {
        return kind + " " + index;
    }
}
