package io.quorate.cli.command.certs;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes a bearer token. */
@Command(
        name = "token",
        description = {
            "Writes a new access token to a file, and prints its entry for the nodes' access file.",
            "",
            "The entry holds only the token's hash. Add it under 'tokens' on every node; no restart is needed. Commands take the token with --token-file."
        },
        footer = "  quorate certs token shop --role writer --save shop.token >> tls/access.yaml")
final class CertsTokenCommand implements Callable<Integer> {
    @Mixin
    private Output output;

    @Parameters(paramLabel = "HOLDER", description = "The name that the audit log gives its holder.")
    private String holder;

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            defaultValue = "reader",
            description = "reader, writer or operator. Default: ${DEFAULT-VALUE}")
    private AccessRole role;

    @Option(
            names = "--save",
            paramLabel = "FILE",
            required = true,
            converter = Converters.OutputFile.class,
            description = "A new file for the token, which only you can read.")
    private Path file;

    @Override
    public Integer call() throws IOException {
        AccessToken token = AccessToken.generate();
        try {
            AccessPolicy.builder().token(holder, role, token.sha256());
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        }
        CredentialFiles files = new CredentialFiles();
        files.addSecret(file, token.secret() + "\n");
        files.write();
        output.print(
                new TreeMap<>(Map.of(
                        "name", holder, "role", role.toString(), "sha256", token.sha256(), "file", file.toString())),
                "  - {name: '%s', role: %s, sha256: '%s'}".formatted(holder, role, token.sha256()));
        return ExitCode.OK.status();
    }
}
