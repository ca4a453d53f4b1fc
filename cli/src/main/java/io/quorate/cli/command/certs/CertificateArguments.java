package io.quorate.cli.command.certs;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.client.tls.FileKeyManager;
import io.quorate.statemachine.client.tls.TlsFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Names one certificate in the directory of a certificate authority. */
final class CertificateArguments {
    @Parameters(index = "0", paramLabel = "DIR", description = "The directory with ca.crt and ca.key.")
    private Path directory;

    @Parameters(index = "1", paramLabel = "HOLDER", description = "The certificate is HOLDER.crt in that directory.")
    private String holder;

    @Option(
            names = "--valid-for",
            paramLabel = "TIME",
            defaultValue = "365d",
            converter = Converters.PositiveSpan.class,
            description = "How long it lasts, but no longer than the authority. Default: ${DEFAULT-VALUE}")
    private Duration lifetime;

    String holder() {
        if (!holder.matches("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}")) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "HOLDER has 1 to 64 letters, digits and characters of ._@-, and starts with a letter or digit, unlike '"
                            + holder + "'");
        }
        return holder;
    }

    Duration lifetime() {
        return lifetime;
    }

    Path file(String extension) {
        return directory.resolve(holder() + extension);
    }

    TrialAuthority authority() throws GeneralSecurityException {
        Path file = directory.resolve("ca.crt");
        try {
            FileKeyManager files = new FileKeyManager(file, directory.resolve("ca.key"));
            String alias = files.getServerAliases("", null)[0];
            X509Certificate own = files.getCertificateChain(alias)[0];
            if (own.getBasicConstraints() < 0) {
                throw new CommandFailure(ExitCode.USAGE, file + " is not the certificate of an authority");
            }
            return new TrialAuthority(own, files.getPrivateKey(alias), Instant.now());
        } catch (TlsFileException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        }
    }

    void report(Output output, TrialAuthority authority, List<Path> written, String nextStep) {
        List<String> files = written.stream().map(Path::toString).toList();
        String expires = authority.expiryAfter(lifetime).toString();
        output.print(
                new TreeMap<>(Map.of("files", files, "expires", expires)),
                "Wrote " + String.join(" and ", files) + ". The certificate expires at " + expires + ".\n" + nextStep);
    }
}
