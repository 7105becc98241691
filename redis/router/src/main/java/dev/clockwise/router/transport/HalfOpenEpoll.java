package dev.clockwise.router.transport;

import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;

/**
 * Works around a Netty epoll bug with half-closed sockets. Since 4.2.13, Netty removes a socket from epoll when it has no
 * interest ops, and cannot add it again, so a half-closed client loses its replies as soon as a write blocks. This
 * handler keeps such a socket registered in edge-triggered mode, in which a hang-up wakes the thread only once.
 */
record HalfOpenEpoll(IoHandler epoll) implements IoHandler {

    private static final int MAX_EXTRA_POLLS = 3;

    static IoHandlerFactory factory() {
        IoHandlerFactory netty = EpollIoHandler.newFactory();
        return executor -> new HalfOpenEpoll(netty.newHandler(executor));
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        return new PersistentRegistration(epoll.register(handle));
    }

    @Override
    public void initialize() {
        epoll.initialize();
    }

    @Override
    public int run(IoHandlerContext context) {
        // Poll again while a flush is pending, so that more data is batched into each write.
        int handled = epoll.run(context);
        for (int polls = 0, last = handled; polls < MAX_EXTRA_POLLS && last > 0 && !context.canBlock(); polls++) {
            last = epoll.run(context);
            handled += last;
        }
        return handled;
    }

    @Override
    public void prepareToDestroy() {
        epoll.prepareToDestroy();
    }

    @Override
    public void destroy() {
        epoll.destroy();
    }

    @Override
    public void wakeup() {
        epoll.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
        return epoll.isCompatible(type);
    }

    private record PersistentRegistration(IoRegistration socket) implements IoRegistration {
        @Override
        public long submit(IoOps events) {
            // EpollIoOps.NONE does not exist before Netty 4.2.13.
            return socket.submit(((EpollIoOps) events).value() == 0 ? EpollIoOps.EPOLLET : events);
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's signature
        public <T> T attachment() {
            return socket.attachment();
        }

        @Override
        public boolean isValid() {
            return socket.isValid();
        }

        @Override
        public boolean cancel() {
            return socket.cancel();
        }
    }
}
