package dev.clockwise.imports;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Text copied from a terminal, with shell prompts and tool messages replaced by empty lines so that line numbers are
 * preserved.
 *
 * @param skipped the numbers of the replaced lines
 */
record Transcript(ConfigText source, List<Integer> skipped) {

    private static final int MAX_PROMPT_LENGTH = 200;

    private static final String PROMPT = String.join(
            "|",
            "[$%❯➜]", // a bare shell
            "(?:[\\w.-]+|I have no name!)@[\\w.-]+[^;{}]*?[$#%>]", // user@host:~$
            "\\[[\\w.-]+@[^]]+] ?[$#%]", // [user@host dir]#
            "(?:[\\w.-]+:)?[~/][\\w/.-]* ?[$#]", // /data #
            "(?:ba|z)?sh-[\\d.]+[$#]",
            "(?:\\S+:\\d+(?:\\[\\d+])?|redis|valkey|not connected)>"); // redis-cli

    private static final String MESSAGE = String.join(
            "|",
            "PS [^>]+>|[A-Z]:\\\\[^>]*>", // Windows prompts, which have no trailing space
            "```",
            "(?i:warning|note|notice): +[^\\s{\\[&*#|>!]",
            "(?:WARN|INFO|DEBUG) +[\\[\\d]", // nodetool
            "[IW]\\d{4} \\d\\d:\\d\\d:\\d\\d", // kubectl
            "nginx: (?:the configuration file|configuration file|\\[warn])",
            "Default(?:ed|ing) container |Unable to use a TTY|Picked up _?J\\w+_OPTIONS",
            "\\[sudo] password|Connection to \\S+ closed");

    private static final Pattern PROMPT_OR_MESSAGE =
            Pattern.compile("(?:\\([\\w.-]+\\) )?(?:" + PROMPT + ")(?: |$)|" + MESSAGE);

    static Transcript of(ConfigText source) {
        List<String> lines = new ArrayList<>(source.lines());
        List<Integer> skipped = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (PROMPT_OR_MESSAGE
                    .matcher(line)
                    .region(0, Math.min(MAX_PROMPT_LENGTH, line.length()))
                    .lookingAt()) {
                lines.set(i, "");
                skipped.add(i + 1);
            }
        }
        return new Transcript(skipped.isEmpty() ? source : source.extractAtLine(1, lines), skipped);
    }
}
