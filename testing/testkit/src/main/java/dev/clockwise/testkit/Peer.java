package dev.clockwise.testkit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * Locates a <em>peer</em>: third-party software that a test runs Clockwise against. A peer is an executable, a C
 * library, or a Node.js, PHP, Python or Ruby package.
 *
 * <p>If a peer is missing, the test is skipped. It fails instead if the system property {@code clockwise.peers} or the
 * environment variable {@code CLOCKWISE_PEERS} is set to {@code required}.
 *
 * <p>Immutable and thread-safe.
 */
public final class Peer {
    /* Servers live in sbin, which the PATH of an ordinary user often leaves out. */
    private static final String SYSTEM_DIRECTORIES = "/usr/local/sbin:/usr/sbin:/sbin";

    private static final String HEADER_DIRECTORIES = "/usr/local/include:/usr/include";

    /* Where npm -g and Debian put packages. */
    private static final String NODE_MODULE_DIRECTORIES =
            "/usr/local/lib/node_modules:/usr/lib/node_modules:/usr/share/nodejs";

    /** The kind of peer, with a description of where it is searched for. */
    private enum Kind {
        EXECUTABLE("on the PATH"),
        HEADER("among the headers"),
        MODULE("among the Node.js modules"),
        PHP("among Debian's PHP packages"),
        PYTHON("among Debian's Python packages"),
        RUBY("among Debian's Ruby packages");

        private final String location;

        Kind(String location) {
            this.location = location;
        }
    }

    private final String name;
    private final String directories;
    private final Kind kind;
    private final boolean required;

    Peer(String executable, String directories, boolean required) {
        this(executable, directories, Kind.EXECUTABLE, required);
    }

    private Peer(String name, String directories, Kind kind, boolean required) {
        this.name = name;
        this.directories = directories;
        this.kind = kind;
        this.required = required;
    }

    /**
     * Returns a peer for an executable on the {@code PATH} or in a system directory. It need not be installed.
     *
     * @param executable a file name such as {@code redis-server}
     */
    public static Peer named(String executable) {
        String path = System.getenv().getOrDefault("PATH", "");
        return new Peer(executable, path + File.pathSeparator + SYSTEM_DIRECTORIES, areRequired());
    }

    /**
     * Returns a peer for a C library. It need not be installed.
     *
     * @param header an include path such as {@code libmemcached/memcached.h}
     */
    public static Peer library(String header) {
        return new Peer(header, HEADER_DIRECTORIES, Kind.HEADER, areRequired());
    }

    /**
     * Returns a peer for a Node.js package, searched for globally and on {@code NODE_PATH}. It need not be installed.
     *
     * @param module a package name such as {@code ioredis}
     */
    public static Peer module(String module) {
        return new Peer(module, nodePath(), Kind.MODULE, areRequired());
    }

    /** Returns a {@code NODE_PATH} with which Node.js finds every package that {@link #module} finds. */
    public static String nodePath() {
        return System.getenv().getOrDefault("NODE_PATH", "") + File.pathSeparator + NODE_MODULE_DIRECTORIES;
    }

    /**
     * Returns a peer for a package of Debian's {@code /usr/bin/python3}. It need not be installed.
     *
     * @param name an import name such as {@code redis}
     */
    public static Peer python(String name) {
        return new Peer(name, "/usr/lib/python3/dist-packages", Kind.PYTHON, areRequired());
    }

    /**
     * Returns a peer for one of Debian's PHP packages. It need not be installed.
     *
     * @param name an include path such as {@code Illuminate/Cache}
     */
    public static Peer php(String name) {
        return new Peer(name, "/usr/share/php", Kind.PHP, areRequired());
    }

    /**
     * Returns a peer for one of Debian's Ruby packages. It need not be installed. Its path is its documentation
     * directory, because the name of a gem's own directory includes the version.
     *
     * @param gem a gem name such as {@code sidekiq}
     */
    public static Peer ruby(String gem) {
        return new Peer("ruby-" + gem, "/usr/share/doc", Kind.RUBY, areRequired());
    }

    /** Returns whether a test fails, instead of being skipped, if the machine lacks something that it needs. */
    public static boolean areRequired() {
        return System.getProperty("clockwise.peers", System.getenv().getOrDefault("CLOCKWISE_PEERS", ""))
                .equals("required");
    }

    /** Returns the path of the executable, header or package directory, or empty if it is not installed. */
    public Optional<Path> path() {
        return Stream.of(directories.split(File.pathSeparator))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, name))
                .filter(this::matches)
                .findFirst();
    }

    private boolean matches(Path file) {
        return switch (kind) {
            case EXECUTABLE -> Files.isRegularFile(file) && Files.isExecutable(file);
            case HEADER -> Files.isRegularFile(file);
            case MODULE -> Files.isRegularFile(file.resolve("package.json"));
            case PHP -> Files.isRegularFile(file.resolve("autoload.php"));
            case PYTHON -> Files.isRegularFile(file.resolve("__init__.py"));
            case RUBY -> Files.isDirectory(file);
        };
    }

    /**
     * Returns the path of the executable, header or package directory.
     *
     * @throws org.opentest4j.TestAbortedException if it is missing, so that JUnit skips the test
     * @throws AssertionError if it is missing and peers are required
     */
    public Path require() {
        Optional<Path> found = path();
        if (found.isPresent()) {
            return found.get();
        }
        if (required) {
            throw new AssertionError("the peer " + name + " is required but is not " + kind.location + ": install it");
        }
        return Assumptions.abort("the peer " + name + " is not " + kind.location + ": install it to run this test");
    }

    @Override
    public String toString() {
        return name;
    }
}
