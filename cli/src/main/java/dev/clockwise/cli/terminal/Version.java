package dev.clockwise.cli.terminal;

/** The version of this program. */
public final class Version {

    /** The version number printed by {@code --version}. */
    public static final String NUMBER = "1.3.0";

    private Version() {}
}
