package dev.clockwise.router.internal.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.route.ScriptViolation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.StringTokenizer;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The reply of a {@linkplain ScriptWrapper wrapped script}, taken apart. Routers call each other's copies, so the format of
 * a report must not change.
 *
 * @param reply what the client's script would have returned
 * @param writtenKeys the undeclared keys that the script has written
 */
public record ScriptReport(ByteBuf reply, List<byte[]> writtenKeys, List<ScriptViolation> violations) {

    /** Marks a report in a reply. It is random, so that no stored value can be mistaken for one. */
    static final String TOKEN = UUID.randomUUID().toString().replace("-", "");

    /** The start of an array of two elements, of which the first is a string. */
    private static final String PAIR = "*2\r\n$";

    /**
     * Matches a report: the number of the script's last line, the line of an error, and entries that each follow a comma.
     * An entry is a written key, or a violation: {@code !} for a key or {@code *} for a pattern, and then {@code
     * COMMAND/KEY/FIRST_DECLARED_KEY}. All are percent-encoded.
     */
    private static final Pattern REPORT = Pattern.compile(TOKEN + "[0-9a-f]{40}:(\\d{1,9}):(\\d{1,9})([^;]*+);");

    private static final Pattern SHA_IN_ERROR = Pattern.compile("(?<=script: |call to f_)[0-9a-f]{40}");
    private static final Pattern LINE_IN_ERROR = Pattern.compile("(?<=user_script: ?)\\d{1,9}");

    /** Returns how many leading bytes of a reply {@link #parse} decodes in memory: its error or its report. */
    public static int decodedBytes(ByteBuf reply) {
        if (RedisProtocol.isError(reply)) {
            return reply.readableBytes();
        } else if (!RedisProtocol.startsWith(reply, PAIR)) {
            return 0;
        }
        int start = reply.readerIndex();
        int report = reply.indexOf(start + PAIR.length(), reply.writerIndex(), (byte) '\n') + 1;
        return RedisProtocol.startsWith(reply.duplicate().readerIndex(report), TOKEN)
                ? reply.indexOf(report, reply.writerIndex(), (byte) '\n') + 1 - start
                : 0;
    }

    /** Returns whether the server lacked the script, as opposed to a script that has run and returned that error. */
    public static boolean isNoScript(ByteBuf reply) {
        return RedisProtocol.startsWith(reply, "-NOSCRIPT ")
                && !reply.toString(ISO_8859_1).contains(TOKEN);
    }

    /** Takes ownership of a reply. The result of a successful script is neither read nor copied. */
    public static ScriptReport parse(ByteBuf reply, String clientSha) {
        int decodedBytes = decodedBytes(reply);
        String text = reply.toString(reply.readerIndex(), decodedBytes, ISO_8859_1);
        List<byte[]> written = new ArrayList<>();
        List<ScriptViolation> violations = new ArrayList<>();
        Matcher report = REPORT.matcher(text);
        boolean found = report.find();
        for (StringTokenizer entries = new StringTokenizer(found ? report.group(3) : "", ",");
                entries.hasMoreTokens(); ) {
            String entry = entries.nextToken();
            String[] parts = entry.substring(1).split("/", -1);
            if (parts.length == 1) {
                written.add(decode(entry));
            } else {
                String command = new String(decode(parts[0]), ISO_8859_1);
                violations.add(new ScriptViolation(command, decode(parts[1]), entry.startsWith("*"), decode(parts[2])));
            }
        }
        if (!RedisProtocol.isError(reply)) {
            ByteBuf result = reply.slice(reply.readerIndex() + decodedBytes, reply.readableBytes() - decodedBytes);
            return new ScriptReport(result, written, violations);
        }
        String error =
                SHA_IN_ERROR.matcher(found ? withoutReport(text, report) : text).replaceAll(clientSha);
        if (error.equals(text)) {
            return new ScriptReport(reply, written, violations);
        }
        reply.release();
        return new ScriptReport(Unpooled.wrappedBuffer(error.getBytes(ISO_8859_1)), written, violations);
    }

    private static byte[] decode(String text) {
        return URLDecoder.decode(text, ISO_8859_1).getBytes(ISO_8859_1);
    }

    /** Also replaces the wrapper's line numbers with that of the client's script. */
    private static String withoutReport(String error, Matcher report) {
        int lastLine = Integer.parseInt(report.group(1));
        return LINE_IN_ERROR
                .matcher(error.substring(0, report.start()) + error.substring(report.end()))
                .replaceAll(line -> Integer.parseInt(line.group()) > lastLine ? report.group(2) : line.group());
    }
}
