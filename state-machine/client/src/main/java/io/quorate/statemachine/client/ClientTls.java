package io.quorate.statemachine.client;

import io.quorate.topology.api.Stable;
import java.nio.file.Path;

/** The PEM files with which a client connects over TLS. A node's {@code TlsFiles} are such files, too. */
@Stable
public interface ClientTls {
    /** Returns the files of a client that presents a certificate. Its key must not be encrypted. */
    static ClientTls of(Path certificate, Path privateKey, Path trusted) {
        return new ClientPemFiles(certificate, privateKey, trusted, true);
    }

    /** Returns the files of a client that verifies nodes and presents no certificate, such as one with a token. */
    static ClientTls trusting(Path authorities) {
        return new ClientPemFiles(authorities, authorities, authorities, false);
    }

    /** Returns the client's certificate chain. */
    Path certificate();

    /** Returns the key of that certificate. */
    Path privateKey();

    /** Returns the certificates of the authorities that the client trusts. */
    Path trusted();

    /** Returns true if the client presents its certificate. */
    boolean mutual();
}
