package dev.clockwise.router.internal.liveness;

import java.time.Duration;

/** How the router handles commands for the keys of a node that is down. */
public enum FailurePolicy {
    /** Commands fail immediately with an error that names the node. Key ownership does not change. */
    FAIL_FAST("fail-fast"),
    /**
     * Commands go to a fallback node, the next one in the key's preference list. This suits caches. Keys written to the
     * fallback get a short time to live, and are deleted on both nodes before the original node serves again.
     */
    REROUTE("reroute");

    /** The default time to live of a key written to a fallback node. */
    public static final Duration STAND_IN_LIFE = Duration.ofSeconds(30);

    private final String configName;

    FailurePolicy(String configName) {
        this.configName = configName;
    }

    /** Returns the policy's name in configuration files. */
    public String word() {
        return configName;
    }
}
