package dev.clockwise.cli.topology;

import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.json.Json;

/** What a verb has found. It decides nothing. */
interface Report {

    /** Prints it for people. */
    void print(Terminal terminal);

    /** Writes its fields into the object that is open. */
    void write(Json json);
}
