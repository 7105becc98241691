package dev.clockwise.router.internal.script;

/** What a listener does about a script that uses a key which may be on another node. */
public enum GuardMode {
    /** The call is not made, and the client gets CROSSNODE. */
    ENFORCE,
    /** The call is made, and counted. */
    RECORD,
    /** Calls are not checked. */
    OFF
}
