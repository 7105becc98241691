package dev.clockwise.router.internal.script;

import dev.clockwise.router.internal.fleet.FleetLoop;

/** What a router's event loops know about scripts. */
public record RouterScripts(ScriptCache cache, ScriptStore store, UnknownScripts unknown) {

    /** Creates the state. The caller must make the store watch the loop. */
    public static RouterScripts of(FleetLoop controlLoop) {
        ScriptCache cache = new ScriptCache();
        return new RouterScripts(cache, new ScriptStore(controlLoop, cache), new UnknownScripts());
    }
}
