package dev.clockwise.cli.password;

import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.server.front.PasswordHash;
import dev.clockwise.topology.internal.text.TextDecoder;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code clockwise password}: hashes a password for the server document (the router's configuration file). */
@Command(
        name = "password",
        description = {
            "Hash a password for the router's configuration file.",
            "Prompts for the password on a terminal, and otherwise reads it from standard input. The"
                    + " password cannot be passed as an argument, because other users of the machine could see it."
        },
        footer = {
            "  clockwise password",
            "  openssl rand -base64 24 | tee secret.txt | clockwise password",
            "",
            "Only the first line of input is used. See docs/reference/configuration.md for where to put the hash."
        })
public final class PasswordCommand implements Callable<Integer> {

    /** Bounds the input. {@link PasswordHash} rejects a password of this length. */
    private static final int MAX_LINE_CHARS = 8192;

    private final Terminal terminal;

    public PasswordCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Console console = terminal.stdinIsTty() ? Terminal.console() : null;
        if (terminal.stdinIsTty() && console == null) {
            throw new CliException(
                    "cannot hide typed input while standard output is redirected: remove the redirection, or"
                            + " pipe the password in; nothing was read");
        }
        char[] password = console == null ? readFromStdin() : prompt(console);
        try {
            terminal.out().print(PasswordHash.of(password).text() + "\n");
        } finally {
            Arrays.fill(password, '\0');
        }
        return ExitCodes.OK;
    }

    private static char[] prompt(Console console) {
        char[] password = console.readPassword("Password: ");
        char[] confirmation = console.readPassword("Confirm password: ");
        boolean matches = password != null && Arrays.equals(password, confirmation);
        if (confirmation != null) {
            Arrays.fill(confirmation, '\0');
        }
        if (password == null || !matches) {
            throw new CliException("the passwords do not match: try again");
        }
        return password;
    }

    private char[] readFromStdin() {
        CharBuffer line = CharBuffer.allocate(MAX_LINE_CHARS);
        try (Reader text = new InputStreamReader(TextDecoder.open(terminal.in()), StandardCharsets.UTF_8)) {
            for (int next = text.read(); next >= 0 && next != '\n' && line.hasRemaining(); next = text.read()) {
                line.put((char) next);
            }
            return Arrays.copyOf(line.array(), line.position());
        } catch (IOException e) {
            throw new CliException("the password could not be read: " + e.getMessage(), e);
        } finally {
            Arrays.fill(line.array(), '\0');
        }
    }
}
