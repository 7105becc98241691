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

/** A rate-limited Logback appender that writes one line per event. Thread-safe. */
final class LineAppender extends AppenderBase<ILoggingEvent> {

    private static final String SUPPRESSED_MESSAGE = "suppressed {} similar messages in {} s: {}";
    private static final String DROPPED_MESSAGE =
            "{} log lines were dropped because standard error is being read too slowly";

    private final AsyncLineWriter writer;
    private final LogFormat format;
    private final LongSupplier clock;
    private final LogRateLimiter rateLimiter = new LogRateLimiter();
    private final Logger logger;

    /**
     * Creates an appender.
     *
     * @param executor the single-threaded executor that writes the lines
     * @param clock a monotonic clock in nanoseconds
     */
    LineAppender(LoggerContext context, PrintStream out, Executor executor, LogFormat format, LongSupplier clock) {
        this.format = format;
        this.clock = clock;
        this.logger = context.getLogger(LineAppender.class);
        this.writer = new AsyncLineWriter(out, executor, count -> format.format(warning(DROPPED_MESSAGE, count)));
        setContext(context);
    }

    @Override
    protected void append(ILoggingEvent event) {
        reportExpiredWindows();
        String template = event.getLoggerName() + " " + event.getMessage();
        if (rateLimiter.tryAcquire(template, event.getFormattedMessage(), clock.getAsLong())) {
            print(event);
        }
    }

    /** Logs how many events were suppressed in each expired rate limit window. */
    synchronized void reportExpiredWindows() {
        reportSuppressed(rateLimiter.removeExpired(clock.getAsLong()));
    }

    private void reportSuppressed(List<LogRateLimiter.Suppressed> suppressed) {
        for (LogRateLimiter.Suppressed entry : suppressed) {
            print(warning(SUPPRESSED_MESSAGE, entry.count(), LogRateLimiter.WINDOW.toSeconds(), entry.lastMessage()));
        }
    }

    private ILoggingEvent warning(String message, Object... values) {
        return new LoggingEvent(LineAppender.class.getName(), logger, Level.WARN, message, null, values);
    }

    private void print(ILoggingEvent event) {
        writer.add(format.format(event));
    }

    @Override
    public synchronized void stop() {
        reportSuppressed(rateLimiter.removeAll());
        super.stop();
    }
}
