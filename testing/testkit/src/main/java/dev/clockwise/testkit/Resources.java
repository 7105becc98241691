package dev.clockwise.testkit;

import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;

/**
 * Closes a test's servers and clients in reverse order. Register it with {@code @RegisterExtension}. In a static field,
 * or with a per-class test instance, what {@code @BeforeAll} adds stays open until the last test has run. Thread-safe.
 */
public class Resources implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private final Deque<AutoCloseable> open = new ConcurrentLinkedDeque<>();
    private volatile boolean sharedByClass;

    /** The number of oldest resources that outlive the running test. */
    private volatile int sharedCount;

    /** Registers a resource and returns it. A test may close it earlier, if closing it is idempotent. */
    public final <T extends AutoCloseable> T add(T resource) {
        open.push(resource);
        return resource;
    }

    @Override
    public final void beforeAll(ExtensionContext context) {
        sharedByClass = true;
    }

    @Override
    public final void beforeEach(ExtensionContext context) {
        sharedCount = sharedByClass ? open.size() : 0;
    }

    @Override
    public final void afterEach(ExtensionContext context) {
        closeAllExcept(sharedCount);
    }

    @Override
    public final void afterAll(ExtensionContext context) {
        closeAll();
    }

    /** Closes all resources now, even if some of them fail to close. */
    public final void closeAll() {
        closeAllExcept(0);
    }

    private void closeAllExcept(int oldest) {
        List<Executable> closers = new ArrayList<>();
        for (int i = open.size(); i > oldest; i--) {
            closers.add(open.pop()::close);
        }
        Assertions.assertAll("closing the test's resources", closers);
    }
}
