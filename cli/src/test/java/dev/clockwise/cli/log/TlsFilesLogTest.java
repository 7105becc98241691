package dev.clockwise.cli.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.server.front.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that repeated polling of the TLS files logs each event only once. */
@Tag("long")
class TlsFilesLogTest {

    private static final Path FILES = Path.of("..", "redis", "server", "src", "test", "resources", "tls");

    @TempDir
    private Path folder;

    @Test
    void reloadErrorIsLoggedOnce() throws IOException {
        Path certificate = copyTlsFile("server.crt", "tls.crt");
        Path key = copyTlsFile("server.key", "tls.key");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        TlsFiles tls = TlsFiles.open(certificate, key);
        try (Logs logs =
                Logs.start(new PrintStream(out, true, StandardCharsets.UTF_8), LogFormat.TEXT, System::nanoTime)) {
            Files.delete(key);
            refreshThrice(tls);
            assertThat(drainLogLines(logs, out))
                    .singleElement()
                    .asString()
                    .contains("tls.key cannot be read (NoSuchFileException)");

            copyTlsFile("other.key", "tls.key");
            refreshThrice(tls);
            assertThat(drainLogLines(logs, out))
                    .singleElement()
                    .asString()
                    .contains("the private key does not match the certificate");

            copyTlsFile("other.crt", "tls.crt");
            refreshThrice(tls);
            assertThat(drainLogLines(logs, out)).singleElement().asString().contains("reloaded the TLS certificate");

            Files.delete(key);
            refreshThrice(tls);
            copyTlsFile("other.key", "tls.key");
            refreshThrice(tls);
            Files.delete(key);
            refreshThrice(tls);
            assertThat(drainLogLines(logs, out)).hasSize(2).allMatch(line -> line.contains("cannot be read"));
        }
    }

    private Path copyTlsFile(String file, String targetName) throws IOException {
        return Files.copy(FILES.resolve(file), folder.resolve(targetName), StandardCopyOption.REPLACE_EXISTING);
    }

    /** A change takes two polls to apply. The third poll would reveal a repeated log line. */
    private static void refreshThrice(TlsFiles tls) {
        for (int i = 0; i < 3; i++) {
            tls.files().poll();
            tls.files().logChanges();
        }
    }

    private static String[] drainLogLines(Logs logs, ByteArrayOutputStream out) {
        logs.flush();
        String text = out.toString(StandardCharsets.UTF_8);
        out.reset();
        return text.lines().toArray(String[]::new);
    }
}
