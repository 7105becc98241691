package dev.clockwise.cli.terminal;

import java.io.FilterInputStream;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Standard input, guarded so that only one command-line argument can consume it. Not thread-safe. */
public final class StandardInput extends FilterInputStream {

    /** The argument that selects standard input. */
    public static final String ARGUMENT = "-";

    /** The name used in messages. */
    public static final String NAME = "standard input";

    private @Nullable String claimedFor;

    public StandardInput(InputStream in) {
        super(in);
    }

    /**
     * Returns the stream, or fails if it has already been claimed.
     *
     * @param purpose what will be read, such as "the keys"; used in the error message
     */
    public InputStream claim(String purpose) {
        if (claimedFor != null) {
            throw new CliException(NAME + " cannot be used for both " + claimedFor + " and " + purpose
                    + ": specify a file for one of them");
        }
        claimedFor = purpose;
        return this;
    }

    /** Does nothing, because standard input must stay open. */
    @Override
    public void close() {}
}
