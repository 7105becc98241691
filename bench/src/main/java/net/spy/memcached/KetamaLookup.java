package net.spy.memcached;

/** Exposes spymemcached's package-private lookup by hash for the benchmarks. */
public final class KetamaLookup {

    private KetamaLookup() {}

    /** Returns the node for a 32-bit hash. */
    public static MemcachedNode node(KetamaNodeLocator locator, long hash) {
        return locator.getNodeForKey(hash);
    }
}
