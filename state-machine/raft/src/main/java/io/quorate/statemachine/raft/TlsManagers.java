package io.quorate.statemachine.raft;

import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.client.tls.Expiry;
import io.quorate.statemachine.client.tls.FileKeyManager;
import io.quorate.statemachine.client.tls.FileTrustManager;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.com.google.common.collect.MapMaker;

/**
 * The key and trust managers of a {@link TlsFiles} instance. All ports and channels that are given the same instance share them, so
 * that a channel opened in the middle of a renewal still has the previous certificates. They live as long as the instance does.
 * Thread-safe.
 */
public final class TlsManagers {
    private static final Map<TlsFiles, FileKeyManager> KEYS =
            new MapMaker().weakKeys().makeMap();
    private static final Map<TlsFiles, FileTrustManager> TRUST =
            new MapMaker().weakKeys().makeMap();

    private TlsManagers() {}

    /** @throws io.quorate.statemachine.client.tls.TlsFileException if the certificate and the key have never been usable */
    public static FileKeyManager keys(TlsFiles files) {
        return KEYS.computeIfAbsent(files, given -> new FileKeyManager(given.certificate(), given.privateKey()));
    }

    /** @throws io.quorate.statemachine.client.tls.TlsFileException if the trusted certificates have never been usable */
    public static FileTrustManager trust(TlsFiles files) {
        return TRUST.computeIfAbsent(files, given -> new FileTrustManager(given.trusted()));
    }

    /** @throws IllegalArgumentException unless the policy gives the role node to the certificate in use */
    public static void requireNodeRole(TlsFiles files, AccessPolicy policy) {
        Caller self = policy.ofCertificate(keys(files).chain().get(0).getSubjectX500Principal());
        if (!self.has(AccessRole.NODE)) {
            throw new IllegalArgumentException(
                    "the access policy does not give the role node to this node's own certificate, " + self.name());
        }
    }

    /** Returns the expiry of the certificate chain in use. */
    public static Expiry certificateExpiry(TlsFiles files) {
        return Expiry.ofChain(keys(files).chain());
    }

    /** Returns the expiry of the authority in use. */
    public static Expiry authorityExpiry(TlsFiles files) {
        return Expiry.ofAuthority(keys(files).chain(), trust(files).trusted());
    }

    /** Returns a warning for each of the two that has expired or will soon. */
    public static List<String> expiryWarnings(TlsFiles files, Instant now) {
        return Stream.of(certificateExpiry(files), authorityExpiry(files))
                .flatMap(expiry -> expiry.warning(now).stream())
                .toList();
    }
}
