package dev.clockwise.server.front;

import dev.clockwise.router.command.Compatibility;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who may come to a listener, and how much each client may ask of it. Immutable but for the files of TLS.
 *
 * @param limits what each client may ask
 * @param users who may log in; none to serve whoever comes
 * @param allow the networks from which clients may come; none for all
 * @param tls what TLS is spoken by; null to speak none
 * @param compatibility how far the listener goes to look like one server
 * @param slowlogUsers the names of the users that may run SLOWLOG
 */
public record FrontOptions(
        ClientLimits limits,
        List<User> users,
        List<Subnet> allow,
        @Nullable TlsFiles tls,
        Compatibility compatibility,
        List<String> slowlogUsers) {

    /** Whoever comes, without TLS, within {@link ClientLimits#DEFAULT}. */
    public static final FrontOptions OPEN =
            new FrontOptions(ClientLimits.DEFAULT, List.of(), List.of(), null, Compatibility.DEFAULT, List.of());

    /** Returns a copy that lets these users run SLOWLOG. */
    public FrontOptions withSlowlogUsers(List<String> names) {
        return new FrontOptions(limits, users, allow, tls, compatibility, names);
    }
}
