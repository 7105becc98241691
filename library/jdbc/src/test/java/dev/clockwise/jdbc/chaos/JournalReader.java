package dev.clockwise.jdbc.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Follows a {@link Journal} while a child writes it. */
final class JournalReader {
    private final Path path;
    private long position;

    JournalReader(Path path) {
        this.path = path;
    }

    /** Returns the events of the lines that were completed since the last call. */
    List<Event> readNewEvents() {
        byte[] bytes;
        try (InputStream file = Files.newInputStream(path)) {
            file.skipNBytes(position);
            bytes = file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<Event> events = new ArrayList<>();
        int start = 0;
        for (int end = 0; end < bytes.length; end++) {
            if (bytes[end] == '\n') {
                events.add(Event.parse(new String(bytes, start, end - start, UTF_8)));
                start = end + 1;
            }
        }
        position += start;
        return events;
    }
}
