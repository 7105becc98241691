package dev.clockwise.cli.trial;

import java.io.IOException;

/** What happens to a process. */
enum Mishap {
    /** By kill -9. It is started again when the mishap ends. */
    KILLED,
    /** By SIGSTOP. It goes on with all that it knew. */
    STOPPED,
    /** From all servers and all members of the store. A router keeps its clients. */
    CUT_OFF;

    void begin(Program victim, Network network) throws IOException, InterruptedException {
        switch (this) {
            case KILLED -> victim.kill();
            case STOPPED -> victim.signal("STOP");
            case CUT_OFF -> network.cutOff(victim.name());
        }
    }

    void end(Program victim, Network network) throws IOException, InterruptedException {
        switch (this) {
            case KILLED -> victim.restart();
            case STOPPED -> victim.signal("CONT");
            case CUT_OFF -> network.mend();
        }
    }
}
