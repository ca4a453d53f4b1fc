package io.quorate.statemachine.client.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts the authorities that a file holds at the time of a handshake. The JDK's own trust manager does all checks, that of the host
 * name included. Thread-safe.
 */
public final class FileTrustManager extends X509ExtendedTrustManager {
    private final Renewable<X509ExtendedTrustManager> current;

    /**
     * Reads the file.
     *
     * @throws TlsFileException if it is unreadable, incomplete or without a certificate
     */
    public FileTrustManager(Path file) {
        this.current = new Renewable<>(() -> List.of(PemFile.ofCertificates(file)), files -> parse(files.get(0)));
    }

    private static X509ExtendedTrustManager parse(PemFile file) {
        List<X509Certificate> trusted = file.certificates();
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (int i = 0; i < trusted.size(); i++) {
                store.setCertificateEntry("ca" + i, trusted.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw TlsFileException.ofCertificates(file.path(), "cannot be used: " + e.getMessage(), e);
        }
    }

    /** Returns the certificates that a handshake would trust now. */
    public List<X509Certificate> trusted() {
        return List.of(current.get().getAcceptedIssuers());
    }

    /**
     * Names no issuer. Netty asks once and sends the answer to every client, and a client would withhold a certificate from an
     * authority that was added later.
     */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        current.get().checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        current.get().checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        current.get().checkClientTrusted(chain, authType, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        current.get().checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        current.get().checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        current.get().checkServerTrusted(chain, authType, engine);
    }
}
