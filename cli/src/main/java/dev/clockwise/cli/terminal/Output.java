package dev.clockwise.cli.terminal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Buffered binary standard output, so that keys are written unchanged in any locale. A closed pipe, as in
 * {@code clockwise owner … | head}, ends the command silently. Not thread-safe.
 */
public final class Output extends OutputStream {

    /** Thrown if the reader of standard output has closed the pipe. The command exits without a message. */
    public static final class BrokenPipeException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final OutputStream target;
    private static final int BUFFER_BYTES = 1 << 18;

    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;

    public Output(OutputStream target) {
        this.target = target;
    }

    /** Returns an instance that writes to the process's standard output. */
    public static Output standard() {
        return new Output(new FileOutputStream(FileDescriptor.out));
    }

    @Override
    public void write(int b) {
        if (position == buffer.length) {
            flush();
        }
        buffer[position++] = (byte) b;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        int from = offset;
        for (int remaining = length; remaining > 0; ) {
            if (position == buffer.length) {
                flush();
            }
            int chunk = Math.min(remaining, buffer.length - position);
            System.arraycopy(bytes, from, buffer, position, chunk);
            position += chunk;
            from += chunk;
            remaining -= chunk;
        }
    }

    /** Writes a byte range followed by a suffix. */
    public void write(byte[] bytes, int offset, int length, byte[] suffix) {
        if (buffer.length - position < length + suffix.length) {
            write(bytes, offset, length);
            write(suffix, 0, suffix.length);
            return;
        }
        System.arraycopy(bytes, offset, buffer, position, length);
        System.arraycopy(suffix, 0, buffer, position + length, suffix.length);
        position += length + suffix.length;
    }

    /** Writes text as UTF-8, without escaping. Use {@link Terminal#println} for human-readable output. */
    public void print(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        write(bytes, 0, bytes.length);
    }

    @Override
    public void flush() {
        try {
            target.write(buffer, 0, position);
            target.flush();
        } catch (IOException e) {
            String reason = String.valueOf(e.getMessage());
            if (reason.contains("Broken pipe") || reason.contains("pipe is being closed")) {
                throw (BrokenPipeException) new BrokenPipeException().initCause(e);
            }
            throw new CliException("could not write to standard output (" + reason + "): the output is incomplete", e);
        } finally {
            position = 0;
        }
    }
}
