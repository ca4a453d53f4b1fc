package io.quorate.cli.command.support;

import io.quorate.server.tls.TlsException;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.raft.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * Reads and checks the credentials that a command's options name. Each method throws a {@link ParameterException} that names the option.
 *
 * @param prefix what the options' names begin with, before {@code tls-ca} or {@code token-file}
 */
record CredentialReader(CommandLine command, String prefix) {
    /** Each path is null if its option was not given. */
    Optional<TlsFiles> tls(Path trusted, Path certificate, Path key) {
        if ((certificate == null) != (key == null)) {
            throw new ParameterException(command, prefix + "tls-cert and " + prefix + "tls-key go together");
        }
        if (trusted == null && key != null) {
            throw new ParameterException(
                    command, prefix + "tls-cert without " + prefix + "tls-ca: whose certificates shall be trusted?");
        }
        if (trusted == null) {
            return Optional.empty();
        }
        try {
            TlsMaterial.loadTrusted(trusted);
            if (key == null) {
                return Optional.of(TlsFiles.trusting(trusted));
            }
            TlsFiles files = new TlsFiles(certificate, key, trusted, true);
            TlsMaterial.load(files);
            return Optional.of(files);
        } catch (TlsException e) {
            String option = switch (e.part()) {
                case CERTIFICATE -> "tls-cert";
                case KEY -> "tls-key";
                case CA -> "tls-ca";
            };
            throw new ParameterException(command, prefix + option + ": " + e.getMessage(), e);
        }
    }

    AccessToken token(Path file, boolean tls) {
        String source = prefix + "token-file";
        requireTls(source, tls);
        try {
            return AccessToken.read(file);
        } catch (IOException e) {
            String why = file.toString().contains(AccessToken.PREFIX)
                    ? "cannot be read; give the name of a file, not the token"
                    : Failures.text(e);
            throw new ParameterException(command, source + ": " + why);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command, source + ": " + e.getMessage(), e);
        }
    }

    AccessToken token(String variable, String text, boolean tls) {
        requireTls(variable, tls);
        try {
            return AccessToken.of(text);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command, variable + ": " + e.getMessage(), e);
        }
    }

    private void requireTls(String source, boolean tls) {
        if (!tls) {
            throw new ParameterException(
                    command, source + " needs " + prefix + "tls-ca: a token is never sent in plain text");
        }
    }
}
