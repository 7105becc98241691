package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.server.front.PasswordHash;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class PasswordCommandTest {

    private static CommandRun runWithInput(String input) {
        return CommandRun.withInput(input.getBytes(StandardCharsets.UTF_8), "password");
    }

    @Test
    @Tag("long")
    void printsTheHashOfTheFirstLine() {
        CommandRun run = runWithInput("correct horse\r\nnot this\n");
        assertThat(run.code()).isZero();
        assertThat(run.err()).isEmpty();
        assertThat(run.lines()).hasSize(1);
        assertThat(run.lines().get(0)).startsWith("pbkdf2-sha256:600000:").doesNotContain("horse");
        assertThat(PasswordHash.parse(run.lines().get(0)).text())
                .isEqualTo(run.lines().get(0));
    }

    @Test
    void aByteOrderMarkIsNoPartOfThePassword() {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            assertThat(CommandRun.withInput("\ufeff\r\n".getBytes(charset), "password")
                            .err())
                    .contains("(was 0)");
        }
    }

    @Test
    void anEmptyPasswordIsRefused() {
        CommandRun run = runWithInput("\n");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err())
                .isEqualTo("clockwise password: a password must have 1 to 1024 characters (was 0): use at least 16"
                        + " random characters\n");
    }

    @Test
    void invalidUtf8IsRejected() {
        CommandRun run = CommandRun.withInput(new byte[] {(byte) 0xff, '\n'}, "password");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains("line 1 is not UTF-8 text");
    }

    /** Runs without the launcher script, which normally tells the JVM which streams are terminals. */
    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("long")
    void promptHidesTypedPassword() throws Exception {
        assumeThat(Path.of("/usr/bin/script")).isExecutable();
        Process process = startInPseudoTerminal("");
        try (BufferedReader screen = process.inputReader(StandardCharsets.UTF_8);
                Writer keyboard = process.outputWriter(StandardCharsets.UTF_8)) {
            String screenText = readUntil(screen, "Password: ");
            keyboard.write("correct horse\n");
            keyboard.flush();
            screenText += readUntil(screen, "Confirm password: ");
            keyboard.write("correct horse\n");
            keyboard.flush();
            screenText += readUntil(screen, null);
            assertThat(screenText).contains("pbkdf2-sha256:600000:").doesNotContain("horse");
            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void failsIfTypedInputCannotBeHidden() throws Exception {
        assumeThat(Path.of("/usr/bin/script")).isExecutable();
        Process process = startInPseudoTerminal(" >" + folder.resolve("hash"));
        try (BufferedReader screen = process.inputReader(StandardCharsets.UTF_8)) {
            assertThat(readUntil(screen, null))
                    .contains("clockwise password: cannot hide typed input while standard output is redirected");
            assertThat(process.waitFor()).isEqualTo(ExitCodes.ERROR);
        } finally {
            process.destroyForcibly();
        }
    }

    @TempDir
    private Path folder = Path.of("");

    private static Process startInPseudoTerminal(String redirection) throws IOException {
        String java =
                "env -u CLOCKWISE_TTY " + ClockwiseJvm.shellCommand(ClockwiseJvm.command()) + " password" + redirection;
        return new ProcessBuilder("/usr/bin/script", "-qec", java, "/dev/null")
                .redirectErrorStream(true)
                .start();
    }

    /** Reads the terminal output up to the given text, or to its end if the text is null. */
    private static String readUntil(BufferedReader screen, @Nullable String text) throws IOException {
        StringBuilder screenText = new StringBuilder();
        for (int c = screen.read(); c >= 0; c = screen.read()) {
            screenText.append((char) c);
            if (text != null && screenText.toString().endsWith(text)) {
                return screenText.toString();
            }
        }
        assertThat(text).as(screenText.toString()).isNull();
        return screenText.toString();
    }

    @Test
    void passwordArgumentIsRejected() {
        CommandRun run = CommandRun.of("password", "hunter2");
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.out()).isEmpty();
    }
}
