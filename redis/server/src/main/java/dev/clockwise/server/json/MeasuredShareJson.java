package dev.clockwise.server.json;

import dev.clockwise.Method;
import dev.clockwise.Share;

/** A share, and whether it is exact, expected or counted. */
public record MeasuredShareJson(@Inline ShareJson share, String method) {

    public static MeasuredShareJson of(Share share, Method method) {
        return new MeasuredShareJson(ShareJson.of(share), method.toString());
    }
}
