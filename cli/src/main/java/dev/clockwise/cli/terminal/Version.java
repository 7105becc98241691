package dev.clockwise.cli.terminal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import picocli.CommandLine.IVersionProvider;

/** The version of this program, which the build writes to a resource. */
public final class Version implements IVersionProvider {

    /** The version number printed by {@code --version}. */
    public static final String NUMBER = read();

    @Override
    public String[] getVersion() {
        return new String[] {"clockwise " + NUMBER};
    }

    private static String read() {
        try (InputStream resource = Objects.requireNonNull(
                Version.class.getResourceAsStream("version.txt"), "version.txt is missing: build with Maven")) {
            return new String(resource.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
