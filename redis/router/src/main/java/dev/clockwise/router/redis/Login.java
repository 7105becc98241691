package dev.clockwise.router.redis;

import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** AUTH and HELLO: who a client is, and what it speaks. Passwords are neither kept nor reported. Thread-safe. */
final class Login {

    /** What a client gets that has to log in first. */
    static final String REQUIRED = "NOAUTH Authentication required.";

    private static final String WRONG = "WRONGPASS invalid username-password pair or user is disabled.";

    private final Users users;

    private final Supplier<String> serverVersion;

    Login(Users users, Supplier<String> serverVersion) {
        this.serverVersion = serverVersion;
        this.users = users;
    }

    /** Whether a command is served to clients that have not logged in. */
    static boolean isOpen(CommandSpec spec) {
        return switch (spec.name()) {
            case "auth", "hello", "quit", "reset" -> true;
            default -> false;
        };
    }

    void auth(Command command) {
        Request request = command.request;
        if (request.arguments() > 3) {
            command.pending.error("ERR syntax error");
        } else if (request.arguments() == 2 && !users.areRequired()) {
            command.pending.error("ERR AUTH <password> called without any password configured for the default user."
                    + " Are you sure your configuration is correct?");
        } else {
            boolean named = request.arguments() == 3;
            String user = named ? text(request, 1) : Users.DEFAULT_USER;
            check(command, user, password(request, named ? 2 : 1), () -> command.answer("OK"));
        }
    }

    void hello(Command command) {
        Request request = command.request;
        int version = command.client.version();
        String name = command.client.name;
        String user = null;
        byte[] password = {};
        if (request.arguments() > 1) {
            if (!request.is(1, "2") && !request.is(1, "3")) {
                command.pending.error(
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
                if (!LocalCommands.isName(name)) {
                    command.pending.error(LocalCommands.NO_NAME);
                    return;
                }
            } else {
                command.pending.error("ERR Syntax error in HELLO option '" + text(request, i) + "'");
                return;
            }
        }
        int spoken = version;
        String named = name;
        Runnable welcome = () -> welcome(command, spoken, named);
        if (user != null) {
            check(command, user, password, welcome);
        } else if (!command.session.requests().isLoggedIn()) {
            command.pending.error(
                    "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH"
                            + " <user> <pass> option can be used to authenticate the client and select the RESP protocol"
                            + " version at the same time");
        } else {
            welcome.run();
        }
    }

    /** Checks a password, elsewhere where that takes long: no request behind it is served meanwhile. */
    private void check(Command command, String user, byte[] password, Runnable right) {
        if (!users.areRequired()) { // as the user "default" of a Redis without passwords
            if (user.equals(Users.DEFAULT_USER)) {
                right.run();
            } else {
                command.pending.error(WRONG);
            }
            return;
        }
        EventLoop loop = command.session.loop().loop();
        users.check(user, password, command.session.sink().remoteAddress(), verdict -> {
            if (loop.inEventLoop()) {
                decided(command, user, verdict, right);
            } else {
                loop.execute(() -> decided(command, user, verdict, right));
            }
        });
        command.session.awaitReplies();
    }

    private static void decided(Command command, String user, Users.Verdict verdict, Runnable right) {
        if (command.session.isClosed()) {
            return;
        }
        switch (verdict) {
            case RIGHT -> {
                command.client.user = user;
                command.session.requests().loggedIn(true);
                right.run();
            }
            case WRONG -> command.pending.error(WRONG);
            case BUSY -> {
                command.pending.error("ERR too many clients log in at the same time: try again");
                command.session.end();
            }
        }
    }

    private void welcome(Command command, int version, String name) {
        if (command.client.version() != version) {
            command.client.transaction.speak(version);
        }
        command.client.version(version);
        command.client.name = name;
        command.answer(out -> out.map(7)
                .blob("server")
                .blob("redis")
                .blob("version")
                .blob(serverVersion.get())
                .blob("proto")
                .integer(command.client.version())
                .blob("id")
                .integer(command.session.id())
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
}
