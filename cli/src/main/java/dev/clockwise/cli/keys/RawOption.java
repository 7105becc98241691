package dev.clockwise.cli.keys;

import picocli.CommandLine.Option;

/** The {@code --raw} option, which reads keys as bytes instead of text. */
public final class RawOption {

    @Option(
            names = "--raw",
            description = "Treat all bytes between two newlines as a key, including CRs, byte order marks and"
                    + " empty lines. Output is escaped only on a terminal.")
    private boolean raw;

    public boolean isGiven() {
        return raw;
    }
}
