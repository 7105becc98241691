package dev.clockwise.placement;

import dev.clockwise.PlacementRule;
import dev.clockwise.hash.PositionHash;
import org.jspecify.annotations.Nullable;

/** One of Clockwise's own rules, as opposed to a dialect, which must place keys exactly as another system does. */
public interface NativeRule extends PlacementRule {

    /** Returns the salt of any rule, or null if it has none. */
    static @Nullable String saltOf(PlacementRule rule) {
        return rule instanceof NativeRule nativeRule ? nativeRule.keyHash().salt() : null;
    }

    /** Returns the hash that maps keys to positions. */
    PositionHash keyHash();

    /**
     * Returns a copy whose choice of node is independent of that of any rule with another salt or none. If one key is
     * placed twice, such as on a database and then on a table, give each placement its own salt. Adding, changing or
     * removing a salt moves most keys.
     *
     * @throws IllegalArgumentException as for {@link PositionHash#withSalt}
     */
    NativeRule withSalt(@Nullable String salt);
}
