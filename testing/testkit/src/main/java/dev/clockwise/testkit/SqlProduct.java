package dev.clockwise.testkit;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** The commands and statements of {@link SqlServer} that differ between database products. */
interface SqlProduct {
    /** The name of the superuser. */
    String USER = "clockwise";

    /** Writes the superuser's password into the folder, and returns the command that creates a data directory there. */
    List<String> prepareInstallation(Path folder, String password) throws IOException;

    /** Returns the command that runs the server in the foreground. */
    List<String> serverCommand(Path folder, int port);

    String urlScheme();

    /** Returns the name of a database that always exists. */
    String adminDatabase();

    void createDatabase(Statement statement, String name) throws SQLException;

    /** Ends the database's sessions, and drops it. */
    void dropDatabase(Statement statement, String name) throws SQLException;
}
