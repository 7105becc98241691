package dev.clockwise.jdbc.chaos;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Lets the parent stop a mover before a commit, between two steps of the protocol. A signal alone would rarely do so. */
final class Breakpoint {
    /** The command that lets a stopped mover go on. The command N stops it before the Nth commit after it next copies a user. */
    static final String RELEASE = "release";

    private static final Pattern COPY = Pattern.compile("INSERT INTO \\W?users\\b");

    private final Journal journal;
    private final AtomicInteger requestedCommits = new AtomicInteger();
    private final AtomicInteger remainingCommits = new AtomicInteger();
    private final Semaphore releases = new Semaphore(0);

    Breakpoint(Journal journal) {
        this.journal = journal;
    }

    void execute(String command) {
        if (command.equals(RELEASE)) {
            releases.release();
        } else {
            requestedCommits.set(Integer.parseInt(command));
        }
    }

    /** Counting from a copy makes each number one step of a handover, and skips the handovers without rows. */
    private void startCounting() {
        int requested = requestedCommits.getAndSet(0);
        if (requested > 0) {
            remainingCommits.set(requested);
        }
    }

    DataSource wrap(String shardId, DataSource dataSource) {
        return proxy(DataSource.class, (proxy, method, arguments) -> {
            Object result = invoke(dataSource, method, arguments);
            return result instanceof Connection connection ? wrap(shardId, connection) : result;
        });
    }

    private Connection wrap(String shardId, Connection connection) {
        return proxy(Connection.class, (proxy, method, arguments) -> {
            if (method.getName().equals("prepareStatement")
                    && COPY.matcher((String) arguments[0]).lookingAt()) {
                startCounting();
            } else if (method.getName().equals("commit") && remainingCommits.decrementAndGet() == 0) {
                journal.write(Event.Type.REACHED_BREAKPOINT, "before a commit on " + shardId);
                releases.acquireUninterruptibly();
            }
            return invoke(connection, method, arguments);
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(Breakpoint.class.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object invoke(Object target, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }
}
