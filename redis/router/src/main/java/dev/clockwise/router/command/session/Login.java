package dev.clockwise.router.command.session;

import dev.clockwise.router.backend.Command;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** AUTH and HELLO: who a client is, and what it speaks. Passwords are neither kept nor reported. Thread-safe. */
public final class Login {

    /** What a client gets that has to log in first. */
    public static final String REQUIRED = "NOAUTH Authentication required.";

    static final String INVALID_NAME = "ERR Client names cannot contain spaces, newlines or special characters.";

    private static final String WRONG = "WRONGPASS invalid username-password pair or user is disabled.";

    private final Users users;

    private final Supplier<String> serverVersion;

    public Login(Users users, Supplier<String> serverVersion) {
        this.serverVersion = serverVersion;
        this.users = users;
    }

    /** Whether a command is served to clients that have not logged in. */
    public static boolean isOpen(CommandSpec spec) {
        return switch (spec.name()) {
            case "auth", "hello", "quit", "reset" -> true;
            default -> false;
        };
    }

    void auth(RedisClient client, Command command) {
        Request request = command.request();
        if (request.arguments() > 3) {
            command.pending().error("ERR syntax error");
        } else if (request.arguments() == 2 && !users.areRequired()) {
            command.pending()
                    .error("ERR AUTH <password> called without any password configured for the default user."
                            + " Are you sure your configuration is correct?");
        } else {
            boolean named = request.arguments() == 3;
            String user = named ? text(request, 1) : Users.DEFAULT_USER;
            check(client, command, user, password(request, named ? 2 : 1), () -> command.answer("OK"));
        }
    }

    void hello(RedisClient client, Command command) {
        Request request = command.request();
        int version = client.version();
        String name = client.name();
        String user = null;
        byte[] password = {};
        if (request.arguments() > 1) {
            if (!request.is(1, "2") && !request.is(1, "3")) {
                command.pending()
                        .error(
                                text(request, 1).matches("-?[0-9]{1,18}")
                                        ? "NOPROTO unsupported protocol version"
                                        : "ERR Protocol version is not an integer or out of range");
                return;
            }
            version = request.is(1, "3") ? RespWriter.RESP3 : RespWriter.RESP2;
        }
        for (int i = 2; i < request.arguments(); i++) {
            if (request.is(i, "auth") && i + 2 < request.arguments()) {
                user = text(request, ++i);
                password = password(request, ++i);
            } else if (request.is(i, "setname") && i + 1 < request.arguments()) {
                name = text(request, ++i);
                if (!isName(name)) {
                    command.pending().error(INVALID_NAME);
                    return;
                }
            } else {
                command.pending().error("ERR Syntax error in HELLO option '" + text(request, i) + "'");
                return;
            }
        }
        int spoken = version;
        String named = name;
        Runnable welcome = () -> welcome(client, command, spoken, named);
        if (user != null) {
            check(client, command, user, password, welcome);
        } else if (!command.session().requests().isLoggedIn()) {
            command.pending()
                    .error(
                            "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH"
                                    + " <user> <pass> option can be used to authenticate the client and select the RESP protocol"
                                    + " version at the same time");
        } else {
            welcome.run();
        }
    }

    /** Checks a password, elsewhere where that takes long: no request behind it is served meanwhile. */
    private void check(RedisClient client, Command command, String user, byte[] password, Runnable right) {
        if (!users.areRequired()) { // as the user "default" of a Redis without passwords
            if (user.equals(Users.DEFAULT_USER)) {
                right.run();
            } else {
                command.pending().error(WRONG);
            }
            return;
        }
        EventLoop loop = command.session().loop().loop();
        users.check(user, password, command.session().sink().remoteAddress(), verdict -> {
            if (loop.inEventLoop()) {
                decided(client, command, user, verdict, right);
            } else {
                loop.execute(() -> decided(client, command, user, verdict, right));
            }
        });
        command.session().awaitReplies();
    }

    private static void decided(
            RedisClient client, Command command, String user, Users.Verdict verdict, Runnable right) {
        if (command.session().isClosed()) {
            return;
        }
        switch (verdict) {
            case RIGHT -> {
                client.user(user);
                command.session().requests().loggedIn(true);
                right.run();
            }
            case WRONG -> command.pending().error(WRONG);
            case BUSY -> {
                command.pending().error("ERR too many clients log in at the same time: try again");
                command.session().end();
            }
        }
    }

    private void welcome(RedisClient client, Command command, int version, String name) {
        client.switchProtocol(version);
        client.name(name);
        command.answer(out -> out.map(7)
                .blob("server")
                .blob("redis")
                .blob("version")
                .blob(serverVersion.get())
                .blob("proto")
                .integer(client.version())
                .blob("id")
                .integer(command.session().id())
                .blob("mode")
                .blob("standalone")
                .blob("role")
                .blob("master")
                .blob("modules")
                .array(0));
    }

    private static String text(Request request, int argument) {
        return request.argument(argument).toString(StandardCharsets.UTF_8);
    }

    private static byte[] password(Request request, int argument) {
        return ByteBufUtil.getBytes(request.argument(argument));
    }

    /** Whether a client may give itself this name. */
    static boolean isName(String name) {
        return name.chars().allMatch(c -> c > ' ' && c < 127);
    }
}
