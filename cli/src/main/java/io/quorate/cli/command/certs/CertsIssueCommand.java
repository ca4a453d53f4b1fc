package io.quorate.cli.command.certs;

import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Issues a certificate from an existing authority. */
@Command(
        name = "issue",
        description = {
            "Issues a certificate and a key for one more node or client.",
            "",
            "The common name is HOLDER. Only you can read the key, and no file is overwritten."
        },
        footer = {"  quorate certs issue tls ann", "  quorate certs issue tls n4 --hosts db4.example.org,10.0.0.4"})
final class CertsIssueCommand implements Callable<Integer> {
    @Mixin
    private Output output;

    @Mixin
    private CertificateArguments certificate;

    @Option(
            names = "--hosts",
            paramLabel = "HOST",
            split = ",",
            description = "The names and IP addresses of a node. Default: none, for a client.")
    private List<String> hosts = new ArrayList<>();

    @Override
    public Integer call() throws IOException, GeneralSecurityException {
        List<String> names = hosts.stream().map(CertsInitCommand::checkHost).toList();
        TrialAuthority authority = certificate.authority();
        TrialAuthority.Issued issued = authority.issue(certificate.holder(), names, certificate.lifetime());
        CredentialFiles files = new CredentialFiles();
        files.add(certificate.file(".crt"), issued.certificate());
        files.addSecret(certificate.file(".key"), issued.key());
        certificate.report(
                output,
                authority,
                files.write(),
                "Give '" + certificate.holder() + "' " + (names.isEmpty() ? "a role" : "the role node")
                        + " in the access file of every node.");
        return ExitCode.OK.status();
    }
}
