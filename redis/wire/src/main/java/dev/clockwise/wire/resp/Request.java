package dev.clockwise.wire.resp;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/**
 * A request as it came: a frame of bytes, and where its arguments lie in it. The first argument is the command's name.
 * Whoever has it releases it. Not thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class Request {

    private static final int MANY = 512;

    private final ByteBuf frame;
    /** Where each argument starts in the frame, and where it ends, by turns. */
    private int[] bounds;

    private final int arguments;

    /**
     * A request.
     *
     * @param frame an array of blobs, which becomes the request's own
     * @param bounds where each argument starts in the frame, from its reader index on, and where it ends, by turns
     * @param arguments how many there are
     */
    Request(ByteBuf frame, int[] bounds, int arguments) {
        this.frame = frame;
        this.bounds = bounds;
        this.arguments = arguments;
    }

    /** The bytes of the whole request: an array of blobs, even if it came as an inline command. */
    public ByteBuf frame() {
        return frame;
    }

    /** How many arguments there are, the name among them; at least 1. */
    public int arguments() {
        return arguments;
    }

    /** Where an argument starts in the frame, as an index of its buffer. */
    public int start(int argument) {
        return frame.readerIndex() + bounds[2 * argument];
    }

    /** How many bytes an argument has. */
    public int length(int argument) {
        return bounds[2 * argument + 1] - bounds[2 * argument];
    }

    /** An argument, as a slice of the frame that is valid as long as that. */
    public ByteBuf argument(int argument) {
        return frame.slice(start(argument), length(argument));
    }

    /** Whether an argument is a word of ASCII, whatever the case of its letters. */
    public boolean is(int argument, String lowerCase) {
        if (length(argument) != lowerCase.length()) {
            return false;
        }
        int start = start(argument);
        for (int i = 0; i < lowerCase.length(); i++) {
            int c = frame.getByte(start + i);
            if ((c >= 'A' && c <= 'Z' ? c | 0x20 : c) != lowerCase.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Frees the places of the arguments, if they are many: they can weigh more than the frame. Then only the frame is of use. */
    public void trim() {
        bounds = arguments > MANY ? new int[0] : bounds;
    }

    /** Undoes {@link #trim}. The frame must still be valid. */
    public void restoreArguments() {
        if (hasArguments()) {
            return;
        }
        bounds = new int[2 * arguments];
        ByteBuf rest = frame.slice();
        rest.skipBytes(rest.bytesBefore((byte) '\n') + 1);
        for (int i = 0; i < arguments; i++) {
            int digits = rest.skipBytes(1).bytesBefore((byte) '\r');
            int length = Integer.parseInt(
                    rest.readCharSequence(digits, StandardCharsets.US_ASCII).toString());
            bounds[2 * i] = rest.skipBytes(2).readerIndex();
            bounds[2 * i + 1] = rest.skipBytes(length).readerIndex();
            rest.skipBytes(2);
        }
    }

    /** Whether its arguments can still be read. */
    public boolean hasArguments() {
        return bounds.length > 0;
    }

    /** Lets go of the frame. */
    public void release() {
        frame.release();
    }
}
