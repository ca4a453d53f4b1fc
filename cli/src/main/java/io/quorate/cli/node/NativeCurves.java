package io.quorate.cli.node;

import io.quorate.wal.io.TemporaryDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Security;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import javax.crypto.KeyAgreement;
import org.conscrypt.Conscrypt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the elliptic-curve arithmetic of the JDK's TLS handshakes in Conscrypt's native library. The JDK keeps the protocol and verifies all
 * signatures, so the same clients are accepted. BoringSSL's own TLS would refuse certificates on Ed25519 and P-521.
 *
 * <p>Providers belong to the whole JVM, so only a process that runs nothing but a node may install this one.
 */
final class NativeCurves extends Provider {

    static final String NAME = "QuorateNativeCurves";

    private static final long serialVersionUID = 1;
    private static final Logger log = LoggerFactory.getLogger(NativeCurves.class);
    private static final String JDK = "SunEC";
    private static final String WORK_DIRECTORY = "org.conscrypt.native.workdir";

    private NativeCurves(Provider library) {
        super(NAME, "1", "ECDH and ECDSA signing by " + library.getName());
        putService(new Borrowed(this, library.getService("KeyPairGenerator", "EC")));
        putService(new Borrowed(this, library.getService("KeyAgreement", "ECDH")));
        putService(new Borrowed(this, library.getService("Signature", "SHA256withECDSA")));
    }

    /** Takes precedence over the JDK's provider, unless the operator has chosen another one or the library does not load. */
    static void install() {
        install(NativeCurves::loadConscrypt);
    }

    /** Unpacks the library where it is deleted even after a crash, unless the operator has chosen its place. */
    private static Provider loadConscrypt() {
        if (System.getProperty(WORK_DIRECTORY) != null) {
            return Conscrypt.newProvider();
        }
        try (TemporaryDirectory directory = TemporaryDirectory.create()) {
            System.setProperty(WORK_DIRECTORY, directory.path().toString());
            return Conscrypt.newProvider();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            System.clearProperty(WORK_DIRECTORY);
        }
    }

    static synchronized void install(Supplier<Provider> library) {
        try {
            Provider preferred = KeyAgreement.getInstance("ECDH").getProvider();
            if (preferred.getName().equals(JDK)) {
                int position = Arrays.asList(Security.getProviders()).indexOf(preferred) + 1;
                Security.insertProviderAt(new NativeCurves(library.get()), position);
            }
        } catch (GeneralSecurityException | LinkageError | RuntimeException e) {
            log.info(
                    "HTTPS handshakes use the JDK's slower arithmetic, because Conscrypt does not load: {}",
                    e.toString());
        }
    }

    /** A service of the library that takes only private keys. The JDK passes any other key to the next provider. */
    private static final class Borrowed extends Service {

        private final Service original;

        Borrowed(Provider provider, Service original) {
            super(provider, original.getType(), original.getAlgorithm(), original.getClassName(), List.of(), null);
            this.original = original;
        }

        @Override
        public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
            return original.newInstance(parameter);
        }

        @Override
        public boolean supportsParameter(Object key) {
            return key instanceof PrivateKey && original.supportsParameter(key);
        }
    }
}
