package dev.clockwise.cli.keys;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;

/** Turns each CR into a newline, in a text whose lines end with CR alone. In other texts a CR may be part of a key. */
final class CarriageReturns extends FilterInputStream {

    /** A text that has no newline in so many bytes has none at all. */
    private static final int LOOKED_AT = 1 << 16;

    private CarriageReturns(InputStream in) {
        super(in);
    }

    /** The text with newlines as its line ends. This waits for no more than the first newline. */
    static InputStream asNewlines(InputStream text) throws IOException {
        byte[] head = new byte[LOOKED_AT];
        int length = 0;
        boolean newline = false;
        boolean carriageReturn = false;
        int read = 0;
        while (!newline && length < LOOKED_AT && (read = text.read(head, length, LOOKED_AT - length)) >= 0) {
            for (int end = length + read; length < end; length++) {
                newline |= head[length] == '\n';
                carriageReturn |= head[length] == '\r';
            }
        }
        PushbackInputStream whole =
                new PushbackInputStream(read < 0 ? InputStream.nullInputStream() : text, LOOKED_AT) {
                    /** Does not wait for more while bytes are at hand. */
                    @Override
                    public int read(byte[] into, int offset, int most) throws IOException {
                        return super.read(into, offset, pos == buf.length ? most : Math.min(most, buf.length - pos));
                    }
                };
        whole.unread(head, 0, length);
        return carriageReturn && !newline ? new CarriageReturns(whole) : whole;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int read = in.read(into, offset, length);
        for (int i = offset; i < offset + read; i++) {
            into[i] = into[i] == '\r' ? (byte) '\n' : into[i];
        }
        return read;
    }
}
