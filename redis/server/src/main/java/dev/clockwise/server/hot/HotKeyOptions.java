package dev.clockwise.server.hot;

import dev.clockwise.router.hot.NearCacheOptions;
import org.jspecify.annotations.Nullable;

/**
 * What a router does about hot keys.
 *
 * @param detect whether it samples keys to find them
 * @param names whether their names may leave the router
 * @param nearCache how it caches them; null for not at all. Without detection it gets no key
 */
public record HotKeyOptions(
        boolean detect, Names names, @Nullable NearCacheOptions nearCache) {

    /** Names are hidden, because a key may be personal data or a session's secret. */
    public static final HotKeyOptions DEFAULT = new HotKeyOptions(true, Names.HIDDEN, null);

    /** What operators see of a key. */
    public enum Names {
        /** Its name and its digest. */
        SHOWN,
        /** Only its digest. */
        HIDDEN
    }

    /** These with names shown. */
    public HotKeyOptions withNamesShown() {
        return new HotKeyOptions(detect, Names.SHOWN, nearCache);
    }

    /** These with the default near cache. */
    public HotKeyOptions withNearCache() {
        return new HotKeyOptions(detect, names, NearCacheOptions.DEFAULT);
    }
}
