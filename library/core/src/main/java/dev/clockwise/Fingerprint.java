package dev.clockwise;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A 128-bit content hash of a topology that is identical on every machine: the first half of the SHA-256 of its fields.
 *
 * <p>The encoding is specified in {@code specs/formats/fingerprint-v1.md}. Immutable and thread-safe.
 *
 * @param hex 32 lowercase hexadecimal digits
 */
public record Fingerprint(String hex) {

    /** Returns the first 12 digits, which suffice for comparing by eye. */
    public String brief() {
        return hex.substring(0, 12);
    }

    @Override
    public String toString() {
        return hex;
    }

    /**
     * Computes a fingerprint from a sequence of fields. Each field is encoded as a netstring (decimal length, colon,
     * UTF-8 bytes, comma) and a null field as {@code -,}, so different sequences never produce the same bytes. Not
     * thread-safe.
     */
    static final class Builder {
        private final MessageDigest digest;

        Builder(String kind) {
            try {
                digest = MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("this JVM does not provide the required SHA-256 algorithm", e);
            }
            add(kind);
        }

        Builder add(@Nullable String field) {
            if (field == null) {
                digest.update("-,".getBytes(StandardCharsets.UTF_8));
            } else {
                byte[] bytes = field.getBytes(StandardCharsets.UTF_8);
                digest.update((bytes.length + ":").getBytes(StandardCharsets.UTF_8));
                digest.update(bytes);
                digest.update((byte) ',');
            }
            return this;
        }

        Fingerprint fingerprint() {
            byte[] half = Arrays.copyOf(digest.digest(), 16);
            return new Fingerprint(String.format(Locale.ROOT, "%032x", new BigInteger(1, half)));
        }
    }
}
