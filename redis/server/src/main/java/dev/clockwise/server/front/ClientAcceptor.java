package dev.clockwise.server.front;

import dev.clockwise.router.client.ClientChannel;
import dev.clockwise.router.command.Admission;
import dev.clockwise.router.command.RedisCommands;
import dev.clockwise.router.command.session.Users;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.redis.RedisRouter;
import dev.clockwise.wire.Limits;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;

/** Connects each client that passed the {@link ClientFilter} to a router. Its state is thread-safe. */
public final class ClientAcceptor extends ChannelInitializer<Channel> {

    /** What the clients of one event loop share. */
    private record LoopServices(FleetLoop router, RedisCommands commands, TimeoutSweep sweep) {}

    private final FrontOptions options;
    private final Limits limits;
    private final Refusals refusals = new Refusals();
    private final Map<EventLoop, LoopServices> servicesByLoop = new HashMap<>();

    /**
     * Accepts clients for a router.
     *
     * @param passwords checks passwords, which takes long
     */
    public ClientAcceptor(RedisRouter router, FrontOptions options, Executor passwords) {
        this.options = options;
        this.limits = options.limits().ofRequests();
        Users users = options.users().isEmpty() ? Users.NONE : new PasswordUsers(options.users(), passwords, refusals);
        Admission admission =
                new Admission(users, options.limits().rate(), options.compatibility(), options.slowlogUsers());
        List<FleetLoop> loops = router.fleet().loops();

        for (FleetLoop loop : loops) {
            servicesByLoop.put(
                    loop.loop(),
                    new LoopServices(
                            loop,
                            router.commands(loop, admission),
                            new TimeoutSweep(loop.loop(), options.limits().shortest())));
        }
    }

    /** How many clients were refused or closed. */
    public Refusals refusals() {
        return refusals;
    }

    @Override
    protected void initChannel(Channel client) {
        if (options.tls() != null) {
            client.pipeline()
                    .addLast(options.tls()
                            .handler(client.alloc(), options.limits().handshake()));
        }
        LoopServices services = Objects.requireNonNull(servicesByLoop.get(client.eventLoop()));
        ClientChannel channel =
                new ClientChannel(client, services.router, sink -> services.commands.open(limits, sink));
        client.pipeline()
                .addLast(
                        new ClientGuard(client, channel.session(), options.limits(), services.sweep, refusals),
                        channel);
    }
}
