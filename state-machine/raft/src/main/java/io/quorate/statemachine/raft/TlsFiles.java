package io.quorate.statemachine.raft;

import io.quorate.statemachine.client.ClientTls;
import io.quorate.topology.api.Stable;
import java.nio.file.Path;
import java.util.Objects;

/**
 * TLS by files in PEM format, for consensus, clients and operators alike. Renewed files are used for new connections without a restart;
 * while they are incomplete or do not match, the previous ones stay in use.
 *
 * @param certificate chain of this node
 * @param privateKey its unencrypted key in PKCS#8, PKCS#1 or SEC1 form: RSA, or EC on P-256 or P-384
 * @param trusted certificates of the authorities whose peers are trusted
 * @param mutual true if clients and peers must show a certificate, too
 */
@Stable
public record TlsFiles(Path certificate, Path privateKey, Path trusted, boolean mutual) implements ClientTls {
    /** The one version of TLS that servers speak. */
    public static final String PROTOCOL = "TLSv1.3";

    public TlsFiles {
        Objects.requireNonNull(certificate, "certificate");
        Objects.requireNonNull(privateKey, "privateKey");
        Objects.requireNonNull(trusted, "trusted");
    }

    /** Returns the settings of a client that verifies nodes and shows no certificate, such as one with a token. */
    public static TlsFiles trusting(Path authorities) {
        return new TlsFiles(authorities, authorities, authorities, false);
    }
}
