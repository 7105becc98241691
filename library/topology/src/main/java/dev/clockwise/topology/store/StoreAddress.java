package dev.clockwise.topology.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.topology.text.SavedText;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.zookeeper.util.PemReader;
import org.jspecify.annotations.Nullable;

/**
 * The parts of {@code SCHEME://USER:PASSWORD@HOST:PORT,HOST:PORT/PATH?OPTION=VALUE}. Immutable.
 *
 * @param shown the name without user, password and options
 * @param members each as {@code HOST:PORT}
 * @param user empty if there is none
 * @param ca the certificates to trust, in PEM; null for those of the JDK
 * @param identity the client's key and certificate, in one PEM file
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public record StoreAddress(
        String shown,
        List<String> members,
        String path,
        String user,
        String password,
        boolean tls,
        @Nullable Path ca,
        @Nullable Path identity) {

    private static final String MEMBER = "(?:[\\w.-]+|\\[[0-9A-Fa-f:.]+])(?::[0-9]{1,5})?";
    private static final Pattern NAME =
            Pattern.compile("(?<scheme>[A-Za-z-]+://)(?:(?<user>[^:@/?]*)(?::(?<password>.*))?@)?"
                    + "(?<members>" + MEMBER + "(?:," + MEMBER + ")*)"
                    + "(?<path>(?:/\\w[\\w.-]*)*)(?:\\?(?<options>[^@]*))?");
    private static final Pattern OPTION = Pattern.compile("tls=true|(?:ca|identity|password-file)=.+");

    /** Reads a name. Its errors repeat no part that may be a secret. */
    static StoreAddress parse(String name, int usualPort) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches() || parts.group("path").isEmpty() || "".equals(parts.group("user"))) {
            String scheme = name.substring(0, name.indexOf(':')) + "://";
            throw new StoreException(
                    scheme + "...",
                    "this is no name of a store: write " + scheme
                            + "HOST:PORT,HOST:PORT/PATH, with letters, digits and . _ - / in the path");
        }
        StoreAddress address = of(parts, usualPort);
        if (address.user.isEmpty() != address.password.isEmpty()) {
            throw new StoreException(
                    address.shown,
                    "a login needs a user and a password: write USER@ before the hosts, and ?password-file=FILE after the path");
        }
        return address;
    }

    /** Reads a name of Redis servers, where the path and the user may be left out. Empty if it has another form. */
    public static Optional<StoreAddress> parseRedis(String name, int usualPort) {
        Matcher parts = NAME.matcher(name);
        return parts.matches() ? Optional.of(of(parts, usualPort)) : Optional.empty();
    }

    private static StoreAddress of(Matcher parts, int usualPort) {
        String shown = parts.group("scheme").toLowerCase(Locale.ROOT) + parts.group("members") + parts.group("path");
        Map<String, String> options = options(shown, parts.group("options"));
        String user = decode(shown, parts.group("user"));
        Path passwordFile = file(shown, options, "password-file");
        String password =
                passwordFile == null ? decode(shown, parts.group("password")) : firstLine(shown, passwordFile);

        List<String> members = Stream.of(parts.group("members").split(",", -1))
                .map(member -> withPort(shown, member, usualPort))
                .toList();
        Path ca = file(shown, options, "ca");
        Path identity = file(shown, options, "identity");
        boolean tls = options.containsKey("tls") || ca != null || identity != null;
        return new StoreAddress(shown, members, parts.group("path"), user, password, tls, ca, identity);
    }

    private static String withPort(String shown, String member, int usualPort) {
        try {
            // Container tools put underscores into host names, which URI refuses.
            int port = new URI("//" + member.replace('_', 'x'))
                    .parseServerAuthority()
                    .getPort();
            if (port == 0 || port > 65_535) {
                throw new StoreException(shown, "a port must be 1 to 65535 (was " + port + ")");
            }
            return port < 0 ? member + ":" + usualPort : member;
        } catch (URISyntaxException e) {
            throw new StoreException(shown, member + " is no name of a host: correct it", e);
        }
    }

    private static Map<String, String> options(String shown, @Nullable String query) {
        Map<String, String> options = new HashMap<>();
        for (String option : query == null ? new String[0] : query.split("&", -1)) {
            if (!OPTION.matcher(option).matches()) {
                throw new StoreException(
                        shown,
                        "option " + (options.size() + 1)
                                + " is unknown: use password-file=FILE, tls=true, ca=FILE or identity=FILE");
            }
            String[] sides = option.split("=", 2);
            options.put(sides[0], decode(shown, sides[1]));
        }
        return options;
    }

    private static String decode(String shown, @Nullable String text) {
        try {
            return text == null ? "" : URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException quotesTheSecret) {
            throw new StoreException(shown, "a % needs two hexadecimal digits after it: write %25 for the sign itself");
        }
    }

    private static @Nullable Path file(String shown, Map<String, String> options, String option) {
        String name = options.get(option);
        if (name == null) {
            return null;
        }
        if (!new File(name).canRead()) {
            throw new StoreException(
                    shown, "the file of the option " + option + " cannot be read: check its path and rights");
        }
        return Path.of(name);
    }

    private static String firstLine(String shown, Path file) {
        try (InputStream in = SavedText.open(Files.newInputStream(file));
                BufferedReader text = new BufferedReader(new InputStreamReader(in, UTF_8.newDecoder()))) {
            return Objects.requireNonNullElse(text.readLine(), "");
        } catch (IOException e) {
            throw new StoreException(shown, file + " cannot be read as text: put the password in its first line", e);
        }
    }

    /** Reads the files of TLS. ZooKeeper's reader serves both stores, so they accept the same files. */
    SSLContext readTls() {
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            KeyStore trusted = ca == null ? null : PemReader.loadTrustStore(ca.toFile());
            if (trusted != null && trusted.size() == 0) {
                throw new StoreException(shown, ca + " holds no certificate: give a file in PEM");
            }
            trust.init(trusted);
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(
                    identity == null
                            ? null
                            : PemReader.loadKeyStore(identity.toFile(), identity.toFile(), Optional.empty()),
                    new char[0]);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new StoreException(
                    shown,
                    "the files of TLS cannot be used (" + e.getMessage()
                            + "): give PEM, and in identity both the certificate and its key in PKCS #8",
                    e);
        }
    }

    @Override
    public String toString() {
        return shown;
    }
}
