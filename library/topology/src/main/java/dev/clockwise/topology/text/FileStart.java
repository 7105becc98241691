package dev.clockwise.topology.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The first bytes of a stream, which show how it is packed and encoded. */
final class FileStart {

    /** Enough bytes for each signature and byte order mark. */
    private static final int LEAST = 10;

    private static final int MOST = 1024;

    /** The mark of UTF-32LE begins with that of UTF-16LE, so it comes first. */
    private static final List<Charset> MARKED =
            List.of(UTF_8, Charset.forName("UTF-32LE"), Charset.forName("UTF-32BE"), UTF_16LE, UTF_16BE);

    private static final Pattern FIRST_LINE_IN_ASCII = Pattern.compile("[ -~]{2,}\r?\n");

    private static final String GZIP = "\037\213\010";

    private static final Map<String, String> PACKED = Map.of(
            GZIP,
            "packed by gzip twice",
            "PK\003\004",
            "a zip archive or a spreadsheet",
            "(\265/\375",
            "packed by zstd",
            "\3757zXZ\000",
            "packed by xz",
            "BZh91AY&SY",
            "packed by bzip2");

    private final InputStream rest;
    /** One character for each byte. */
    private final String head;

    private final boolean ended;

    private FileStart(InputStream rest, String head, boolean ended) {
        this.rest = rest;
        this.head = head;
        this.ended = ended;
    }

    /** Waits no longer than for one line, because the writer may wait for the answer to that line. */
    static FileStart of(InputStream in) throws IOException {
        byte[] bytes = new byte[MOST];
        String head = "";
        while (head.length() < LEAST && (head.indexOf('\n') < 0 || head.indexOf(0) >= 0)) {
            int read = in.read(bytes, head.length(), MOST - head.length());
            if (read < 0) {
                return new FileStart(in, head, true);
            }
            head = new String(bytes, 0, head.length() + read, ISO_8859_1);
        }
        return new FileStart(in, head, false);
    }

    /** The whole stream from an offset within its first bytes. */
    InputStream from(int offset) throws IOException {
        PushbackInputStream whole = new PushbackInputStream(rest, MOST) {
            /** Does not wait for more while bytes are at hand, nor read a terminal again behind its end. */
            @Override
            public int read(byte[] into, int at, int length) throws IOException {
                int held = buf.length - pos;
                return held == 0 && ended ? -1 : super.read(into, at, held == 0 ? length : Math.min(held, length));
            }
        };
        whole.unread(head.substring(offset).getBytes(ISO_8859_1));
        return whole;
    }

    /** Whether the stream is UTF-8 as it is. */
    boolean isPlain() {
        return PACKED.keySet().stream().noneMatch(head::startsWith)
                && markLength() == 0
                && charset().equals(UTF_8);
    }

    boolean isGzip() {
        return head.startsWith(GZIP);
    }

    void requireUnpacked() throws IOException {
        for (Map.Entry<String, String> packed : PACKED.entrySet()) {
            if (head.startsWith(packed.getKey())) {
                throw new IOException("it must be text, plain or in gzip (was " + packed.getValue()
                        + "): unpack it, or save it as text");
            }
        }
    }

    Charset charset() {
        return MARKED.stream()
                .filter(charset -> head.startsWith(mark(charset)))
                .findFirst()
                .orElseGet(() -> isUtf16(1) ? UTF_16LE : isUtf16(0) ? UTF_16BE : UTF_8);
    }

    /** The length of the byte order mark; 0 without one. */
    int markLength() {
        String mark = mark(charset());
        return head.startsWith(mark) ? mark.length() : 0;
    }

    private static String mark(Charset charset) {
        return new String("\ufeff".getBytes(charset), ISO_8859_1);
    }

    /**
     * Whether the bytes are UTF-16 without a mark: most characters are ASCII, and none is a control character.
     *
     * @param high the index of the high byte in a pair
     */
    private boolean isUtf16(int high) {
        if (FIRST_LINE_IN_ASCII.matcher(head).lookingAt()) {
            return false;
        }
        int pairs = head.length() / 2;
        int ascii = 0;
        for (int i = 0; i < pairs; i++) {
            int c = head.charAt(2 * i + high) << 8 | head.charAt(2 * i + 1 - high);
            if (c < ' ' && c != '\n' && c != '\r' && c != '\t') {
                return false;
            }
            ascii += c < 0x7f ? 1 : 0;
        }
        return pairs >= 2 && 2 * ascii > pairs;
    }
}
