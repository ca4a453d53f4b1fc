package io.quorate.cli.command.certs;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.access.ShardRoles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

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
            names = "--only-shards",
            converter = ShardPattern.class,
            paramLabel = "PATTERN",
            split = ",",
            description =
                    "Give the role only on these shards: names, or prefixes that end in *. Default: the whole cluster.")
    private List<String> shards;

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
        Map<String, AccessRole> roles = new TreeMap<>();
        if (shards != null) {
            shards.forEach(pattern -> roles.put(pattern, role));
            if (roles.isEmpty()) {
                throw new CommandFailure(ExitCode.USAGE, "--only-shards names no shard");
            }
        }
        try {
            AccessPolicy.builder().token(holder, role, token.sha256());
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        }
        CredentialFiles files = new CredentialFiles();
        files.addSecret(file, token.secret() + "\n");
        files.write();
        Map<String, Object> result =
                new TreeMap<>(Map.of("name", holder, "sha256", token.sha256(), "file", file.toString()));
        String grant = "role: " + role;
        if (roles.isEmpty()) {
            result.put("role", role.toString());
        } else {
            result.put(
                    "shards",
                    roles.keySet().stream().collect(Collectors.toMap(pattern -> pattern, pattern -> role.toString())));
            grant = roles.keySet().stream()
                    .map(pattern -> "'" + pattern + "': " + role)
                    .collect(Collectors.joining(", ", "shards: {", "}"));
        }
        output.print(
                result,
                String.format(Locale.ROOT, "  - {name: '%s', %s, sha256: '%s'}", holder, grant, token.sha256()));
        return ExitCode.OK.status();
    }

    static final class ShardPattern implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            try {
                new ShardRoles(Map.of(text, AccessRole.READER));
                return text;
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
