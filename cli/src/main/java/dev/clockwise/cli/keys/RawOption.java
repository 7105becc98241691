package dev.clockwise.cli.keys;

import picocli.CommandLine.Option;

/** {@code --raw}: keys as bytes instead of text. */
public final class RawOption {

    @Option(
            names = "--raw",
            description =
                    "A key is all bytes between two newlines: CR, empty lines and byte order marks count, and keys"
                            + " are escaped only on a terminal.")
    private boolean raw;

    public boolean isGiven() {
        return raw;
    }
}
