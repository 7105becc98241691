package dev.clockwise.cli.topology;

import dev.clockwise.cli.terminal.Terminal;

/** The printable result of a {@code topology} subcommand. */
interface Report {

    /** Prints the result as text. */
    void print(Terminal terminal);

    /** Returns the result for {@code --json}. */
    Record toJson();
}
