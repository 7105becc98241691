package dev.clockwise.jdbc.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;

/** The file in which a child reports to the parent. It has no buffer, so a written event survives SIGKILL. */
final class Journal {
    private final OutputStream file;

    Journal(Path path) throws IOException {
        file = new FileOutputStream(path.toFile(), true);
    }

    synchronized void write(Event.Type type, Object detail) {
        try {
            file.write(
                    new Event(Instant.now(), type, detail.toString()).toLine().getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes an error if a fault or a conflict explains the exception, and otherwise a violation. */
    void writeFailure(SQLException failure) {
        if (Failures.isExpected(failure)) {
            write(Event.Type.ERROR, failure.getSQLState() + " " + failure);
        } else {
            writeViolation(failure);
        }
    }

    void writeViolation(Throwable violation) {
        StringWriter trace = new StringWriter();
        if (violation instanceof SQLException failure) {
            trace.write("SQLSTATE " + failure.getSQLState() + ", error " + failure.getErrorCode() + ": ");
        }
        violation.printStackTrace(new PrintWriter(trace));
        write(Event.Type.VIOLATION, trace);
    }
}
