package io.quorate.statemachine.client.tls;

import java.net.Socket;
import java.nio.file.Path;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * Presents the certificate chain and key that two files hold when a handshake starts. Each renewal gets a new alias, so a handshake
 * never combines the chain of one with the key of another. Thread-safe.
 */
public final class FileKeyManager extends X509ExtendedKeyManager {
    private static final int KEPT_VERSIONS = 4;
    private static final int LEAST_RSA_BITS = 1024;
    /** By default the BoringSSL in gRPC verifies no signature of P-521 or Ed25519. */
    private static final List<Integer> CURVE_BITS = List.of(256, 384);

    private final ConcurrentNavigableMap<Long, Identity> versions = new ConcurrentSkipListMap<>();
    private final Renewable<Long> current;

    private record Identity(List<X509Certificate> chain, PrivateKey key) {}

    /**
     * Reads the files.
     *
     * @throws TlsFileException if they are unreadable, do not belong together, are not valid now, or have a key that gRPC cannot use
     */
    public FileKeyManager(Path certificate, Path key) {
        this.current = new Renewable<>(
                () -> List.of(PemFile.ofCertificates(certificate), PemFile.ofKey(key)),
                files -> add(parse(files.get(0), files.get(1))));
    }

    private static Identity parse(PemFile certificate, PemFile key) {
        List<X509Certificate> chain = certificate.certificates();
        X509Certificate own = chain.get(0);
        try {
            own.checkValidity();
        } catch (CertificateException e) {
            Instant end = own.getNotAfter().toInstant();
            String state = end.isBefore(Instant.now()) ? "has expired" : "is not valid yet";
            throw TlsFileException.ofCertificates(
                    certificate.path(),
                    state + ": the certificate is valid from "
                            + own.getNotBefore().toInstant() + " to " + end + ", not now",
                    e);
        }
        Optional<String> unsupported = unsupportedKind(own.getPublicKey());
        if (unsupported.isPresent()) {
            throw TlsFileException.ofCertificates(
                    certificate.path(),
                    "has a key of type " + unsupported.get() + ", which the TLS library of gRPC cannot use:"
                            + " issue the certificate for an RSA key of 2048 bits or more, or an EC key on P-256 or P-384",
                    null);
        }
        return new Identity(chain, PrivateKeys.read(key, own.getPublicKey()));
    }

    private static Optional<String> unsupportedKind(PublicKey key) {
        if (key instanceof ECPublicKey ec) {
            int bits = ec.getParams().getCurve().getField().getFieldSize();
            return CURVE_BITS.contains(bits) ? Optional.empty() : Optional.of("EC P-" + bits);
        }
        if (key instanceof RSAPublicKey rsa && key.getAlgorithm().equals("RSA")) {
            int bits = rsa.getModulus().bitLength();
            return bits >= LEAST_RSA_BITS ? Optional.empty() : Optional.of("RSA-" + bits);
        }
        return Optional.of(key instanceof EdECPublicKey ed ? ed.getParams().getName() : key.getAlgorithm());
    }

    private long add(Identity identity) {
        long version = versions.isEmpty() ? 0 : versions.lastKey() + 1;
        versions.put(version, identity);
        versions.remove(version - KEPT_VERSIONS);
        return version;
    }

    /** Returns the chain that a handshake would present now, the own certificate first. */
    public List<X509Certificate> chain() {
        return versions.get(current.get()).chain();
    }

    /** There is one identity to choose from; the TLS engine checks whether its key suits the peer. */
    private String alias() {
        return current.get().toString();
    }

    private Optional<Identity> identity(String alias) {
        return Optional.ofNullable(alias).map(Long::valueOf).map(versions::get);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return identity(alias)
                .map(found -> found.chain().toArray(X509Certificate[]::new))
                .orElse(null);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return identity(alias).map(Identity::key).orElse(null);
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[] {alias()};
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return new String[] {alias()};
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return alias();
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return alias();
    }

    @Override
    public String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return alias();
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return alias();
    }
}
