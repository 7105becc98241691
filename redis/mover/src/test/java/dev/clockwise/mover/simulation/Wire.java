package dev.clockwise.mover.simulation;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import java.util.stream.Stream;

/** One connection from a program to a server. To close it does not take back what was sent. */
final class Wire {
    final Program program;
    final ModelServer server;
    final Session session;
    final Lane up;
    final Lane down;

    private final Cast cast;
    private final Socket socket = new Socket(words -> send(new Command(words)), this::close);
    private final int number;
    private boolean closed;

    Wire(Cast cast, Program program, ModelServer server) {
        this.cast = cast;
        this.program = program;
        this.server = server;
        this.number = program.wires.size() + 1;
        this.up = new Lane(cast.world);
        this.down = new Lane(cast.world);
        this.session = new Session(cast.world, cast.sabotage, this);
    }

    /** The program may send before the server has accepted the connection. */
    ChannelFuture connect(EventLoop loop, ChannelHandler handler) {
        socket.pipeline().addLast(handler);
        ChannelFuture unused = loop.register(socket);
        ChannelPromise connected = socket.newPromise();
        if (!server.isRunning()
                || !program.refused.getOrDefault(server, Gate.opened()).isOpen()) {
            closed = true;
            down.send(() -> loop.execute(() -> socket.refused(connected)));
            return connected;
        }
        down.send(() -> loop.execute(() -> socket.connected(connected)));
        up.holdUntil(Stream.of(server.awake, program.unheard.getOrDefault(server, Gate.opened()))
                .filter(gate -> !gate.isOpen())
                .findFirst()
                .orElse(program.accepting));
        up.send(session::accept);
        return connected;
    }

    private void send(Command command) {
        if (closed) {
            return;
        }
        cast.cues.sending(this, command);
        if (!closed && cast.sabotage.sends(this, command)) {
            up.send(() -> session.receive(command));
        }
    }

    void reply(String bytes) {
        down.send(() -> deliver(bytes));
    }

    void deliver(String bytes) {
        socket.receive(bytes);
    }

    /** The program sees a reset now. The server learns of it behind the last bytes. */
    void cut() {
        if (!closed && cast.sabotage.noticesCut(this)) {
            cast.world.report("!", this, "is cut");
            socket.end();
        }
    }

    /** Cuts the connection, and drops the rest of the commands that the program is writing. */
    void truncate() {
        cut();
        close();
    }

    void close() {
        if (!closed) {
            closed = true;
            up.send(session::end);
        }
    }

    void closedByServer() {
        down.send(socket::end);
    }

    @Override
    public String toString() {
        return program + "." + number + ">" + server;
    }
}
