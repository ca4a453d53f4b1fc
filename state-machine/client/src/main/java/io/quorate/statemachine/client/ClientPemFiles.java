package io.quorate.statemachine.client;

import java.nio.file.Path;
import java.util.Objects;

/** What the factories of {@link ClientTls} return. */
record ClientPemFiles(Path certificate, Path privateKey, Path trusted, boolean mutual) implements ClientTls {
    ClientPemFiles {
        Objects.requireNonNull(certificate, "certificate");
        Objects.requireNonNull(privateKey, "privateKey");
        Objects.requireNonNull(trusted, "trusted");
    }
}
