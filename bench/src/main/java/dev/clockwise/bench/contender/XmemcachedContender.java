package dev.clockwise.bench.contender;

import com.google.code.yanf4j.core.Session;
import com.google.code.yanf4j.core.impl.HandlerAdapter;
import com.google.code.yanf4j.nio.NioSessionConfig;
import java.net.InetSocketAddress;
import java.util.List;
import net.rubyeye.xmemcached.HashAlgorithm;
import net.rubyeye.xmemcached.codec.MemcachedCodecFactory;
import net.rubyeye.xmemcached.impl.KetamaMemcachedSessionLocator;
import net.rubyeye.xmemcached.impl.MemcachedTCPSession;
import net.rubyeye.xmemcached.utils.InetSocketAddressWrapper;

/** The xmemcached ketama locator with unconnected sessions. It rebuilds its ring on every change. */
final class XmemcachedContender extends ListContender<Session> {

    private static final NioSessionConfig CONFIGURATION = new NioSessionConfig(
            null, new HandlerAdapter(), null, new MemcachedCodecFactory(), null, null, null, false, 0, 0);

    private final KetamaMemcachedSessionLocator locator = new KetamaMemcachedSessionLocator(HashAlgorithm.KETAMA_HASH);

    private static final class UnconnectedSession extends MemcachedTCPSession {
        private final InetSocketAddress address;

        private UnconnectedSession(InetSocketAddress address) {
            super(CONFIGURATION, 0, null, 0, null);
            this.address = address;
            setInetSocketAddressWrapper(new InetSocketAddressWrapper(address, 0, 1, null, false));
        }

        @Override
        public InetSocketAddress getRemoteSocketAddress() {
            return address;
        }
    }

    XmemcachedContender(int nodes) {
        this(Members.of(nodes, i -> new UnconnectedSession(Ids.socketAddress(i))));
    }

    private XmemcachedContender(Members<Session> members) {
        super(members);
        locator.updateSessions(members.nodes());
    }

    @Override
    public Object owner(String key) {
        return locator.getSessionByKey(key);
    }

    @Override
    public Object ownerOfHash(long hash) {
        return locator.getSessionByHash(hash >>> 32);
    }

    @Override
    public Contender rebuild() {
        return new XmemcachedContender(members);
    }

    @Override
    Contender update(List<Session> sessions) {
        locator.updateSessions(sessions);
        return this;
    }

    @Override
    public Object structure() {
        return locator;
    }
}
