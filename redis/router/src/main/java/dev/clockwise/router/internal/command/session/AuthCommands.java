package dev.clockwise.router.internal.command.session;

import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RespWriter;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** Handles AUTH and HELLO. Passwords are never stored or logged. Thread-safe. */
public final class AuthCommands {

    public static final RouterError NOAUTH_ERROR = ErrorPrefix.NOAUTH.error("Authentication required.");

    static final RouterError INVALID_NAME_ERROR =
            ErrorPrefix.ERR.error("Client names cannot contain spaces, newlines or special characters.");

    private static final RouterError WRONGPASS_ERROR =
            ErrorPrefix.WRONGPASS.error("invalid username-password pair or user is disabled.");

    private final Authenticator authenticator;

    private final Supplier<String> serverVersion;

    public AuthCommands(Authenticator authenticator, Supplier<String> serverVersion) {
        this.serverVersion = serverVersion;
        this.authenticator = authenticator;
    }

    void auth(RedisClient client, Command command) {
        Request request = command.request();
        if (request.argumentCount() > 3) {
            command.pending().completeWithError(RouterError.SYNTAX);
        } else if (request.argumentCount() == 2 && !authenticator.isAuthRequired()) {
            command.pending()
                    .completeWithError(ErrorPrefix.ERR.error(
                            Reason.NO_USERS,
                            "AUTH <password> called without any password configured for the default user."
                                    + " Are you sure your configuration is correct?"));
        } else {
            boolean hasUser = request.argumentCount() == 3;
            String user = hasUser ? text(request, 1) : Authenticator.DEFAULT_USER;
            authenticate(client, command, user, password(request, hasUser ? 2 : 1), () -> command.reply("OK"));
        }
    }

    void hello(RedisClient client, Command command) {
        Request request = command.request();
        int version = client.respVersion();
        String name = client.name();
        String user = null;
        byte[] password = {};
        if (request.argumentCount() > 1) {
            if (!request.argumentEquals(1, "2") && !request.argumentEquals(1, "3")) {
                command.pending()
                        .completeWithError(
                                text(request, 1).matches("-?[0-9]{1,18}")
                                        ? ErrorPrefix.NOPROTO.error("unsupported protocol version")
                                        : ErrorPrefix.ERR.error("Protocol version is not an integer or out of range"));
                return;
            }
            version = request.argumentEquals(1, "3") ? RespWriter.RESP3 : RespWriter.RESP2;
        }
        for (int i = 2; i < request.argumentCount(); i++) {
            if (request.argumentEquals(i, "auth") && i + 2 < request.argumentCount()) {
                user = text(request, ++i);
                password = password(request, ++i);
            } else if (request.argumentEquals(i, "setname") && i + 1 < request.argumentCount()) {
                name = text(request, ++i);
                if (!isValidClientName(name)) {
                    command.pending().completeWithError(INVALID_NAME_ERROR);
                    return;
                }
            } else {
                command.pending()
                        .completeWithError(ErrorPrefix.ERR
                                .error("Syntax error in HELLO option '" + text(request, i) + "'")
                                .redactedAs("Syntax error in HELLO option …"));
                return;
            }
        }
        int requestedVersion = version;
        String requestedName = name;
        Runnable onSuccess = () -> replyToHello(client, command, requestedVersion, requestedName);
        if (user != null) {
            authenticate(client, command, user, password, onSuccess);
        } else if (!command.session().requests().isLoggedIn()) {
            command.pending()
                    .completeWithError(ErrorPrefix.NOAUTH.error(
                            "HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH"
                                    + " <user> <pass> option can be used to authenticate the client and select the RESP protocol"
                                    + " version at the same time"));
        } else {
            onSuccess.run();
        }
    }

    /** Verifies a password, possibly on another thread. The client is suspended until the result is known. */
    private void authenticate(RedisClient client, Command command, String user, byte[] password, Runnable onSuccess) {
        if (!authenticator.isAuthRequired()) { // behave like Redis without a password
            if (user.equals(Authenticator.DEFAULT_USER)) {
                onSuccess.run();
            } else {
                command.pending().completeWithError(WRONGPASS_ERROR);
            }
            return;
        }
        EventLoop loop = command.session().loop().eventLoop();
        authenticator.authenticate(user, password, command.session().sink().remoteAddress(), result -> {
            if (loop.inEventLoop()) {
                onAuthResult(client, command, user, result, onSuccess);
            } else {
                loop.execute(() -> onAuthResult(client, command, user, result, onSuccess));
            }
        });
        command.session().suspendUntilReplied();
    }

    private void onAuthResult(
            RedisClient client, Command command, String user, Authenticator.Result result, Runnable onSuccess) {
        if (command.session().isClosed()) {
            return;
        }
        // The user may have been removed since the password was verified.
        boolean removed = result == Authenticator.Result.ACCEPTED && !authenticator.hasUser(user);
        switch (removed ? Authenticator.Result.REJECTED : result) {
            case ACCEPTED -> {
                client.setUser(user);
                command.session().requests().setLoggedIn(true);
                onSuccess.run();
            }
            case REJECTED -> command.pending().completeWithError(WRONGPASS_ERROR);
            case BUSY -> {
                command.pending()
                        .completeWithError(
                                ErrorPrefix.ERR.error(Reason.OVERLOADED, "too many concurrent logins: try again"));
                command.session().closeGracefully();
            }
        }
    }

    private void replyToHello(RedisClient client, Command command, int version, String name) {
        client.switchProtocol(version);
        client.setName(name);
        command.reply(out -> out.map(7)
                .bulkString("server")
                .bulkString("redis")
                .bulkString("version")
                .bulkString(serverVersion.get())
                .bulkString("proto")
                .integer(client.respVersion())
                .bulkString("id")
                .integer(command.session().id())
                .bulkString("mode")
                .bulkString("standalone")
                .bulkString("role")
                .bulkString("master")
                .bulkString("modules")
                .array(0));
    }

    private static String text(Request request, int argument) {
        return request.argument(argument).toString(StandardCharsets.UTF_8);
    }

    private static byte[] password(Request request, int argument) {
        return ByteBufUtil.getBytes(request.argument(argument));
    }

    static boolean isValidClientName(String name) {
        return name.chars().allMatch(c -> c > ' ' && c < 127);
    }
}
