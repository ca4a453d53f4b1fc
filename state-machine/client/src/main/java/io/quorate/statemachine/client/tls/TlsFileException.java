package io.quorate.statemachine.client.tls;

import java.nio.file.Path;

/** A certificate or key file cannot be used. The message names the file and the cause. */
public final class TlsFileException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final boolean key;

    private TlsFileException(Path file, String problem, boolean key, Throwable cause) {
        super(file + " " + problem, cause);
        this.key = key;
    }

    static TlsFileException ofCertificates(Path file, String problem, Throwable cause) {
        return new TlsFileException(file, problem, false, cause);
    }

    static TlsFileException ofKey(Path file, String problem, Throwable cause) {
        return new TlsFileException(file, problem, true, cause);
    }

    /** Returns whether the fault is in the private key, rather than in certificates. */
    public boolean isAboutKey() {
        return key;
    }
}
