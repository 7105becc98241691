package dev.clockwise.cli.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** Writes events to a stream, each on a line, as many as the rate allows. Thread-safe. */
final class LineAppender extends AppenderBase<ILoggingEvent> {

    private static final String LEFT_OUT = "{} more events were left out within {} s: {}";
    private static final String DROPPED = "{} lines of the log were dropped: standard error was read too slowly";

    private final LineWriter writer;
    private final LogFormat format;
    private final LongSupplier clock;
    private final RateLimit limit = new RateLimit();
    private final Logger own;

    /**
     * An appender.
     *
     * @param thread the one thread that writes
     * @param clock nanoseconds that pass, from any start
     */
    LineAppender(LoggerContext context, PrintStream out, Executor thread, LogFormat format, LongSupplier clock) {
        this.format = format;
        this.clock = clock;
        this.own = context.getLogger(LineAppender.class);
        this.writer = new LineWriter(out, thread, count -> format.line(warning(DROPPED, count)));
        setContext(context);
    }

    @Override
    protected void append(ILoggingEvent event) {
        step();
        if (limit.admits(event.getLoggerName() + " " + event.getMessage(), clock.getAsLong())) {
            print(event);
        }
    }

    /** Reports what was left out in windows that are over. */
    synchronized void step() {
        report(limit.over(clock.getAsLong()));
    }

    private void report(List<RateLimit.LeftOut> leftOut) {
        for (RateLimit.LeftOut each : leftOut) {
            String kind = each.kind().substring(each.kind().indexOf(' ') + 1);
            print(warning(LEFT_OUT, each.count(), RateLimit.WINDOW.toSeconds(), kind));
        }
    }

    private ILoggingEvent warning(String message, Object... values) {
        return new LoggingEvent(LineAppender.class.getName(), own, Level.WARN, message, null, values);
    }

    private void print(ILoggingEvent event) {
        writer.add(format.line(event));
    }

    @Override
    public synchronized void stop() {
        report(limit.end());
        super.stop();
    }
}
