package dev.clockwise.cli.log;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import dev.clockwise.server.json.Json;
import dev.clockwise.server.json.OmitIfNull;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Log output formats. Each event takes exactly one line, regardless of its content. */
public enum LogFormat {
    /** Plain text, such as {@code 2026-11-30T12:00:00.123Z WARN message}. */
    TEXT {
        @Override
        String format(ILoggingEvent event) {
            IThrowableProxy thrown = event.getThrowableProxy();
            String stack = thrown == null ? "" : " (" + String.join(" < ", stack(thrown, MAX_TEXT_FRAMES)) + ")";
            return time(event) + " " + event.getLevel() + " " + Formatting.escape(event.getFormattedMessage() + stack);
        }
    },
    /** A JSON object. */
    JSON {
        @Override
        String format(ILoggingEvent event) {
            IThrowableProxy thrown = event.getThrowableProxy();
            return Json.toText(new Event(
                    time(event),
                    event.getLevel().toString(),
                    event.getFormattedMessage(),
                    event.getMessage(),
                    event.getLoggerName(),
                    event.getThreadName(),
                    thrown == null ? null : stack(thrown, MAX_JSON_FRAMES)));
        }
    };

    private static final int MAX_TEXT_FRAMES = 8;
    private static final int MAX_JSON_FRAMES = 40;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private record Event(
            String time,
            String level,
            String message,
            String event,
            String logger,
            String thread,
            @OmitIfNull @Nullable List<String> stack) {}

    /** Formats the event as one line, without a terminator. */
    abstract String format(ILoggingEvent event);

    /** Returns the format named {@code text} or {@code json}, or null for any other name. */
    public static @Nullable LogFormat named(String name) {
        return switch (name) {
            case "text" -> TEXT;
            case "json" -> JSON;
            default -> null;
        };
    }

    private static String time(ILoggingEvent event) {
        return TIME.format(Instant.ofEpochMilli(event.getTimeStamp()));
    }

    /** Returns the stack trace of an exception and its causes, truncated to about {@code maxFrames} entries. */
    private static List<String> stack(IThrowableProxy thrown, int maxFrames) {
        List<String> lines = new ArrayList<>();
        for (IThrowableProxy cause = thrown; cause != null && lines.size() <= maxFrames; cause = cause.getCause()) {
            lines.add(cause.getClassName() + ": " + cause.getMessage());
            for (StackTraceElementProxy frame : cause.getStackTraceElementProxyArray()) {
                if (lines.size() > maxFrames) {
                    break;
                }
                lines.add(frame.getStackTraceElement().toString());
            }
        }
        return lines;
    }
}
