package dev.clockwise.topology.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.topology.internal.secret.ClientTls;
import dev.clockwise.topology.internal.secret.Credential;
import dev.clockwise.topology.internal.text.HostAndPort;
import java.io.File;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A parsed store URI of the form {@code SCHEME://USER:PASSWORD@HOST:PORT,HOST:PORT/PATH?OPTION=VALUE}. Immutable.
 *
 * @param shown the URI without credentials or options
 * @param members the servers, each as {@code HOST:PORT}
 * @param user the user name, or empty if there is none
 * @param password the password at the time of parsing, or empty if there is none
 * @param passwordFile the reloaded password, or null if it does not come from a file
 * @param ca a PEM file of trusted certificates, or null for the JDK's defaults
 * @param identity a PEM file with the client's key and certificate
 * @param acceptsOpenAcl whether the user has chosen to write a znode that is open to everyone
 */
public record StoreAddress(
        String shown,
        List<String> members,
        String path,
        String user,
        String password,
        @Nullable Credential<String> passwordFile,
        boolean tls,
        @Nullable Path ca,
        @Nullable Path identity,
        boolean acceptsOpenAcl) {

    private static final String MEMBER = "(?:[\\w.-]+|\\[[0-9A-Fa-f:.]+])(?::[0-9]{1,5})?";
    private static final Pattern URI_PATTERN =
            Pattern.compile("(?<scheme>[A-Za-z-]+://)(?:(?<user>[^:@/?]*)(?::(?<password>.*))?@)?"
                    + "(?<members>" + MEMBER + "(?:," + MEMBER + ")*)"
                    + "(?<path>(?:/\\w[\\w.-]*)*)(?:\\?(?<options>[^@]*))?");
    private static final Pattern OPTION = Pattern.compile("tls=true|acl=open|(?:ca|identity|password-file)=.+");

    /** Creates an address whose password is not reloaded. */
    public StoreAddress(
            String shown,
            List<String> members,
            String path,
            String user,
            String password,
            boolean tls,
            @Nullable Path ca,
            @Nullable Path identity) {
        this(shown, members, path, user, password, null, tls, ca, identity, false);
    }

    /** Parses a store URI. Error messages never include parts that may be secret. */
    public static StoreAddress parse(String name, int defaultPort) {
        Matcher parts = URI_PATTERN.matcher(name);
        if (!parts.matches() || parts.group("path").isEmpty() || "".equals(parts.group("user"))) {
            String scheme = name.substring(0, name.indexOf(':')) + "://";
            throw new StoreException(
                    scheme + "...",
                    "invalid store address: write " + scheme
                            + "HOST:PORT,HOST:PORT/PATH, with letters, digits and . _ - / in the path");
        }
        StoreAddress address = of(parts, defaultPort);
        if (address.user.isEmpty() != address.password.isEmpty()) {
            throw new StoreException(
                    address.shown,
                    "a login needs a user and a password: write USER@ before the hosts, and ?password-file=FILE after the path");
        }
        return address;
    }

    /** Parses a Redis URI, in which the path and user are optional. Returns empty if the syntax does not match. */
    public static Optional<StoreAddress> parseRedis(String name, int defaultPort) {
        Matcher parts = URI_PATTERN.matcher(name);
        return parts.matches() ? Optional.of(of(parts, defaultPort)) : Optional.empty();
    }

    private static StoreAddress of(Matcher parts, int defaultPort) {
        String displayName =
                parts.group("scheme").toLowerCase(Locale.ROOT) + parts.group("members") + parts.group("path");
        Map<String, String> options = parseOptions(displayName, parts.group("options"));
        String user = decode(displayName, parts.group("user"));
        Credential<String> passwordFile = openPassword(displayName, file(displayName, options, "password-file"));
        String password = passwordFile == null ? decode(displayName, parts.group("password")) : passwordFile.peek();

        List<String> members = Stream.of(parts.group("members").split(",", -1))
                .map(member -> withPort(displayName, member, defaultPort))
                .toList();
        Path ca = file(displayName, options, "ca");
        Path identity = file(displayName, options, "identity");
        boolean tls = options.containsKey("tls") || ca != null || identity != null;
        return new StoreAddress(
                displayName,
                members,
                parts.group("path"),
                user,
                password,
                passwordFile,
                tls,
                ca,
                identity,
                options.containsKey("acl"));
    }

    private static String withPort(String displayName, String member, int defaultPort) {
        try {
            return HostAndPort.parse(member, defaultPort).toString();
        } catch (IllegalArgumentException e) {
            throw new StoreException(displayName, String.valueOf(e.getMessage()), e);
        }
    }

    private static Map<String, String> parseOptions(String displayName, @Nullable String query) {
        Map<String, String> options = new HashMap<>();
        for (String option : query == null ? new String[0] : query.split("&", -1)) {
            if (!OPTION.matcher(option).matches()) {
                throw new StoreException(
                        displayName,
                        "option " + (options.size() + 1)
                                + " is unknown: use password-file=FILE, tls=true, ca=FILE or identity=FILE");
            }
            String[] keyAndValue = option.split("=", 2);
            options.put(keyAndValue[0], decode(displayName, keyAndValue[1]));
        }
        return options;
    }

    private static String decode(String displayName, @Nullable String text) {
        try {
            return text == null ? "" : URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException mayContainSecret) {
            throw new StoreException(
                    displayName,
                    "a % must be followed by two hexadecimal digits: write %25 for a literal percent sign");
        }
    }

    private static @Nullable Path file(String displayName, Map<String, String> options, String option) {
        String name = options.get(option);
        if (name == null) {
            return null;
        }
        if (!new File(name).canRead()) {
            throw new StoreException(
                    displayName,
                    "the file given for option " + option + " cannot be read: check its path and permissions");
        }
        return Path.of(name);
    }

    private static @Nullable Credential<String> openPassword(String displayName, @Nullable Path file) {
        try {
            return file == null ? null : Credential.password(file);
        } catch (IOException e) {
            throw new StoreException(displayName, String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the passwords to try, newest first. */
    public List<String> passwords() {
        return passwordFile == null ? List.of(password) : passwordFile.candidates();
    }

    /** Loads the TLS files. */
    public Credential<ClientTls> openTls() {
        try {
            return ClientTls.open(ca, identity, null);
        } catch (IOException e) {
            throw unusableTlsFiles(e);
        }
    }

    /** Returns the exception for TLS files that cannot be loaded. */
    public StoreException unusableTlsFiles(Exception cause) {
        return new StoreException(
                shown,
                "the TLS files cannot be used (" + cause.getMessage()
                        + "): use PEM files, with both the certificate and its PKCS #8 key in the identity file",
                cause);
    }

    /** Returns the exception for a CA file without a valid certificate. */
    public StoreException invalidCaFile() {
        return new StoreException(shown, ca + " contains no certificate, or an invalid one: specify a PEM file");
    }

    @Override
    public String toString() {
        return shown;
    }
}
