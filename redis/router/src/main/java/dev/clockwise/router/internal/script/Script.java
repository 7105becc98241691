package dev.clockwise.router.internal.script;

import dev.clockwise.router.internal.fence.Sha1;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A Lua script that a client has sent. Thread-safe. */
public final class Script {
    public static final int SHA_LENGTH = 40;

    /** Generated scripts are called once or twice, and their wrapped forms would fill the servers' script caches. */
    private static final int CALLS_BEFORE_CACHING = 2;

    private static final AtomicLong LAST_VERSION = new AtomicLong();

    private final String sha;
    private final byte[] body;
    private volatile long version = LAST_VERSION.incrementAndGet();
    private volatile @Nullable ScriptWrapper wrapper;
    private volatile boolean accepted;

    /** Not atomic, because a lost count only delays caching by one call. */
    private int calls;

    /** Creates a script from its source text, which must not be modified afterward. */
    public Script(byte[] body) {
        this.sha = Sha1.hex(body);
        this.body = body;
    }

    /** Returns the SHA-1 of the body, in lowercase hexadecimal. */
    public String sha() {
        return sha;
    }

    /** Returns the source text, which must not be modified. */
    public byte[] body() {
        return body;
    }

    public ScriptWrapper wrapper() {
        ScriptWrapper known = wrapper;
        if (known == null) {
            known = new ScriptWrapper(body, sha);
            wrapper = known;
        }
        return known;
    }

    /** Returns a number that rises with each {@link #requireReload}, and is higher for a later instance. */
    public long version() {
        return version;
    }

    /** Makes the next calls load the script again, because a client suspects that the servers have lost it. */
    public void requireReload() {
        version = LAST_VERSION.incrementAndGet();
    }

    /** Returns whether a server has compiled the script. */
    public boolean isAccepted() {
        return accepted;
    }

    public void markAccepted() {
        accepted = true;
    }

    /** Counts a call, and returns whether the script is used often enough for the servers to cache its wrapped form. */
    public boolean countCall() {
        return calls > CALLS_BEFORE_CACHING || ++calls > CALLS_BEFORE_CACHING;
    }

    /**
     * Returns whether the script may have called PUBLISH before its first write was rejected. Redis rejects a script with
     * a shebang line before it starts, so such a script has published nothing.
     */
    public boolean mayPublishBeforeWriting() {
        return new String(body, StandardCharsets.ISO_8859_1).matches("(?is)(?!#!).*publish.*");
    }
}
