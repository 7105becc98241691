package dev.clockwise.mover.traffic;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.LoggerFactory;

/**
 * Keeps the terminal from suspending this process while any guard is open. A server buffers the output of MONITOR for
 * a suspended reader without limit, and evicts keys or rejects writes to make room for it. Thread-safe.
 */
public final class SuspendGuard implements AutoCloseable {
    /** Ctrl-Z, and the output of a background job under {@code stty tostop}. */
    private static final List<String> SIGNALS = List.of("TSTP", "TTOU");

    private static final Set<SuspendGuard> OPEN = new HashSet<>();
    private static final Map<String, Object> FORMER_HANDLERS = new HashMap<>();

    private SuspendGuard() {}

    public static SuspendGuard open() {
        SuspendGuard guard = new SuspendGuard();
        synchronized (OPEN) {
            OPEN.add(guard);
            updateHandlers();
        }
        return guard;
    }

    /** Restores the former handlers if this is the last open guard. Idempotent. */
    @Override
    public void close() {
        synchronized (OPEN) {
            OPEN.remove(this);
            updateHandlers();
        }
    }

    /** Uses reflection, because the compiler's warning about {@code sun.misc} cannot be suppressed. */
    private static void updateHandlers() {
        try {
            Class<?> signalType = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            Method handle = signalType.getMethod("handle", signalType, handlerType);
            for (String name : SIGNALS) {
                Object signal = signalType.getConstructor(String.class).newInstance(name);
                if (OPEN.isEmpty() && FORMER_HANDLERS.containsKey(name)) {
                    handle.invoke(null, signal, FORMER_HANDLERS.remove(name));
                } else if (!OPEN.isEmpty() && !FORMER_HANDLERS.containsKey(name)) {
                    FORMER_HANDLERS.put(
                            name,
                            handle.invoke(
                                    null,
                                    signal,
                                    handlerType.getField("SIG_IGN").get(null)));
                }
            }
        } catch (ReflectiveOperationException e) {
            LoggerFactory.getLogger(SuspendGuard.class).debug("this platform has no job control signals", e);
        }
    }
}
