package dev.clockwise.bench.contender;

import java.util.List;
import java.util.Map;
import net.spy.memcached.DefaultHashAlgorithm;
import net.spy.memcached.KetamaLookup;
import net.spy.memcached.KetamaNodeLocator;
import net.spy.memcached.MemcachedNode;

/** The spymemcached ketama locator with stub nodes. It rebuilds its ring on every change. */
final class SpymemcachedContender extends ListContender<MemcachedNode> {

    private final KetamaNodeLocator locator;

    SpymemcachedContender(int nodes) {
        this(Members.of(
                nodes,
                i -> Stubs.of(
                        MemcachedNode.class, Map.of("getSocketAddress", Ids.socketAddress(i), "toString", Ids.id(i)))));
    }

    private SpymemcachedContender(Members<MemcachedNode> members) {
        super(members);
        this.locator = new KetamaNodeLocator(members.nodes(), DefaultHashAlgorithm.KETAMA_HASH);
    }

    @Override
    public Object owner(String key) {
        return locator.getPrimary(key);
    }

    @Override
    public Object ownerOfHash(long hash) {
        return KetamaLookup.node(locator, hash >>> 32);
    }

    @Override
    public Contender rebuild() {
        return new SpymemcachedContender(members);
    }

    @Override
    Contender update(List<MemcachedNode> nodes) {
        locator.updateLocator(nodes);
        return this;
    }

    @Override
    public Object structure() {
        return locator;
    }
}
