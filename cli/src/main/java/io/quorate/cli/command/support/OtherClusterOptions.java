package io.quorate.cli.command.support;

import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.cluster.metadata.NodeInfo;
import io.quorate.statemachine.raft.TlsFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The credentials for a command's second cluster. A mixin. The first cluster's certificate serves there too by default, because a node
 * cannot reuse a certificate that it was shown. It could reuse a token, so that goes only to the cluster that it was given for.
 */
public final class OtherClusterOptions {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--other-token-file",
            paramLabel = "FILE",
            description = "Access token for the other cluster, which never gets that of --token-file. Default: none")
    private Path tokenFile;

    @Option(
            names = "--other-tls-ca",
            paramLabel = "FILE",
            description = "The certificate authority of the other cluster. Default: that of --tls-ca")
    private Path trusted;

    @Option(
            names = "--other-tls-cert",
            paramLabel = "FILE",
            description = "The client certificate for the other cluster. Default: that of --tls-cert")
    private Path certificate;

    @Option(
            names = "--other-tls-key",
            paramLabel = "FILE",
            description = "The private key of --other-tls-cert. Default: that of --tls-key")
    private Path key;

    /** Reads the credentials for these nodes. If they all belong to the first cluster, they get its token by default. */
    public OtherCluster resolve(ClusterOptions first, List<String> nodes, Output output) {
        Credentials own = first.credentials();
        CredentialReader reader = new CredentialReader(spec.commandLine(), "--other-");
        Optional<TlsFiles> tls = tls(reader, own.tls());
        Optional<AccessToken> token = Optional.ofNullable(tokenFile).map(file -> reader.token(file, tls.isPresent()));
        if (token.isEmpty() && own.token().isPresent()) {
            if (trusted == null && belongTo(first, nodes)) {
                token = own.token();
            } else if (tls.filter(TlsFiles::mutual).isEmpty()) {
                output.note(
                        "the token is not sent to " + String.join(",", nodes)
                                + ", which the first cluster does not list as its nodes; pass --other-token-file if they need one");
            }
        }
        return new OtherCluster(first, nodes, new Credentials(tls, token));
    }

    private Optional<TlsFiles> tls(CredentialReader reader, Optional<TlsFiles> first) {
        Path authority = trusted == null ? first.map(TlsFiles::trusted).orElse(null) : trusted;
        Optional<TlsFiles> inherited = first.filter(files -> files.mutual() && certificate == null && key == null);
        return reader.tls(
                authority,
                inherited.map(TlsFiles::certificate).orElse(certificate),
                inherited.map(TlsFiles::privateKey).orElse(key));
    }

    /** Only the first cluster is asked, because any other node could claim to belong to it. */
    private static boolean belongTo(ClusterOptions first, List<String> nodes) {
        List<String> unknown = new ArrayList<>(nodes);
        unknown.removeAll(first.servers());
        return unknown.isEmpty()
                || first.admin(line -> {}, admin -> admin.typed().nodes()).stream()
                        .filter(NodeInfo::isRegistered)
                        .map(NodeInfo::address)
                        .toList()
                        .containsAll(unknown);
    }
}
