package dev.clockwise.router.internal.script;

import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.FleetLoop;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** What a router's event loops know about scripts. */
public record RouterScripts(ScriptCache cache, ScriptStore store, UnknownScripts unknown) {
    private static final Pattern COMPILE_ERROR = Pattern.compile("-ERR (Error compiling script|[\\w ]+ shebang)");

    /** Creates the state. The caller must make the store watch the loop. */
    public static RouterScripts of(FleetLoop controlLoop) {
        ScriptCache cache = new ScriptCache();
        return new RouterScripts(cache, new ScriptStore(controlLoop, cache), new UnknownScripts());
    }

    /** Stores a script if a reply shows that a server has compiled it. Returns false if the script does not compile. */
    public boolean onReply(Script script, ByteBuf reply) {
        String error = RedisProtocol.isError(reply) ? reply.toString(StandardCharsets.ISO_8859_1) : "";
        if (COMPILE_ERROR.matcher(error).lookingAt()) {
            return false;
        } else if (error.isEmpty() || error.contains("user_script")) {
            script.markAccepted();
            store.synchronizeSoon();
        }
        return true;
    }
}
