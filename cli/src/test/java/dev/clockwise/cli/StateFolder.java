package dev.clockwise.cli;

import static java.util.Objects.requireNonNull;

import dev.clockwise.local.Watchdog;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Points {@code user.home} at a temporary directory for one test class, to isolate the state that commands save. */
final class StateFolder implements BeforeAllCallback, AfterAllCallback {
    private final String home = System.getProperty("user.home");
    private @Nullable Watchdog folder;

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        folder = Watchdog.forDirectory("clockwise-home-");
        System.setProperty("user.home", folder.directory().toString());
    }

    @Override
    public void afterAll(ExtensionContext context) {
        System.setProperty("user.home", home);
        requireNonNull(folder).close();
    }
}
