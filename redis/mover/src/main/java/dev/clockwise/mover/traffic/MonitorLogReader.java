package dev.clockwise.mover.traffic;

import dev.clockwise.wire.internal.reply.MonitorLine;
import dev.clockwise.wire.internal.reply.MonitorParser;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * Passes the lines of a saved MONITOR log to an analyzer. The log may end anywhere, even within its compressed data,
 * because Ctrl-C ends MONITOR.
 */
public final class MonitorLogReader {
    private final TrafficAnalyzer traffic;
    private final MonitorParser parser = TrafficAnalyzer.newParser();
    private boolean unexpectedEof;

    private MonitorLogReader(TrafficAnalyzer traffic) {
        this.traffic = traffic;
    }

    /** Reads decompressed text, in memory that does not depend on the length of its lines. */
    public static void read(InputStream log, TrafficAnalyzer traffic) throws IOException {
        new MonitorLogReader(traffic).readLines(log);
    }

    private void readLines(InputStream log) throws IOException {
        byte[] block = new byte[1 << 16];
        for (int length = readBlock(log, block); length >= 0; length = readBlock(log, block)) {
            int from = 0;
            for (int i = 0; i < length; i++) {
                if (block[i] == '\n') {
                    parser.append(block, from, i);
                    endLine();
                    from = i + 1;
                }
            }
            parser.append(block, from, length);
        }
        endLastLine();
    }

    private int readBlock(InputStream log, byte[] block) throws IOException {
        try {
            return log.read(block);
        } catch (IOException e) {
            if (!(e.getCause() instanceof EOFException) || traffic.commands() == 0) {
                throw e;
            }
            unexpectedEof = true;
            return -1;
        }
    }

    private void endLine() {
        boolean blank = parser.isBlank();
        MonitorLine truncated = parser.truncatedLine();
        MonitorLine line = parser.endLine();
        if (line != null) {
            traffic.accept(line);
        } else if (truncated != null) {
            traffic.acceptTruncated(truncated);
        } else if (!blank) {
            traffic.skipLine();
        }
    }

    /** Skips a truncated last line. Unlike a truncated line within the log, it only marks the end of the sample. */
    private void endLastLine() {
        boolean blank = parser.isBlank();
        MonitorLine line = parser.endLine();
        if (line != null && !unexpectedEof) {
            traffic.accept(line);
        } else if (!blank || unexpectedEof) {
            traffic.skipLine();
            traffic.markScriptPartial();
        }
    }
}
