package dev.clockwise.cli.terminal;

import dev.clockwise.topology.text.Wording;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a command talks to: standard input, output and error, and what is known of the screen. Not thread-safe.
 *
 * @param in standard input
 * @param out standard output
 * @param error standard error, for warnings and progress
 * @param typed whether a person types standard input
 * @param screen whether a person reads standard output
 * @param errorScreen whether a person reads standard error
 * @param columns the width of the screen
 * @param clock nanoseconds that pass, from any start, as {@code System.nanoTime}
 * @param delay what runs a task after a time
 */
public record Terminal(
        StandardInput in,
        Output out,
        PrintStream error,
        boolean typed,
        boolean screen,
        boolean errorScreen,
        int columns,
        LongSupplier clock,
        Delay delay) {

    private static final int DEFAULT_COLUMNS = 100;

    /** The terminal of this process. The launcher reports its width, and which of the streams 0 to 2 are terminals. */
    public static Terminal standard() {
        Map<String, String> environment = System.getenv();
        String terminals = Objects.requireNonNullElseGet(environment.get("CLOCKWISE_TTY"), Terminal::guessTerminals);
        boolean dumb = "dumb".equals(environment.get("TERM"));
        return new Terminal(
                new StandardInput(System.in),
                Output.standard(),
                new PrintStream(System.err, true, StandardCharsets.UTF_8),
                terminals.contains("0"),
                terminals.contains("1") && !dumb,
                terminals.contains("2") && !dumb,
                columns(environment.get("COLUMNS")),
                System::nanoTime,
                Delay::bySystem);
    }

    /** Without the launcher. Typed input must be noticed even then, or a password would show on the screen. */
    private static String guessTerminals() {
        if (console() != null) {
            return "01";
        }
        try {
            return Path.of("/dev/stdin").toRealPath().toString().matches("/dev/(pts|tty|console|hvc).*") ? "0" : "";
        } catch (IOException e) {
            return "";
        }
    }

    /** The console if both standard input and standard output are a terminal; else null. */
    public static @Nullable Console console() {
        System.setProperty("jdk.console", "java.base"); // the default of Java 22 to 24 takes any stream for a console
        return System.console();
    }

    private static int columns(@Nullable String text) {
        boolean number = text != null && text.matches("[1-9][0-9]{1,3}");
        return number ? Math.max(40, Integer.parseInt(text)) : DEFAULT_COLUMNS;
    }

    /**
     * Prints a line for people on standard output. Each part is text or {@link Styled}. Control characters are escaped
     * here, so no id or key can steer the terminal.
     */
    public void line(Object... parts) {
        for (Object part : parts) {
            out.print(shown(part, screen));
        }
        out.write('\n');
    }

    /** Prints an escaped line on standard error. */
    public void report(String text) {
        error.println(shown(text, errorScreen));
    }

    /** Prints an escaped line on standard error, in the colour of warnings. */
    public void warn(String text) {
        error.println(shown(Styled.warning(text), errorScreen));
    }

    /** Prints, and goes on if the reader has left. This is for verbs whose exit code must still be right. */
    public void printEvenUnread(Runnable printing) {
        try {
            printing.run();
            out.flush();
        } catch (Output.ReaderGone ignored) {
            // The exit code reports the result.
        }
    }

    /** Asks a person, and returns whether the answer was yes. */
    public boolean confirms(String question) {
        report(question + " Type yes or no.");
        try {
            String answer = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
            return answer != null && answer.strip().matches("(?i)y|yes");
        } catch (IOException e) {
            throw new Fault("could not read the answer (" + e.getMessage() + "): use --yes; nothing was changed", e);
        }
    }

    private static String shown(Object part, boolean onScreen) {
        String text = Wording.plain(part.toString());
        boolean coloured = onScreen
                && !text.isEmpty()
                && System.getenv().getOrDefault("NO_COLOR", "").isEmpty();
        return coloured && part instanceof Styled styled ? styled.code() + text + "\u001b[0m" : text;
    }
}
