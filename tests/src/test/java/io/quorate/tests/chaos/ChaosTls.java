package io.quorate.tests.chaos;

import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.tests.node.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;

/** The mutual TLS that {@code -Dchaos.tls=true} turns on. All nodes and clients of a test JVM share one certificate. */
final class ChaosTls {

    static final Optional<TlsFiles> FILES = Boolean.getBoolean("chaos.tls") ? Optional.of(issue()) : Optional.empty();

    private ChaosTls() {}

    static TlsFiles issue() {
        try {
            Path parent = Files.createDirectories(Path.of("target", "chaos").toAbsolutePath());
            return new Authority(Files.createTempDirectory(parent, "tls"), "chaos").sign("member");
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot make the certificate", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while making the certificate", e);
        }
    }

    /** Returns the lines for a node's file. */
    static String settings() {
        return FILES.map(ChaosTls::settings).orElse("");
    }

    static String settings(TlsFiles files) {
        return "tls: {certificate: '%s', key: '%s', ca: '%s'}%n"
                .formatted(files.certificate(), files.privateKey(), files.trusted());
    }

    static ClientConfig client(List<String> seeds) {
        ClientConfig config = ClientConfig.of(seeds.toArray(String[]::new));
        return FILES.map(config::withTls).orElse(config);
    }
}
