package dev.clockwise.cli.up;

import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.server.admin.Admin;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reports where the page is, and opens it in the user's browser. */
final class PageAddress {

    private PageAddress() {}

    /** Prints the address, if an admin serves the page. */
    static void report(Terminal terminal, @Nullable Admin admin, boolean open) {
        if (admin != null) {
            terminal.line(
                    admin.opensLesson() ? "see why keys barely move: " : "see your fleet: ",
                    Styled.bold(admin.pageUrl()));
            terminal.out().flush();
            if (open) {
                open(terminal, admin.pageUrl());
            }
        }
    }

    /** Does not wait: some browsers end only when their window closes. */
    private static void open(Terminal terminal, String url) {
        List<String> command = command(url);
        Runnable warn = () -> terminal.warn("warning: " + command.get(0) + " could not open the page: open " + url
                + " yourself, or set BROWSER; the router keeps running");
        try {
            Process browser = new ProcessBuilder(command)
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
            browser.getOutputStream().close();
            var unused = browser.onExit().thenAccept(ended -> {
                if (ended.exitValue() != 0) {
                    warn.run();
                }
            });
        } catch (IOException e) {
            warn.run();
        }
    }

    private static List<String> command(String url) {
        String chosen = System.getenv().getOrDefault("BROWSER", "");
        String system = System.getProperty("os.name", "");
        if (!chosen.isEmpty()) {
            return List.of(chosen, url);
        }
        return system.startsWith("Windows")
                ? List.of("rundll32", "url.dll,FileProtocolHandler", url)
                : List.of(system.startsWith("Mac") ? "open" : "xdg-open", url);
    }
}
