package io.quorate.cli.node;

import io.quorate.cli.yaml.ConfigSection;
import io.quorate.server.users.HttpCallers;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.Issuer;
import io.quorate.statemachine.access.RoutePermissions;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Reads one entry of {@code issuers} in an access file. */
final class IssuerSection {
    private IssuerSection() {}

    /** @param file the access file, from whose directory a relative path of keys starts */
    static void add(ConfigSection section, Path file, AccessPolicy.Builder builder) {
        Optional<String> name = section.required("name", "what the names of its users begin with", text -> text);
        Optional<String> iss = section.required("issuer", "the value of 'iss' in its tokens", text -> text);
        Optional<String> audience = section.required("audience", "the value of 'aud' in its tokens", text -> text);
        Optional<URI> keys =
                section.required("keys", "its 'jwks_uri', or a file with that content", text -> keys(text, file));
        List<String> claims = section.list("claims", text -> text);
        List<UnaryOperator<Issuer>> grants = new ArrayList<>();
        AccessFile.routes(section, "routes").ifPresent(routes -> grants.add(issuer -> issuer.permitting(routes)));
        section.sections("grants").forEach(grant -> grant(grant).ifPresent(grants::add));
        section.refuseTheRest();
        if (section.isSound()) {
            section.checked("name", section.lineOf("name"), () -> {
                Issuer issuer = Issuer.of(
                                name.orElseThrow(), iss.orElseThrow(), audience.orElseThrow(), keys.orElseThrow())
                        .withClaims(claims.toArray(String[]::new));
                for (UnaryOperator<Issuer> grant : grants) {
                    issuer = grant.apply(issuer);
                }
                return builder.issuer(issuer);
            });
        }
    }

    private static URI keys(String text, Path file) {
        if (text.contains("://")) {
            return URI.create(text);
        }
        Path keys = file.toAbsolutePath().resolveSibling(text).normalize();
        HttpCallers.checkKeyFile(keys);
        return keys.toUri();
    }

    private static Optional<UnaryOperator<Issuer>> grant(ConfigSection section) {
        Optional<String> claim = section.required("claim", "the name of a claim, such as 'groups'", text -> text);
        Optional<String> value = section.required("value", "the value that the claim must have or list", text -> text);
        Optional<Map<String, RoutePermissions>> routes = AccessFile.routes(section, "routes");
        if (!section.names().contains("routes")) {
            section.problem(section.lineOf("claim"), "a grant needs 'routes', as in {market: {commands: [Refund]}}");
        }
        section.refuseTheRest();
        return routes.filter(_ -> claim.isPresent() && value.isPresent())
                .map(listed -> issuer -> issuer.permittingIf(claim.get(), value.get(), listed));
    }
}
