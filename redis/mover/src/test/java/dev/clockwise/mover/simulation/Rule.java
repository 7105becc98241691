package dev.clockwise.mover.simulation;

/** The rules of the protocol, by their names in the model checker. Each has the plot in which it is needed most. */
enum Rule {
    /** A new connection sends nothing if the fence is above its version. */
    OBEY_FENCE(Plot.DEAF_ROUTER),
    /** It takes its name before it reads the fence. */
    NAME_FIRST(Plot.GREETING_IN_THE_SEAL),
    /** Without a fence it asks the store. */
    ABSENT_FENCE(Plot.FORGOTTEN_FENCE),
    /** It does not trust a fence from before a restart. */
    RUN_ID(Plot.FORGOTTEN_FENCE),
    /** A write that may have left is never sent again. */
    NO_RESEND(Plot.LOST_REPLY),
    /** Routers hold commands on moving keys. */
    HOLD(Plot.CALM),
    /** Routers end a hold at its deadline. */
    ABANDON(Plot.DEAD_MOVER),
    /** A mover connects only under the version that it has published. */
    OWN_VERSION(Plot.OVERTAKEN_MOVER),
    /** The targets are sealed before the copy. */
    SEAL_T_FIRST(Plot.LATE_COPY),
    /** That seal raises their fences. */
    FENCE_T(Plot.OVERTAKEN_MOVER),
    /** It kills the connections of other movers. */
    KILL_T(Plot.LATE_COPY),
    /** It kills the mover's own lost connections. */
    OWN_LOST(Plot.LATE_COPY),
    /** Old copies at the targets are deleted. */
    CLEAN_T(Plot.DEAD_MOVER),
    /** Changed keys are copied again. */
    TRACK(Plot.CALM),
    /** A key leaves the list of changes before it is read. */
    STRIKE_FIRST(Plot.LATE_NAMES),
    /** A copy keeps its expiry. */
    ABSTTL(Plot.CALM),
    /** The copy begins again if a target is flushed. */
    FLUSH_T(Plot.HALF_A_FLUSH),
    /** The copy begins again if a tracking connection is lost. */
    RETRACK(Plot.LOST_TRACKING),
    /** The seal in the hold raises the fences. */
    FENCE_S(Plot.DEAF_ROUTER),
    /** It kills the connections of late routers. */
    KILL_S(Plot.DEAF_ROUTER),
    /** It lists them after the fence has risen. */
    LIST_AFTER(Plot.GREETING_IN_THE_SEAL),
    /** It covers the targets too. */
    SEAL_BOTH(Plot.HALF_A_FLUSH),
    /** A PING completes the list of changes before the last copy. */
    PING(Plot.LATE_NAMES),
    /** The switch is a compare-and-set. */
    CAS(Plot.CANCEL),
    /** Nothing is written at a target once the switch is sent. */
    SWITCH_LAST(Plot.UNCLEAR_PUBLISH),
    /** Leftovers are removed only under a plain document. */
    CLEAN_PLAIN(Plot.CANCEL);

    final Plot plot;

    Rule(Plot plot) {
        this.plot = plot;
    }
}
