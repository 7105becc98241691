package dev.clockwise.server.json;

import dev.clockwise.Share;

/** A share as a decimal, and exactly as {@code "n/d"}. */
public record ShareJson(double share, String shareExact) {

    public static ShareJson of(Share share) {
        return new ShareJson(share.toDouble(), share.toFraction());
    }
}
