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
 * A Redis or Valkey server executable that runs on this machine.
 *
 * @param path the executable file
 * @param product {@code Redis} or {@code Valkey}
 * @param version the version, such as {@code 7.0.15}
 */
public record RedisBinary(Path path, String product, String version) {
    private static final String ENVIRONMENT_VARIABLE = "CLOCKWISE_REDIS";
    private static final Pattern VERSION = Pattern.compile("(Redis )?[Ss]erver v=(\\d{1,4}\\.\\d{1,4}\\.\\d+)");

    private static @Nullable RedisBinary selected;

    /**
     * Returns the default executable for local servers.
     *
     * <p>The environment variable {@code CLOCKWISE_REDIS} can be a path or {@code bundled}. If it is not set, the first
     * {@code redis-server} or {@code valkey-server} on the {@code PATH} with version 6.2 or newer is used, falling back
     * to the bundled Redis 6.2.
     *
     * @return the executable
     * @throws IOException if no usable executable is found
     * @throws InterruptedException if the thread is interrupted
     */
    public static synchronized RedisBinary selected() throws IOException, InterruptedException {
        if (selected == null) {
            selected = select(System.getenv());
        }
        return selected;
    }

    static RedisBinary select(Map<String, String> environment) throws IOException, InterruptedException {
        String configured = environment.getOrDefault(ENVIRONMENT_VARIABLE, "");
        if (configured.isEmpty()) {
            for (Path installed : findOnPath(environment.getOrDefault("PATH", ""))) {
                try {
                    return probe(installed);
                } catch (IOException unusable) {
                    // Too old or broken; try the next one.
                }
            }
        } else if (!configured.equals("bundled")) {
            try {
                return probe(Path.of(configured).toAbsolutePath());
            } catch (IOException unusable) {
                throw new IOException(
                        ENVIRONMENT_VARIABLE
                                + " must be \"bundled\" or the path of a Redis or Valkey server, 6.2 or newer: "
                                + unusable.getMessage(),
                        unusable);
            }
        }
        return bundled();
    }

    /**
     * Extracts a fresh copy of the bundled Redis 6.2.
     *
     * @return the executable
     * @throws IOException if it does not run on this machine
     * @throws InterruptedException if the thread is interrupted
     */
    public static RedisBinary bundled() throws IOException, InterruptedException {
        return unpack(bundledResourcesFor(System.getProperty("os.name") + " " + System.getProperty("os.arch")));
    }

    /**
     * Finds server executables on the PATH. Relative entries are skipped, so that a file in the working directory is
     * never run by accident.
     */
    private static List<Path> findOnPath(String path) {
        List<Path> found = new ArrayList<>();
        for (String name : List.of("redis-server", "valkey-server")) {
            for (String directory : path.split(File.pathSeparator, -1)) {
                if (directory.startsWith("/") && Files.isExecutable(Path.of(directory, name))) {
                    found.add(Path.of(directory, name));
                }
            }
        }
        return found;
    }

    /**
     * Returns the embedded-redis resources for a platform, in order of preference. The amd64 build needs OpenSSL 3; the
     * 386 build is statically linked.
     */
    static List<String> bundledResourcesFor(String platform) throws IOException {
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

    /**
     * Extracts the resources one at a time and returns the first that runs on this machine. The file is placed in a
     * temporary directory, which is deleted when the JVM exits.
     */
    static RedisBinary unpack(List<String> resources) throws IOException, InterruptedException {
        Watchdog watchdog = Watchdog.forDirectory("clockwise-binary-");
        Runtime.getRuntime().addShutdownHook(new Thread(watchdog::close, "clockwise-redis-binary"));
        Path file = watchdog.directory().resolve("redis-server");
        String reason = "";
        for (String resource : resources) {
            try (InputStream bytes = RedisBinary.class.getResourceAsStream("/" + resource)) {
                if (bytes == null) {
                    throw new IOException(resource + " is not on the class path");
                }
                Files.copy(bytes, file);
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r-x------"));
                return probe(file);
            } catch (IOException unusable) {
                reason = String.valueOf(unusable.getMessage());
                Files.deleteIfExists(file);
            }
        }
        watchdog.close();
        throw new IOException("the bundled Redis does not run on this machine (" + reason
                + "): install redis-server or valkey-server, 6.2 or newer");
    }

    /**
     * Runs an executable with {@code --version} to identify it.
     *
     * @param file the executable file
     * @return the identified executable
     * @throws IOException if it is not Redis or Valkey 6.2 or newer
     * @throws InterruptedException if the thread is interrupted
     */
    public static RedisBinary probe(Path file) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(file.toString(), "--version").redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C");
        Process process = builder.start();
        try {
            if (!process.waitFor(30, TimeUnit.SECONDS)) {
                throw new IOException(file + " did not report its version within 30 s");
            }
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            Matcher matcher = VERSION.matcher(output);
            if (!matcher.find()) {
                throw new IOException(file + " --version printed \""
                        + output.lines().findFirst().orElse("") + "\"");
            }
            RedisBinary binary = new RedisBinary(file, matcher.group(1) == null ? "Valkey" : "Redis", matcher.group(2));
            if (!binary.isAtLeast(6, 2)) {
                throw new IOException(file + " is " + binary + ", which is too old");
            }
            return binary;
        } finally {
            process.destroyForcibly();
        }
    }

    /**
     * Checks for a minimum version. Valkey continues Redis's version numbers from 7.2.
     *
     * @param major the major version
     * @param minor the minor version
     * @return whether this executable has that version or a newer one
     */
    public boolean isAtLeast(int major, int minor) {
        String[] numbers = version.split("\\.", -1);
        int actualMajor = Integer.parseInt(numbers[0]);
        return actualMajor > major || (actualMajor == major && Integer.parseInt(numbers[1]) >= minor);
    }

    /** Returns the product and version, such as {@code Redis 7.0.15}. */
    @Override
    public String toString() {
        return product + " " + version;
    }
}
