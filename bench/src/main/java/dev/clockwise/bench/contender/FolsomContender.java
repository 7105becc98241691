package dev.clockwise.bench.contender;

import com.spotify.folsom.AbstractRawMemcacheClient;
import com.spotify.folsom.client.Request;
import com.spotify.folsom.guava.HostAndPort;
import com.spotify.folsom.ketama.AddressAndClient;
import com.spotify.folsom.ketama.Continuum;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Folsom's ring with stub clients. String keys are encoded as UTF-8, as Folsom does. */
final class FolsomContender extends ListContender<AddressAndClient> {

    private static final int PORT = 11_211;

    private final Continuum continuum;

    /** A stub client that reports being connected, which the ring checks on every lookup. */
    private static final class StubClient extends AbstractRawMemcacheClient {
        @Override
        public <T> CompletionStage<T> send(Request<T> request) {
            throw new UnsupportedOperationException("not connected");
        }

        @Override
        public void shutdown() {}

        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public @Nullable Throwable getConnectionFailure() {
            return null;
        }

        @Override
        public int numTotalConnections() {
            return 1;
        }

        @Override
        public int numActiveConnections() {
            return 1;
        }
    }

    FolsomContender(int nodes) {
        this(Members.of(nodes, FolsomContender::client));
    }

    private FolsomContender(Members<AddressAndClient> members) {
        this(members, members.nodes());
    }

    private FolsomContender(Members<AddressAndClient> members, List<AddressAndClient> clients) {
        super(members);
        this.continuum = new Continuum(clients, Points.PER_NODE);
    }

    private static AddressAndClient client(int number) {
        return new AddressAndClient(HostAndPort.fromParts(Ids.host(number), PORT), new StubClient());
    }

    @Override
    public Object owner(String key) {
        return continuum.findClient(key.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public Object owner(byte[] key) {
        return continuum.findClient(key);
    }

    @Override
    Contender update(List<AddressAndClient> nodes) {
        return new FolsomContender(members, nodes);
    }

    @Override
    public Contender rebuild() {
        return new FolsomContender(members);
    }

    @Override
    public Object structure() {
        return continuum;
    }
}
