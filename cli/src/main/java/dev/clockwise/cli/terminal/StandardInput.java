package dev.clockwise.cli.terminal;

import java.io.FilterInputStream;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Standard input, which can stand for one file only. Not thread-safe. */
public final class StandardInput extends FilterInputStream {

    /** The argument that stands for it. */
    public static final String ARGUMENT = "-";

    /** What messages call it. */
    public static final String NAME = "standard input";

    private @Nullable String taken;

    public StandardInput(InputStream in) {
        super(in);
    }

    /**
     * The stream, for the one reader that may have it.
     *
     * @param what its content, such as "the keys"
     */
    public InputStream take(String what) {
        if (taken != null) {
            throw new Fault(NAME + " can be read only once (was named for " + taken + " and for " + what
                    + "): name a file for one of them");
        }
        taken = what;
        return this;
    }

    /** It belongs to the process, and stays open. */
    @Override
    public void close() {}
}
