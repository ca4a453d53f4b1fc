package io.quorate.cli.command.certs;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.client.tls.FileTrustManager;
import io.quorate.statemachine.client.tls.TlsFileException;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.io.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Renews a certificate. The key stays, so one rename replaces it, and a running node never sees a mismatched pair. */
@Command(
        name = "renew",
        description = {
            "Replaces a certificate with one that has the same key and names, and a new lifetime.",
            "",
            "The certificate may have expired, and its key need not be there. Nodes use the new file without a restart."
        },
        footer = "  quorate certs renew tls n1 --valid-for 90d")
final class CertsRenewCommand implements Callable<Integer> {
    @Mixin
    private Output output;

    @Mixin
    private CertificateArguments certificate;

    @Override
    public Integer call() throws IOException, GeneralSecurityException {
        Path file = certificate.file(".crt");
        TrialAuthority authority = certificate.authority();
        X509Certificate old = read(file);
        if (old.getBasicConstraints() >= 0) {
            throw refusal(file, "belongs to an authority; docs/SECURITY.md says how to replace that");
        }
        if (!authority.hasIssued(old)) {
            throw refusal(file, "was not issued by the authority in its directory");
        }
        if (TextInput.decodeLeniently(Files.readAllBytes(file)).split("-----BEGIN ").length > 2) {
            throw refusal(file, "also holds a key or another certificate, which would be lost");
        }
        replace(file, authority.renew(old, certificate.lifetime()));
        certificate.report(output, authority, List.of(file), "Copy it to its holder, whose key stays the same.");
        return ExitCode.OK.status();
    }

    private static X509Certificate read(Path file) {
        try {
            return new FileTrustManager(file).trusted().get(0);
        } catch (TlsFileException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        }
    }

    private static CommandFailure refusal(Path file, String reason) {
        return new CommandFailure(ExitCode.REFUSED, "nothing was written, because " + file + " " + reason);
    }

    /** Keeps links to the file, and its owner and mode, so that its node can still read it. */
    private static void replace(Path file, String text) throws IOException {
        Path target = file.toRealPath();
        Path next = target.resolveSibling(target.getFileName() + "." + UUID.randomUUID());
        try {
            Files.copy(target, next, StandardCopyOption.COPY_ATTRIBUTES);
            Files.writeString(next, text);
            DurableFiles.syncFile(next);
            Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.syncDirectory(target.getParent());
        } finally {
            Files.deleteIfExists(next);
        }
    }
}
