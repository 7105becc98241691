package dev.clockwise.router.command.session;

import dev.clockwise.router.backend.Command;
import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.route.Planner;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** What the router answers itself. Thread-safe. */
public final class LocalCommands {

    private final Clients clients;
    private final Login login;

    public LocalCommands(Clients clients, Login login) {
        this.clients = clients;
        this.login = login;
    }

    public void serve(RedisClient client, Command command) {
        switch (command.spec().name()) {
            case "hello" -> login.hello(client, command);
            case "select" -> {
                Planner.requireDatabaseZero(command.request());
                command.answer("OK");
            }
            case "auth" -> login.auth(client, command);
            case "client|setname" -> setName(client, command);
            case "reset" -> reset(client, command);
            case "quit" -> {
                command.answer("OK");
                command.session().end();
            }
            default -> command.answer(out -> answer(client, command.spec(), command.request(), out));
        }
    }

    private void answer(RedisClient client, CommandSpec spec, Request request, RespWriter out) {
        switch (spec.name()) {
            case "ping" -> ping(client, request, out);
            case "echo" -> out.blob(request.argument(1));
            case "time" -> time(out);
            case "role" -> out.array(3).blob("master").integer(0).array(0);
            case "acl|whoami" -> out.blob(client.user());
            case "client|id" -> out.integer(client.session().id());
            case "client|getname" -> {
                if (client.name().isEmpty()) {
                    out.nothing();
                } else {
                    out.blob(client.name());
                }
            }
            case "client|setinfo" -> out.simple("OK");
            // redis-cli goes on only after these very words.
            case "readonly", "readwrite" -> out.error("ERR This instance has cluster support disabled");
            case "client|info" -> out.text(line(client));
            case "client|list" -> {
                StringBuilder lines = new StringBuilder();
                clients.all().forEach(each -> lines.append(line(each)));
                out.text(lines.toString());
            }
            default -> out.error("ERR command '" + spec.name() + "' is refused: the router has no answer of its own");
        }
    }

    /** Whether a command ends what the client has begun, so that it is served within a transaction too. */
    public static boolean isEnd(CommandSpec spec) {
        return spec.name().equals("reset") || spec.name().equals("quit");
    }

    private static void reset(RedisClient client, Command command) {

        client.session().awaitReplies();
        client.transaction().reset();

        client.switchProtocol(RespWriter.RESP2);
        client.name("");
        client.user(Users.DEFAULT_USER);
        client.session().requests().loggedIn(false);
        client.subscriptions().leaveAll(() -> command.answer("RESET"));
    }

    private static void ping(RedisClient client, Request request, RespWriter out) {
        if (request.arguments() > 2) {
            out.error("ERR wrong number of arguments for 'ping' command");
        } else if (client.subscriptions().isConfined()) {
            out.array(2).blob("pong");
            out.blob(request.arguments() == 2 ? request.argument(1) : Unpooled.EMPTY_BUFFER);
        } else if (request.arguments() == 2) {
            out.blob(request.argument(1));
        } else {
            out.simple("PONG");
        }
    }

    private static void time(RespWriter out) {
        long micros = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
        out.array(2).blob(Long.toString(micros / 1_000_000)).blob(Long.toString(micros % 1_000_000));
    }

    private static String line(RedisClient client) {
        ClientSession session = client.session();
        return "id=" + session.id() + " addr=" + session.sink().remoteAddress() + " laddr="
                + session.sink().localAddress() + " name=" + client.name() + " resp=" + client.version() + " in-flight="
                + session.inFlight() + "\n";
    }

    private static void setName(RedisClient client, Command command) {
        String name = command.request().argument(2).toString(StandardCharsets.UTF_8);
        if (!Login.isName(name)) {
            command.pending().error(Login.INVALID_NAME);
        } else {
            client.name(name);
            command.answer("OK");
        }
    }
}
