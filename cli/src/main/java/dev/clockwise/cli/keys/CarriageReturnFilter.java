package dev.clockwise.cli.keys;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;

/**
 * Converts CR to LF in input that uses CR-only line endings. Other input is not converted, because a CR may be part of
 * a key.
 */
final class CarriageReturnFilter extends FilterInputStream {

    /** Number of leading bytes inspected to detect the line ending style. */
    private static final int PROBE_BYTES = 1 << 16;

    private CarriageReturnFilter(InputStream in) {
        super(in);
    }

    /** Returns a stream with LF line endings. Detection stops at the first LF, so interactive input is not delayed. */
    static InputStream wrapIfNeeded(InputStream input) throws IOException {
        byte[] head = new byte[PROBE_BYTES];
        int length = 0;
        boolean sawNewline = false;
        boolean sawCarriageReturn = false;
        int read = 0;
        while (!sawNewline && length < PROBE_BYTES && (read = input.read(head, length, PROBE_BYTES - length)) >= 0) {
            for (int end = length + read; length < end; length++) {
                sawNewline |= head[length] == '\n';
                sawCarriageReturn |= head[length] == '\r';
            }
        }
        PushbackInputStream replay =
                new PushbackInputStream(read < 0 ? InputStream.nullInputStream() : input, PROBE_BYTES) {
                    /** Returns pushed-back bytes immediately instead of blocking for more. */
                    @Override
                    public int read(byte[] buffer, int offset, int maxLength) throws IOException {
                        return super.read(
                                buffer, offset, pos == buf.length ? maxLength : Math.min(maxLength, buf.length - pos));
                    }
                };
        replay.unread(head, 0, length);
        return sawCarriageReturn && !sawNewline ? new CarriageReturnFilter(replay) : replay;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        int read = in.read(buffer, offset, length);
        for (int i = offset; i < offset + read; i++) {
            buffer[i] = buffer[i] == '\r' ? (byte) '\n' : buffer[i];
        }
        return read;
    }
}
