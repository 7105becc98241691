package dev.clockwise.server.document;

import java.nio.file.Path;

/**
 * The paths of a TLS certificate and its private key, in PEM format.
 *
 * @param certificate the certificate, followed by its chain
 * @param key the unencrypted PKCS #8 private key
 */
public record PemFiles(Path certificate, Path key) {}
