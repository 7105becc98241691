package dev.clockwise.cli;

import dev.clockwise.local.Watchdog;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Gives a test class a temporary folder of its own, so that its commands find no {@code up} of another test or user. */
final class OwnTemporaryFolder implements BeforeAllCallback, AfterAllCallback {

    static final String PROPERTY = "java.io.tmpdir";

    private final String shared = System.getProperty(PROPERTY);
    private @Nullable Watchdog folder;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        // The JDK reads the property for its own temporary files only once.
        Files.delete(Files.createTempFile("clockwise-", ""));
        folder = Watchdog.forDirectory("clockwise-tmp-");
        System.setProperty(PROPERTY, folder.directory().toString());
    }

    @Override
    public void afterAll(ExtensionContext context) {
        System.setProperty(PROPERTY, shared);
        Objects.requireNonNull(folder).close();
    }
}
