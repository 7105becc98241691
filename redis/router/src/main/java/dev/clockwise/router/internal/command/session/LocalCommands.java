package dev.clockwise.router.internal.command.session;

import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RespWriter;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** Handles the commands that the router answers without contacting a node. Thread-safe. */
public final class LocalCommands {

    private final ClientRegistry clients;
    private final AuthCommands authCommands;

    public LocalCommands(ClientRegistry clients, AuthCommands authCommands) {
        this.clients = clients;
        this.authCommands = authCommands;
    }

    public void serve(RedisClient client, Command command, RoutingTable table) {
        switch (command.spec().id()) {
            case HELLO -> authCommands.hello(client, command);
            case SELECT -> {
                client.selection().select(table, command.request());
                command.reply("OK");
            }
            case AUTH -> authCommands.auth(client, command);
            case CLIENT_SETNAME -> setName(client, command);
            case RESET -> reset(client, command);
            case QUIT -> {
                command.reply("OK");
                command.session().closeGracefully();
            }
            default -> command.reply(out -> writeReply(client, command.spec(), command.request(), out));
        }
    }

    private void writeReply(RedisClient client, CommandSpec spec, Request request, RespWriter out) {
        switch (spec.id()) {
            case PING -> ping(client, request, out);
            case ECHO -> out.bulkString(request.argument(1));
            case TIME -> time(out);
            case ROLE -> out.array(3).bulkString("master").integer(0).array(0);
            case SCRIPT_EXISTS -> client.scripts().writeExists(request, out);
            case ACL_WHOAMI -> out.bulkString(client.user());
            case CLIENT_ID -> out.integer(client.session().id());
            case CLIENT_GETNAME -> {
                if (client.name().isEmpty()) {
                    out.nullValue();
                } else {
                    out.bulkString(client.name());
                }
            }
            case CLIENT_SETINFO -> out.simpleString("OK");
            // redis-cli continues only if it receives exactly this error text.
            case READONLY, READWRITE ->
                throw new RefusedException(ErrorPrefix.ERR.error("This instance has cluster support disabled"));
            case CLIENT_INFO -> out.verbatim(clientListLine(client));
            case CLIENT_LIST -> {
                StringBuilder lines = new StringBuilder();
                clients.all().forEach(other -> lines.append(clientListLine(other)));
                out.verbatim(lines.toString());
            }
            default ->
                throw new RefusedException(ErrorPrefix.ERR.error(
                        Reason.UNSUPPORTED, "command '" + spec.name() + "' is not implemented by the router"));
        }
    }

    private static void reset(RedisClient client, Command command) {

        client.session().suspendUntilReplied();
        client.transaction().reset();

        client.switchProtocol(RespWriter.RESP2);
        client.setName("");
        client.selection().select(0);
        client.setUser(Authenticator.DEFAULT_USER);
        client.session().requests().setLoggedIn(false);
        client.subscriptions().unsubscribeAll(() -> command.reply("RESET"));
    }

    private static void ping(RedisClient client, Request request, RespWriter out) {
        if (request.argumentCount() > 2) {
            throw new RefusedException(ErrorPrefix.ERR.error("wrong number of arguments for 'ping' command"));
        } else if (client.subscriptions().isInSubscriberMode()) {
            out.array(2).bulkString("pong");
            out.bulkString(request.argumentCount() == 2 ? request.argument(1) : Unpooled.EMPTY_BUFFER);
        } else if (request.argumentCount() == 2) {
            out.bulkString(request.argument(1));
        } else {
            out.simpleString("PONG");
        }
    }

    private static void time(RespWriter out) {
        long micros = TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
        out.array(2).bulkString(Long.toString(micros / 1_000_000)).bulkString(Long.toString(micros % 1_000_000));
    }

    private static String clientListLine(RedisClient client) {
        ClientSession session = client.session();
        return "id=" + session.id() + " addr=" + session.sink().remoteAddress() + " laddr="
                + session.sink().localAddress() + " name=" + client.name() + " db=" + session.database() + " resp="
                + client.respVersion()
                + " in-flight="
                + session.inFlight() + "\n";
    }

    private static void setName(RedisClient client, Command command) {
        String name = command.request().argument(2).toString(StandardCharsets.UTF_8);
        if (!AuthCommands.isValidClientName(name)) {
            command.pending().completeWithError(AuthCommands.INVALID_NAME_ERROR);
        } else {
            client.setName(name);
            command.reply("OK");
        }
    }
}
