package dev.clockwise.router.testing;

import static org.awaitility.Awaitility.await;

import io.netty.buffer.ByteBuf;
import io.netty.util.LeakPresenceDetector;
import io.netty.util.LeakPresenceDetector.ResourceScope;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test class that leaves a Netty buffer unreleased. Every buffer from a Netty allocator is counted, so the
 * result depends on neither sampling nor garbage collection. The module's POM registers this extension and its
 * {@link Detector}.
 *
 * <p>To see where the leaked buffers were allocated, rerun the class with
 * {@code -Dio.netty.util.LeakPresenceDetector.trackCreationStack=true}.
 */
public final class BufferLeakCheck implements BeforeAllCallback, AfterAllCallback {

    private static final ResourceScope UNCHECKED = new ResourceScope("unchecked");

    private static volatile ResourceScope testClassScope = UNCHECKED;

    /** Counts each buffer in the scope of the running test class. Netty instantiates this class by reflection. */
    public static final class Detector<T> extends LeakPresenceDetector<T> {
        private final boolean tracksBuffers;

        public Detector(Class<?> resourceType, int samplingInterval) {
            super(resourceType);
            tracksBuffers = resourceType == ByteBuf.class;
        }

        public Detector(Class<?> resourceType, int samplingInterval, long maxActive) {
            this(resourceType, samplingInterval);
        }

        @Override
        protected ResourceScope currentScope() {
            return tracksBuffers ? testClassScope : UNCHECKED;
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (isTopLevel(context)) {
            testClassScope = new ResourceScope(context.getDisplayName());
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (isTopLevel(context)) {
            ResourceScope scope = testClassScope;
            testClassScope = UNCHECKED;
            requireReleased(scope);
        }
    }

    /** Runs a part of a test, and fails at once if that part leaks. No other thread may allocate buffers meanwhile. */
    public static void runChecked(String name, Runnable part) {
        ResourceScope outer = testClassScope;
        ResourceScope scope = new ResourceScope(name);
        testClassScope = scope;
        try {
            part.run();
        } finally {
            testClassScope = outer;
        }
        requireReleased(scope);
    }

    private static void requireReleased(ResourceScope scope) {
        try {
            if (scope.hasOpenResources()) {
                await().until(() -> !scope.hasOpenResources());
            }
        } catch (ConditionTimeoutException e) {
            scope.close(); // throws Netty's leak report
        }
    }

    /** Returns whether the running test class has buffers that would fail the check. */
    static boolean hasUnreleasedBuffers() {
        ResourceScope scope = testClassScope;
        return !scope.equals(UNCHECKED) && scope.hasOpenResources();
    }

    private static boolean isTopLevel(ExtensionContext context) {
        return context.getParent().orElseThrow().getTestClass().isEmpty();
    }
}
