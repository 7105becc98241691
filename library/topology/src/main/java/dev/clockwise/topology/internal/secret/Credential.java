package dev.clockwise.topology.internal.secret;

import dev.clockwise.topology.internal.text.TextDecoder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A reloadable secret for outbound connections. Its files may change before the servers do, so earlier values remain
 * as fallbacks. Trust in an old CA must end, so TLS settings are dropped once servers have accepted only the current
 * ones for ten minutes. Passwords are kept for servers that were down during the rotation. Thread-safe.
 */
public final class Credential<T> extends Reloadable<T> {

    static final int RETENTION_POLLS = 600;
    private static final int MAX_CANDIDATES = 4;

    /** How long a rejection is reported unless it recurs. The server may have left the topology. */
    private static final int REJECTION_POLLS = 15;

    /** Guards the fields below. Event loops take this lock, so it is never held during I/O. */
    private final Object lock = new Object();

    private final List<T> candidates = new ArrayList<>();
    private final Map<String, Long> rejectedAtPoll = new TreeMap<>();
    private T lastAccepted;
    private long polls;
    private long retireAtPoll = Long.MAX_VALUE;

    Credential(String description, List<Path> files, Loader<T> loader) throws IOException {
        super(description, files, loader);
        lastAccepted = peek();
        candidates.add(lastAccepted);
    }

    /** Loads the password in the first line of a file. */
    public static Credential<String> password(Path file) throws IOException {
        return new Credential<>("the password", List.of(file), () -> readPassword(file));
    }

    private static String readPassword(Path file) throws IOException {
        String line;
        try {
            line = TextDecoder.decode(read(file), MAX_FILE_BYTES)
                    .lines()
                    .findFirst()
                    .orElse("");
        } catch (TextDecoder.NotTextException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
        if (line.isBlank()) {
            throw new IOException(file + " contains no password: put it in the first line, as UTF-8 text");
        }
        return line;
    }

    /** Returns the values to try, newest first. */
    public List<T> candidates() {
        logChanges();
        synchronized (lock) {
            return List.copyOf(candidates);
        }
    }

    /** Records that a server accepted {@code tried.get(index)} after rejecting the candidates before it. */
    public void onAccepted(String server, List<T> tried, int index) {
        synchronized (lock) {
            lastAccepted = tried.get(index);
            if (lastAccepted.equals(candidates.get(0))) {
                rejectedAtPoll.remove(server);
                retireAtPoll = Math.min(retireAtPoll, polls + RETENTION_POLLS);
            } else if (index > 0) {
                if (rejectedAtPoll.isEmpty()) {
                    LOG.warn("{}", describeRejection(server));
                }
                rejectedAtPoll.put(server, polls);
                retireAtPoll = Long.MAX_VALUE;
            }
        }
    }

    @Override
    void onReload(T loaded) {
        synchronized (lock) {
            candidates.remove(loaded);
            candidates.add(0, loaded);
            if (candidates.size() > MAX_CANDIDATES) {
                candidates.remove(
                        MAX_CANDIDATES - (candidates.get(MAX_CANDIDATES).equals(lastAccepted) ? 1 : 0));
            }
            rejectedAtPoll.clear();
            retireAtPoll = Long.MAX_VALUE;
        }
        super.onReload(loaded);
    }

    @Override
    public synchronized void poll() {
        super.poll();
        synchronized (lock) {
            polls++;
            rejectedAtPoll.values().removeIf(rejected -> polls - rejected > REJECTION_POLLS);
            if (polls >= retireAtPoll && lastAccepted instanceof ClientTls) {
                candidates.subList(1, candidates.size()).clear();
            }
        }
    }

    @Override
    public Stream<String> problems() {
        synchronized (lock) {
            return Stream.concat(
                    super.problems(),
                    List.copyOf(rejectedAtPoll.keySet()).stream().map(this::describeRejection));
        }
    }

    private String describeRejection(String server) {
        return "connections to " + server + " fail with " + this
                + ", so the previous value stays in use: update the server, or correct the file";
    }
}
