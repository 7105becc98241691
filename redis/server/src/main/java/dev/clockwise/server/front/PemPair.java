package dev.clockwise.server.front;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A certificate with its chain, and the private key of it. Netty's own reader of PEM knows no Ed25519.
 *
 * @param chain the certificate, and those that vouch for it
 */
public record PemPair(List<X509Certificate> chain, PrivateKey key) {

    private static final Pattern KEY =
            Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END PRIVATE KEY-----");
    private static final Map<String, String> SIGNATURES =
            Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA", "EdDSA", "EdDSA", "Ed25519", "Ed25519");
    private static final String NO_PAIR =
            "the key is not that of the certificate: give both of the same pair, the server's certificate first";

    /**
     * Reads PEM.
     *
     * @throws IllegalArgumentException if it is none, or the key is not that of the certificate; nothing of the key is
     *     shown
     */
    public static PemPair parse(byte[] certificate, byte[] key) {
        List<X509Certificate> chain = new ArrayList<>();
        try {
            for (Certificate each : CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(certificate))) {
                chain.add((X509Certificate) each);
            }
        } catch (CertificateException e) {
            throw new IllegalArgumentException(
                    "the certificate cannot be read: give it in PEM, its chain behind it", e);
        }
        if (chain.isEmpty()) {
            throw new IllegalArgumentException(
                    "the certificate's file holds none: give it in PEM, its chain behind it");
        }
        Matcher found = KEY.matcher(new String(key, StandardCharsets.US_ASCII));
        if (!found.find()) {
            throw new IllegalArgumentException(
                    "the key's file holds no unencrypted key in PKCS #8 (-----BEGIN PRIVATE KEY-----):"
                            + " make one of it by openssl pkcs8 -topk8 -nocrypt");
        }
        return of(chain, found.group(1).replaceAll("\\s", ""));
    }

    private static PemPair of(List<X509Certificate> chain, String base64) {
        String algorithm = chain.get(0).getPublicKey().getAlgorithm();
        String signature = SIGNATURES.get(algorithm);
        if (signature == null) {
            throw new IllegalArgumentException(
                    "the key must be of RSA, EC or Ed25519 (was " + algorithm + "): make such a pair");
        }
        try {
            PrivateKey key = KeyFactory.getInstance(algorithm)
                    .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(base64)));
            if (!fits(signature, key, chain.get(0))) {
                throw new IllegalArgumentException(NO_PAIR);
            }
            return new PemPair(List.copyOf(chain), key);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(NO_PAIR, e);
        }
    }

    private static boolean fits(String algorithm, PrivateKey key, X509Certificate certificate)
            throws GeneralSecurityException {
        byte[] any = {1, 2, 3};
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(any);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(any);
        return signature.verify(signed);
    }
}
