package dev.clockwise.wire.internal.reply;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The release of a Clockwise process, as announced in the names of its connections: {@code NAME/fLEVEL/ID}. The level
 * rises by one with each major or minor release.
 */
public final class Release {
    /** The major and minor version that has {@link #LEVEL}. */
    public static final String CURRENT = "3.0";

    /** The level of this release. */
    public static final int LEVEL = 6;

    private static final Pattern PROCESS_NAME = Pattern.compile(".*/f(\\d{1,9})/[0-9a-f]{8}");

    private Release() {}

    /** Returns a process name that announces this release. */
    public static String announce(String name, String processId) {
        return name + "/f" + LEVEL + "/" + processId;
    }

    /** Returns the level that a process announces, or 0 if it announces none. */
    public static int levelOf(String processName) {
        Matcher announced = PROCESS_NAME.matcher(processName);
        return announced.matches() ? Integer.parseInt(announced.group(1)) : 0;
    }
}
