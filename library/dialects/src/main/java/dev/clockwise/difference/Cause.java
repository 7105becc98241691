package dev.clockwise.difference;

import dev.clockwise.Share;

/**
 * A change that explains some or all of the difference between two placements.
 *
 * @param change the change
 * @param rest the share of keys that still differ after this and all earlier changes; in {@link Diagnosis#parts()}, the
 *     share that differs because of this setting alone
 * @param exact whether {@code rest} is exact rather than measured on sample keys
 */
public record Cause(Change change, Share rest, boolean exact) {

    /** Returns whether no difference remains after this and all earlier changes. */
    public boolean isWhole() {
        return rest.isZero();
    }
}
