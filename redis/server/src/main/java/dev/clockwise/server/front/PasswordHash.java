package dev.clockwise.server.front;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * A password hash in the format {@code pbkdf2-sha256:ITERATIONS:SALT:HASH}: PBKDF2 (RFC 8018) with HMAC-SHA-256, a
 * 16-byte salt and a 32-byte hash, both in Base64. Creating or verifying a hash takes about 200 ms. Immutable.
 */
public final class PasswordHash {

    /** The iteration count for new hashes. */
    public static final int DEFAULT_ITERATIONS = 600_000;

    private static final int MIN_ITERATIONS = 100_000;
    private static final int MAX_ITERATIONS = 10_000_000;
    private static final int SALT_BYTES = 16;
    private static final int HASH_BYTES = 32;
    private static final int MAX_PASSWORD_LENGTH = 1024;
    private static final Pattern FORMAT =
            Pattern.compile("pbkdf2-sha256:([1-9][0-9]{0,8}):([A-Za-z0-9+/=]{24}):([A-Za-z0-9+/=]{44})");

    private final int iterations;
    private final byte[] salt;
    private final byte[] hash;

    private PasswordHash(int iterations, byte[] salt, byte[] hash) {
        this.iterations = iterations;
        this.salt = salt;
        this.hash = hash;
    }

    /**
     * Hashes a password with a new random salt.
     *
     * @throws IllegalArgumentException if the password is empty, is longer than 1,024 characters, or contains U+0000
     */
    public static PasswordHash of(char[] password) {
        return of(password, DEFAULT_ITERATIONS);
    }

    static PasswordHash of(char[] password, int iterations) {
        if (password.length == 0 || password.length > MAX_PASSWORD_LENGTH) {
            throw new IllegalArgumentException("a password must have 1 to " + MAX_PASSWORD_LENGTH + " characters (was "
                    + password.length + "): use at least 16 random characters");
        }
        if (containsNul(password)) {
            throw new IllegalArgumentException("a password must not contain the character U+0000");
        }
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        return new PasswordHash(iterations, salt, derive(password, salt, iterations));
    }

    /**
     * Parses the text form of a hash.
     *
     * @throws IllegalArgumentException if the text is invalid; the message omits it, because it may be a plaintext
     *     password
     */
    public static PasswordHash parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        if (parts.matches()) {
            int iterations = Integer.parseInt(parts.group(1));
            if (iterations < MIN_ITERATIONS || iterations > MAX_ITERATIONS) {
                throw new IllegalArgumentException("the iteration count of a password hash must be from "
                        + MIN_ITERATIONS + " to " + MAX_ITERATIONS + " (was " + iterations
                        + "): generate the hash with clockwise password");
            }
            try {
                byte[] salt = Base64.getDecoder().decode(parts.group(2));
                byte[] hash = Base64.getDecoder().decode(parts.group(3));
                if (salt.length == SALT_BYTES && hash.length == HASH_BYTES) {
                    return new PasswordHash(iterations, salt, hash);
                }
            } catch (IllegalArgumentException e) {
                // Invalid Base64 is reported below.
            }
        }
        throw new IllegalArgumentException(
                "a password must be given as a hash, pbkdf2-sha256:ITERATIONS:SALT:HASH (value not"
                        + " shown): generate it with clockwise password");
    }

    /**
     * Returns whether the password matches. The slow hash runs even for an invalid password, and the comparison takes
     * constant time.
     */
    boolean matches(char[] password) {
        boolean valid = password.length > 0 && password.length <= MAX_PASSWORD_LENGTH && !containsNul(password);
        byte[] derived = derive(valid ? password : new char[] {0}, salt, iterations);
        return MessageDigest.isEqual(derived, hash) && valid;
    }

    /**
     * Returns whether the password contains NUL. Such passwords are rejected because HMAC pads its key with zeros, so
     * trailing NULs would not change the hash.
     */
    private static boolean containsNul(char[] password) {
        for (char c : password) {
            if (c == 0) {
                return true;
            }
        }
        return false;
    }

    int iterations() {
        return iterations;
    }

    /** Returns the text form accepted by {@link #parse}. */
    public String text() {
        Base64.Encoder base64 = Base64.getEncoder();
        return "pbkdf2-sha256:" + iterations + ":" + base64.encodeToString(salt) + ":" + base64.encodeToString(hash);
    }

    /** Hides the hash, so that it stays out of logs. */
    @Override
    public String toString() {
        return "a password's hash";
    }

    private static byte[] derive(char[] password, byte[] salt, int iterations) {
        PBEKeySpec key = new PBEKeySpec(password, salt, iterations, 8 * HASH_BYTES);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(key)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("PBKDF2WithHmacSHA256 is not available", e);
        } finally {
            key.clearPassword();
        }
    }
}
