package dev.clockwise.cli.trial;

import java.io.IOException;

/** A fault that a test injects into a router, a mover or a ZooKeeper member. */
enum ProcessFault {
    /** Killed with SIGKILL, and restarted on recovery. */
    KILLED,
    /** Suspended with SIGSTOP. On recovery, the process resumes with outdated state. */
    SUSPENDED,
    /** Partitioned from all Redis servers and ZooKeeper members. Clients can still reach a partitioned router. */
    PARTITIONED;

    void inject(ChildProcess process, ProxyNetwork network) throws IOException, InterruptedException {
        switch (this) {
            case KILLED -> process.kill();
            case SUSPENDED -> process.signal("STOP");
            case PARTITIONED -> network.partition(process.name());
        }
    }

    void recover(ChildProcess process, ProxyNetwork network) throws IOException, InterruptedException {
        switch (this) {
            case KILLED -> process.restart();
            case SUSPENDED -> process.signal("CONT");
            case PARTITIONED -> network.heal();
        }
    }
}
