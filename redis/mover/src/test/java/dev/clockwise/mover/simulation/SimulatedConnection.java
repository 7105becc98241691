package dev.clockwise.mover.simulation;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import java.util.stream.Stream;

/** A TCP connection from a router or mover to a server. Commands already sent still arrive after it is closed. */
final class SimulatedConnection {
    final SimulatedProcess process;
    final ModelServer server;
    final ServerSession session;
    final OneWayLink toServer;
    final OneWayLink toProcess;

    private final Deployment deployment;
    private final SimulatedChannel channel = new SimulatedChannel(args -> send(new Command(args)), this::close);
    private final int id;
    private boolean closed;

    SimulatedConnection(Deployment deployment, SimulatedProcess process, ModelServer server) {
        this.deployment = deployment;
        this.process = process;
        this.server = server;
        this.id = process.connections.size() + 1;
        this.toServer = new OneWayLink(deployment.simulator);
        this.toProcess = new OneWayLink(deployment.simulator);
        this.session = new ServerSession(deployment.simulator, deployment.interceptor, this);
    }

    /** Connects the channel. As with a TCP backlog, the process can send before the server accepts the connection. */
    ChannelFuture connect(EventLoop loop, ChannelHandler handler) {
        channel.pipeline().addLast(handler);
        ChannelFuture unused = loop.register(channel);
        ChannelPromise connected = channel.newPromise();
        if (!server.isRunning()
                || !process.refusedUntil
                        .getOrDefault(server, Gate.alreadyOpen())
                        .isOpen()) {
            closed = true;
            toProcess.send(() -> loop.execute(() -> channel.failConnect(connected)));
            return connected;
        }
        toProcess.send(() -> loop.execute(() -> channel.completeConnect(connected)));
        toServer.delayUntil(Stream.of(server.resumed, process.partitionedUntil.getOrDefault(server, Gate.alreadyOpen()))
                .filter(gate -> !gate.isOpen())
                .findFirst()
                .orElse(process.acceptDelayEnd));
        toServer.send(session::accept);
        return connected;
    }

    private void send(Command command) {
        if (closed) {
            return;
        }
        deployment.triggers.fireCommand(this, command);
        if (!closed && deployment.interceptor.shouldSend(this, command)) {
            toServer.send(() -> session.receive(command));
        }
    }

    void reply(String bytes) {
        toProcess.send(() -> deliver(bytes));
    }

    void deliver(String bytes) {
        channel.receive(bytes);
    }

    /** Resets the connection. The process notices immediately, and the server only after the data in flight. */
    void reset() {
        if (!closed && deployment.interceptor.shouldReset(this)) {
            deployment.simulator.trace("!", this, "is reset");
            channel.closeFromPeer();
        }
    }

    /** Resets the connection, and drops the remaining commands of the batch being written. */
    void resetAndDropUnsent() {
        reset();
        close();
    }

    void close() {
        if (!closed) {
            closed = true;
            toServer.send(session::close);
        }
    }

    /** Closes the process's end, even if it is already disconnected. */
    void closeChannel() {
        channel.closeFromPeer();
    }

    void closedByServer() {
        toProcess.send(channel::closeFromPeer);
    }

    @Override
    public String toString() {
        return process + "." + id + ">" + server;
    }
}
