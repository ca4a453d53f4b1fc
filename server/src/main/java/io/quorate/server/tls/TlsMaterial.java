package io.quorate.server.tls;

import io.quorate.server.tls.TlsException.Part;
import io.quorate.statemachine.client.tls.FileKeyManager;
import io.quorate.statemachine.client.tls.FileTrustManager;
import io.quorate.statemachine.client.tls.TlsFileException;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.statemachine.raft.TlsManagers;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Loaded TLS material, which follows renewals of its files.
 *
 * @param keys the own certificate chain and its key
 * @param trust the trusted authorities
 * @param mutual whether others must show a certificate, too
 */
public record TlsMaterial(FileKeyManager keys, FileTrustManager trust, boolean mutual) {
    /**
     * Reads and checks the files.
     *
     * @throws TlsException naming the part and the file
     */
    public static TlsMaterial load(TlsFiles files) {
        return new TlsMaterial(
                read(Part.CERTIFICATE, () -> TlsManagers.keys(files)),
                read(Part.CA, () -> TlsManagers.trust(files)),
                files.mutual());
    }

    /**
     * Reads the certificates to trust.
     *
     * @throws TlsException naming the file
     */
    public static List<X509Certificate> loadTrusted(Path ca) {
        return read(Part.CA, () -> new FileTrustManager(ca)).trusted();
    }

    private static <T> T read(Part part, Supplier<T> reader) {
        try {
            return reader.get();
        } catch (TlsFileException e) {
            throw new TlsException(e.isAboutKey() ? Part.KEY : part, e.getMessage(), e);
        }
    }

    /** A context for servers and clients that shows the chain and trusts {@link #trust} only. */
    public SSLContext context() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot make a TLS context", e);
        }
    }
}
