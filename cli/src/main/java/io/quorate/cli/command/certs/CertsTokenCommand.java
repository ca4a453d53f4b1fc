package io.quorate.cli.command.certs;

import io.quorate.cli.command.support.CommandFailure;
import io.quorate.cli.command.support.Converters;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.command.support.Output;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.access.RoutePermissions;
import io.quorate.statemachine.access.ShardRoles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Makes a bearer token. */
@Command(
        name = "token",
        description = {
            "Writes a new access token to a file, and prints its entry for the nodes' access file.",
            "",
            "The entry holds only the token's hash. Add it under 'tokens' on every node; no restart is needed. Commands take the token with --token-file."
        },
        footer = {
            "  quorate certs token shop --role writer --save shop.token >> tls/access.yaml",
            "  quorate certs token web --route shop --commands Place --save web.token"
        })
final class CertsTokenCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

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
            names = "--route",
            paramLabel = "ROUTE",
            description = "Give no role, but only the listed requests of this route or shard. Default: none")
    private String route;

    @Option(
            names = "--commands",
            paramLabel = "NAME",
            split = ",",
            description = "The commands that it may send. Default: none")
    private List<String> commands = List.of();

    @Option(
            names = "--queries",
            paramLabel = "NAME",
            split = ",",
            description = "The queries that it may send or watch. Default: none")
    private List<String> queries = List.of();

    @Option(
            names = "--outboxes",
            paramLabel = "NAME",
            split = ",",
            description = "The outboxes that it may consume. Default: none")
    private List<String> outboxes = List.of();

    @Option(
            names = "--save",
            paramLabel = "FILE",
            required = true,
            converter = Converters.OutputFile.class,
            description = "A new file for the token, which only you can read.")
    private Path file;

    /** What a token may do, as a field of the result and as the text of its entry. */
    private record Grant(String field, Object value, String entry) {}

    @Override
    public Integer call() throws IOException {
        AccessToken token = AccessToken.generate();
        Grant grant;
        try {
            grant = route == null ? roles(token) : permissions(token);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.USAGE, e.getMessage(), e);
        }
        CredentialFiles files = new CredentialFiles();
        files.addSecret(file, token.secret() + "\n");
        files.write();
        Map<String, Object> result = new TreeMap<>(Map.of(
                "name", holder, "sha256", token.sha256(), "file", file.toString(), grant.field(), grant.value()));
        output.print(
                result,
                String.format(
                        Locale.ROOT,
                        "  - {name: '%s', %s: %s, sha256: '%s'}",
                        holder,
                        grant.field(),
                        grant.entry(),
                        token.sha256()));
        return ExitCode.OK.status();
    }

    private Grant roles(AccessToken token) {
        if (Stream.of("--commands", "--queries", "--outboxes").anyMatch(this::isGiven)) {
            throw new IllegalArgumentException("--commands, --queries and --outboxes need --route");
        }
        AccessPolicy.builder().token(holder, role, token.sha256());
        if (shards == null) {
            return new Grant("role", role.toString(), role.toString());
        }
        Map<String, String> roles = new TreeMap<>();
        shards.forEach(pattern -> roles.put(pattern, role.toString()));
        if (roles.isEmpty()) {
            throw new IllegalArgumentException("--only-shards names no shard");
        }
        return new Grant(
                "shards",
                roles,
                roles.keySet().stream()
                        .map(pattern -> "'" + pattern + "': " + role)
                        .collect(Collectors.joining(", ", "{", "}")));
    }

    private Grant permissions(AccessToken token) {
        if (isGiven("--role") || shards != null) {
            throw new IllegalArgumentException(
                    "--route gives permissions in place of a role; leave out --role and --only-shards");
        }
        if (commands.isEmpty() && queries.isEmpty() && outboxes.isEmpty()) {
            throw new IllegalArgumentException("--route needs --commands, --queries or --outboxes");
        }
        RoutePermissions permissions =
                new RoutePermissions(Set.copyOf(commands), Set.copyOf(queries), Set.copyOf(outboxes));
        AccessPolicy.builder().tokenOnRoutes(holder, Map.of(route, permissions), token.sha256());
        Map<String, List<String>> lists =
                new TreeMap<>(Map.of("commands", commands, "queries", queries, "outboxes", outboxes));
        return new Grant(
                "routes",
                Map.of(route, lists),
                lists.entrySet().stream()
                        .filter(list -> !list.getValue().isEmpty())
                        .map(list -> list.getKey() + ": ['" + String.join("', '", list.getValue()) + "']")
                        .collect(Collectors.joining(", ", "{'" + route + "': {", "}}")));
    }

    private boolean isGiven(String option) {
        return spec.commandLine().getParseResult().hasMatchedOption(option);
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
