package dev.clockwise.topology.internal.text;

import java.util.Locale;

/** The procedures in the manual that messages refer to. */
public enum Runbook {
    NODE_DOWN,
    SERVER_RETURNS_EMPTY,
    UNEXPECTED_DATA,
    ALL_COPIES_LOST,
    STORE_UNAVAILABLE,
    MOVE_FAILS,
    NEW_SERVER_LOST_KEYS,
    RESTORE_STORE,
    CLONE_FLEET,
    REPLACE_SERVER,
    REUSE_SERVER,
    RESTART_EVERYTHING;

    /** Returns the page's path, such as {@code docs/runbooks/restore-store.md}. */
    @Override
    public String toString() {
        return "docs/runbooks/" + name().toLowerCase(Locale.ROOT).replace('_', '-') + ".md";
    }
}
