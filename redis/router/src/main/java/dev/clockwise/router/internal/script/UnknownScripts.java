package dev.clockwise.router.internal.script;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Remembers since when clients have been calling each script whose body the router lacks. Thread-safe. */
public final class UnknownScripts {
    private static final int MAX_SCRIPTS = 2048;

    /** How long an unknown SHA is answered with NOSCRIPT, which makes client libraries send the body. */
    private static final long NOSCRIPT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Map<String, Long> firstCallNanos = new LinkedHashMap<>(16, 0.75f, true);

    /** Records a call, and returns whether the router is still waiting for a client to send the body. */
    public synchronized boolean awaitsBody(String sha, long nowNanos) {
        long since = firstCallNanos.computeIfAbsent(sha, absent -> nowNanos);
        if (firstCallNanos.size() > MAX_SCRIPTS) {
            firstCallNanos.remove(firstCallNanos.keySet().iterator().next());
        }
        return nowNanos - since < NOSCRIPT_NANOS;
    }

    public synchronized void onBody(Script script) {
        firstCallNanos.remove(script.sha());
    }
}
