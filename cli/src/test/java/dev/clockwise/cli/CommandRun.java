package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.cli.terminal.Output;
import dev.clockwise.cli.terminal.StandardInput;
import dev.clockwise.cli.terminal.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The exit code and output of one in-process run of {@code clockwise}.
 *
 * @param code the exit code
 * @param out standard output
 * @param err standard error
 */
@SuppressWarnings("ArrayRecordComponent")
record CommandRun(int code, byte[] out, String err) {

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    static {
        System.setProperty("CLOCKWISE_ASK", "loopback"); // the addresses in examples are not ours
    }

    /** Runs in an interactive terminal, with the stream as the user's input. */
    static CommandRun typing(InputStream in, String... arguments) {
        return run(in, true, arguments);
    }

    /** Runs with nothing on standard input. */
    static CommandRun of(String... arguments) {
        return withInput(new byte[0], arguments);
    }

    /** Runs a space-separated command line, and asserts its exit code. */
    static CommandRun expecting(int code, String line) {
        CommandRun run = of(line.split(" ", -1));
        assertThat(run.code()).as(run.text() + run.err()).isEqualTo(code);
        return run;
    }

    /** Runs with these bytes on standard input. */
    static CommandRun withInput(byte[] input, String... arguments) {
        return run(new ByteArrayInputStream(input), false, arguments);
    }

    /** Runs in an interactive terminal with empty input. */
    static CommandRun atTerminal(String... arguments) {
        return run(new ByteArrayInputStream(new byte[0]), true, arguments);
    }

    /** Runs with a pipe as standard input and a terminal as standard output. */
    static CommandRun onScreen(InputStream in, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintStream error = new PrintStream(err, true, StandardCharsets.UTF_8);
        int code = Clockwise.run(
                new Terminal(
                        new StandardInput(in),
                        new Output(out),
                        error,
                        false,
                        true,
                        true,
                        100,
                        () -> 0,
                        (time, task) -> () -> {}),
                arguments);
        return new CommandRun(code, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
    }

    /** Runs with the given terminal width. */
    static CommandRun onColumns(int columns, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = Clockwise.run(terminal(InputStream.nullInputStream(), out, err, false, columns), arguments);
        return new CommandRun(code, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
    }

    /** Runs with a standard output that fails with this message at the first byte. */
    static CommandRun withBrokenOutput(String message, String... arguments) {
        OutputStream broken = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException(message);
            }
        };
        return run(InputStream.nullInputStream(), broken, false, arguments);
    }

    private static CommandRun run(InputStream in, boolean interactive, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CommandRun run = run(in, out, interactive, arguments);
        return new CommandRun(run.code, out.toByteArray(), run.err);
    }

    private static CommandRun run(InputStream in, OutputStream out, boolean interactive, String... arguments) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = Clockwise.run(terminal(in, out, err, interactive), arguments);
        return new CommandRun(code, new byte[0], err.toString(StandardCharsets.UTF_8));
    }

    private static Terminal terminal(InputStream in, OutputStream out, OutputStream err, boolean interactive) {
        return terminal(in, out, err, interactive, 100);
    }

    private static Terminal terminal(
            InputStream in, OutputStream out, OutputStream err, boolean interactive, int columns) {
        PrintStream error = new PrintStream(err, true, StandardCharsets.UTF_8);
        return new Terminal(
                new StandardInput(in),
                new Output(out),
                error,
                interactive,
                interactive,
                interactive,
                columns,
                () -> 0,
                (nanoseconds, task) -> () -> {});
    }

    String text() {
        return new String(out, StandardCharsets.UTF_8);
    }

    List<String> lines() {
        return text().lines().toList();
    }

    JsonNode json() {
        return MAPPER.readTree(out);
    }

    List<JsonNode> jsonLines() {
        return lines().stream().map(MAPPER::readTree).toList();
    }
}
