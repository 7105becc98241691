package dev.clockwise.topology.store;

import dev.clockwise.topology.tls.PemPair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Loads the TLS files of an {@code etcd://} URI. */
final class EtcdTls {

    private static final char[] NO_PASSWORD = new char[0];

    private EtcdTls() {}

    static SSLContext createContext(StoreAddress address) {
        Path ca = address.ca();
        Path identity = address.identity();
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(ca == null ? null : readTrustStore(address, ca));
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(identity == null ? null : readKeyStore(identity), NO_PASSWORD);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw address.unusableTlsFiles(e);
        }
    }

    private static KeyStore readTrustStore(StoreAddress address, Path file)
            throws IOException, GeneralSecurityException {
        List<X509Certificate> certificates;
        try {
            certificates = PemPair.parseCertificates(Files.readAllBytes(file));
        } catch (IllegalArgumentException e) {
            throw address.invalidCaFile();
        }
        KeyStore store = emptyKeyStore();
        for (X509Certificate certificate : certificates) {
            store.setCertificateEntry("ca-" + store.size(), certificate);
        }
        return store;
    }

    private static KeyStore readKeyStore(Path file) throws IOException, GeneralSecurityException {
        byte[] pem = Files.readAllBytes(file);
        try {
            PemPair pair = PemPair.parse(pem, pem);
            KeyStore store = emptyKeyStore();
            store.setKeyEntry("identity", pair.key(), NO_PASSWORD, pair.chain().toArray(X509Certificate[]::new));
            return store;
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static KeyStore emptyKeyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }
}
