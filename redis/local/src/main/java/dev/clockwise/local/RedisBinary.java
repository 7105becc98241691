package dev.clockwise.local;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The program of a Redis or Valkey server that runs on this machine.
 *
 * @param path the executable file
 * @param product {@code Redis} or {@code Valkey}
 * @param version such as {@code 7.0.15}
 */
public record RedisBinary(Path path, String product, String version) {
    private static final String VARIABLE = "CLOCKWISE_REDIS";
    private static final Pattern VERSION = Pattern.compile("(Redis )?[Ss]erver v=(\\d{1,4}\\.\\d{1,4}\\.\\d+)");

    private static @Nullable RedisBinary chosen;

    /**
     * The program that all local servers of this JVM run.
     *
     * <p>The environment variable {@code CLOCKWISE_REDIS} decides: it is a path, or {@code bundled}. Without it, the first
     * {@code redis-server} or {@code valkey-server} of 6.2 or newer on the {@code PATH} is taken, else the bundled Redis 6.2.
     *
     * @return the program
     * @throws IOException when none runs here; the message says why
     * @throws InterruptedException when the calling thread is interrupted
     */
    public static synchronized RedisBinary chosen() throws IOException, InterruptedException {
        if (chosen == null) {
            chosen = choose(System.getenv());
        }
        return chosen;
    }

    static RedisBinary choose(Map<String, String> environment) throws IOException, InterruptedException {
        String wish = environment.getOrDefault(VARIABLE, "");
        if (wish.isEmpty()) {
            for (Path installed : onPath(environment.getOrDefault("PATH", ""))) {
                try {
                    return probe(installed);
                } catch (IOException unfit) {
                    // It is too old or broken. The next one may do.
                }
            }
        } else if (!wish.equals("bundled")) {
            try {
                return probe(Path.of(wish).toAbsolutePath());
            } catch (IOException unfit) {
                throw new IOException(
                        VARIABLE + " must be \"bundled\" or the path of a Redis or Valkey server, 6.2 or newer: "
                                + unfit.getMessage(),
                        unfit);
            }
        }
        return bundled();
    }

    /**
     * The bundled Redis 6.2, unpacked anew.
     *
     * @return the program
     * @throws IOException when it does not run here
     * @throws InterruptedException when the calling thread is interrupted
     */
    public static RedisBinary bundled() throws IOException, InterruptedException {
        return unpack(bundledFor(System.getProperty("os.name") + " " + System.getProperty("os.arch")));
    }

    /** Relative entries are skipped: a file in the working folder must not run by chance. */
    private static List<Path> onPath(String path) {
        List<Path> found = new ArrayList<>();
        for (String name : List.of("redis-server", "valkey-server")) {
            for (String folder : path.split(File.pathSeparator, -1)) {
                if (folder.startsWith("/") && Files.isExecutable(Path.of(folder, name))) {
                    found.add(Path.of(folder, name));
                }
            }
        }
        return found;
    }

    /** Resources of the artifact embedded-redis, the best first. The one for amd64 needs OpenSSL 3; that for 386 is static. */
    static List<String> bundledFor(String platform) throws IOException {
        return switch (platform) {
            case "Linux amd64" -> List.of("redis-server-6.2.6-v5-linux-amd64", "redis-server-6.2.7-linux-386");
            case "Linux aarch64" -> List.of("redis-server-6.2.7-linux-arm64");
            case "Mac OS X x86_64" -> List.of("redis-server-6.2.6-v5-darwin-amd64");
            case "Mac OS X aarch64" -> List.of("redis-server-6.2.6-v5-darwin-arm64");
            default ->
                throw new IOException("no Redis is bundled for " + platform
                        + ": install redis-server or valkey-server, 6.2 or newer (on Windows, use WSL)");
        };
    }

    /** The first of these resources that runs. It lies in a private folder until this JVM ends. */
    static RedisBinary unpack(List<String> resources) throws IOException, InterruptedException {
        Watchdog watchdog = Watchdog.ofFolder("clockwise-binary-");
        Runtime.getRuntime().addShutdownHook(new Thread(watchdog::close, "clockwise-redis-binary"));
        Path file = watchdog.folder().resolve("redis-server");
        String reason = "";
        for (String resource : resources) {
            try (InputStream bytes = RedisBinary.class.getResourceAsStream("/" + resource)) {
                if (bytes == null) {
                    throw new IOException(resource + " is not on the class path");
                }
                Files.copy(bytes, file);
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r-x------"));
                return probe(file);
            } catch (IOException unfit) {
                reason = String.valueOf(unfit.getMessage());
                Files.deleteIfExists(file);
            }
        }
        watchdog.close();
        throw new IOException("the bundled Redis does not run here (" + reason
                + "): install redis-server or valkey-server, 6.2 or newer");
    }

    /**
     * Asks a program for its version.
     *
     * @param file the executable file
     * @return the program
     * @throws IOException when it is no Redis or Valkey server of 6.2 or newer
     * @throws InterruptedException when the calling thread is interrupted
     */
    public static RedisBinary probe(Path file) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(file.toString(), "--version").redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C");
        Process process = builder.start();
        try {
            if (!process.waitFor(30, TimeUnit.SECONDS)) {
                throw new IOException(file + " did not report its version within 30 s");
            }
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            Matcher found = VERSION.matcher(said);
            if (!found.find()) {
                throw new IOException(
                        file + " says \"" + said.lines().findFirst().orElse("") + "\"");
            }
            RedisBinary binary = new RedisBinary(file, found.group(1) == null ? "Valkey" : "Redis", found.group(2));
            if (!binary.isAtLeast(6, 2)) {
                throw new IOException(file + " is " + binary);
            }
            return binary;
        } finally {
            process.destroyForcibly();
        }
    }

    /**
     * Compares the version. Valkey continues the numbers of Redis from 7.2 on.
     *
     * @param major the first number of a version
     * @param minor the second number
     * @return whether this program has that version or a newer one
     */
    public boolean isAtLeast(int major, int minor) {
        String[] numbers = version.split("\\.", -1);
        int first = Integer.parseInt(numbers[0]);
        return first > major || (first == major && Integer.parseInt(numbers[1]) >= minor);
    }

    /** Such as {@code Redis 7.0.15}. */
    @Override
    public String toString() {
        return product + " " + version;
    }
}
