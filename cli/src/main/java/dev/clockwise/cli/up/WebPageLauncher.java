package dev.clockwise.cli.up;

import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.server.admin.AdminServer;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prints the URL of the router's web page and optionally opens it in a browser. */
final class WebPageLauncher {

    private WebPageLauncher() {}

    /** Prints the URL if the admin endpoint is enabled. */
    static void announce(Terminal terminal, @Nullable AdminServer admin, boolean openBrowser) {
        if (admin != null) {
            terminal.println(
                    admin.isTutorialHomePage() ? "see why keys barely move: " : "see your fleet: ",
                    Styled.bold(admin.pageUrl()));
            terminal.out().flush();
            if (openBrowser) {
                launchBrowser(terminal, admin.pageUrl());
            }
        }
    }

    /** Starts the browser without waiting, because some browsers exit only when their window is closed. */
    private static void launchBrowser(Terminal terminal, String url) {
        List<String> command = command(url);
        Runnable warn = () -> terminal.warn("warning: " + command.get(0) + " could not open the page: open " + url
                + " yourself, or set BROWSER; the router keeps running");
        try {
            Process browser = new ProcessBuilder(command)
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
            browser.getOutputStream().close();
            var unused = browser.onExit().thenAccept(process -> {
                if (process.exitValue() != 0) {
                    warn.run();
                }
            });
        } catch (IOException e) {
            warn.run();
        }
    }

    private static List<String> command(String url) {
        String configuredBrowser = System.getenv().getOrDefault("BROWSER", "");
        String osName = System.getProperty("os.name", "");
        if (!configuredBrowser.isEmpty()) {
            return List.of(configuredBrowser, url);
        }
        return osName.startsWith("Windows")
                ? List.of("rundll32", "url.dll,FileProtocolHandler", url)
                : List.of(osName.startsWith("Mac") ? "open" : "xdg-open", url);
    }
}
