package dev.clockwise.router.internal.command;

import dev.clockwise.router.internal.command.session.Authenticator;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.script.GuardMode;
import java.util.List;
import java.util.Set;

/**
 * The authentication, rate limit and compatibility settings for a listener's clients. Immutable.
 *
 * @param users the users that may log in
 * @param maxCommandsPerSecond the rate limit per client, or 0 for none; excess commands are delayed
 * @param compatibility the options for emulating a single server
 * @param slowlogUsers the names of the users that may run SLOWLOG
 */
public record ClientPolicy(
        Authenticator users, int maxCommandsPerSecond, Compatibility compatibility, List<String> slowlogUsers) {

    /** No authentication, no rate limit, and default compatibility. */
    public static final ClientPolicy OPEN = new ClientPolicy(Authenticator.NONE, 0, Compatibility.DEFAULT, List.of());

    /** The policy of the Java API, whose typed replies can represent a partly failed MGET. */
    public static final ClientPolicy JAVA_API = new ClientPolicy(
            Authenticator.NONE,
            0,
            new Compatibility(MultiKeyRule.SAME_TAG, GuardMode.ENFORCE, false, false, true, Set.of()),
            List.of());
}
