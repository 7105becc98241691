package dev.clockwise.router.channels;

import dev.clockwise.router.client.ClientSession;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.node.Memory;
import dev.clockwise.router.node.Outgoing;
import dev.clockwise.router.node.RedisProtocol;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Gives a message to its listeners. They share one copy, which counts once until the last has taken it. Used in one event loop. */
final class FanOut {
    private final Memory.Account account;

    /** The clients that have not taken all shared copies. */
    private final Set<ClientSession> behind = new LinkedHashSet<>();

    private long heldBytes;

    FanOut(FleetLoop loop) {
        this.account = loop.memory().open(loop.loop(), this::closeSlowest);
    }

    /** Copies the message once for each version of RESP. So a slow listener keeps nothing else that came with it. */
    void deliver(Subscriptions[] listeners, ByteBuf message) {
        boolean shared = listeners.length > 1 && message.readableBytes() > Outgoing.SMALL;
        Copy[] copies = new Copy[2];
        try {
            for (Subscriptions listener : listeners) {
                boolean three = listener.protocol() == RedisProtocol.RESP3;
                int index = three ? 1 : 0;
                if (copies[index] == null) {
                    copies[index] = new Copy(message.copy().setByte(0, three ? '>' : '*'));
                }
                if (shared && listener.session().sink().sharesBytes()) {
                    copies[index].lendTo(listener);
                } else {
                    listener.deliver(copies[index].bytes.retainedDuplicate());
                }
            }
        } finally {
            for (Copy copy : copies) {
                if (copy != null) {
                    copy.bytes.release();
                }
            }
        }
    }

    /** Frees half of what is held. */
    private void closeSlowest() {
        long aim = heldBytes / 2;
        List<ClientSession> clients = new ArrayList<>(behind);
        clients.sort(Comparator.comparingLong(
                        (ClientSession client) -> client.memory().sharedBytes())
                .reversed());
        for (int i = 0; i < clients.size() && heldBytes > aim; i++) {
            clients.get(i).evict();
        }
    }

    private void hold(long more) {
        heldBytes += more;
        account.hold(heldBytes);
    }

    private final class Copy {
        private final ByteBuf bytes;
        private int readers;

        Copy(ByteBuf bytes) {
            this.bytes = bytes;
        }

        void lendTo(Subscriptions listener) {
            int size = bytes.readableBytes();
            ClientSession client = listener.session();
            if (readers++ == 0) {
                hold(size);
            }
            behind.add(client);
            client.memory().share(size);
            listener.deliver(bytes.retainedDuplicate());
            client.sink().whenTaken(() -> {
                client.memory().share(-size);
                if (client.memory().sharedBytes() == 0) {
                    behind.remove(client);
                }
                if (--readers == 0) {
                    hold(-size);
                }
            });
        }
    }
}
