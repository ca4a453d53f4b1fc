package io.quorate.statemachine.access;

import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An OpenID Connect provider whose tokens the HTTP API accepts, and the permissions of its {@link User users}. Its methods throw {@link
 * IllegalArgumentException} for invalid settings. Immutable.
 */
@Stable
public final class Issuer {
    private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.[0-9]{1,3}){3}|\\[::1]");

    private record Source(String name, String issuer, String audience, URI keys) {}

    private record Condition(String claim, String value) {}

    private record Grant(Optional<Condition> condition, Map<ShardId, RoutePermissions> routes) {}

    private final Source source;
    private final Set<String> claims;
    private final List<Grant> grants;

    private Issuer(Source source, Set<String> claims, List<Grant> grants) {
        this.source = source;
        this.claims = claims;
        this.grants = grants;
    }

    /**
     * Returns an issuer whose users have no permissions yet.
     *
     * @param name begins the {@linkplain User#name names} of its users, so it must never change, or pass to another provider
     * @param issuer the exact value of {@code iss} in its tokens
     * @param audience a value that {@code aud} must have
     * @param keys its JSON Web Key Set: an {@code https} address, an {@code http} address on loopback, or a {@code file}
     */
    public static Issuer of(String name, String issuer, String audience, URI keys) {
        CallerNames.checkIssuer(name);
        if (issuer.isBlank() || audience.isBlank()) {
            throw new IllegalArgumentException("issuer '" + name + "' needs its 'iss' and an audience");
        }
        String scheme = Objects.requireNonNullElse(keys.getScheme(), "");
        String host = Objects.requireNonNullElse(keys.getHost(), "");
        boolean safe = scheme.equalsIgnoreCase("https") && !host.isEmpty()
                || scheme.equalsIgnoreCase("http") && LOOPBACK.matcher(host).matches()
                || scheme.equalsIgnoreCase("file") && !keys.isOpaque() && keys.getAuthority() == null;
        if (!safe) {
            throw new IllegalArgumentException("the keys of issuer '" + name + "' must be a file or an https address;"
                    + " plain http is allowed only on loopback, because forged keys would admit any user");
        }
        return new Issuer(new Source(name, issuer, audience, keys), Set.of(), List.of());
    }

    /** Returns this issuer with the claims that handlers see, and that the log keeps. A dot leads into a nested claim. */
    public Issuer withClaims(String... names) {
        Stream.of(names).forEach(User::checkClaimName);
        return new Issuer(source, Set.copyOf(List.of(names)), grants);
    }

    /** Returns this issuer with further permissions for all its users, by the name of a route or of a single shard. */
    public Issuer permitting(Map<String, RoutePermissions> routes) {
        return with(new Grant(Optional.empty(), AccessPolicy.checkedRoutes(routes)));
    }

    /** Returns this issuer with further permissions for the users whose claim has this value, or lists it. */
    public Issuer permittingIf(String claim, String value, Map<String, RoutePermissions> routes) {
        User.checkClaimName(claim);
        return with(new Grant(Optional.of(new Condition(claim, value)), AccessPolicy.checkedRoutes(routes)));
    }

    private Issuer with(Grant grant) {
        return new Issuer(
                source, claims, Stream.concat(grants.stream(), Stream.of(grant)).toList());
    }

    String name() {
        return source.name();
    }

    String issuer() {
        return source.issuer();
    }

    boolean permitsAnything() {
        return !grants.isEmpty();
    }

    @Internal
    public String audience() {
        return source.audience();
    }

    @Internal
    public URI keys() {
        return source.keys();
    }

    /**
     * Returns the holder of a verified token.
     *
     * @param values gives the values of one of the token's claims
     * @throws IllegalArgumentException if the subject and the listed claims make no valid user
     */
    @Internal
    public Caller callerOf(String subject, Function<String, List<String>> values) {
        Map<String, List<String>> listed = new HashMap<>();
        claims.forEach(claim -> listed.put(claim, values.apply(claim)));
        Map<ShardId, RoutePermissions> routes = new HashMap<>();
        for (Grant grant : grants) {
            if (grant.condition()
                    .map(needed -> values.apply(needed.claim()).contains(needed.value()))
                    .orElse(true)) {
                grant.routes().forEach((route, more) -> routes.merge(route, more, RoutePermissions::and));
            }
        }
        return Caller.ofUser(new User(name(), subject, listed), Optional.empty(), routes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Issuer that
                && source.equals(that.source)
                && claims.equals(that.claims)
                && grants.equals(that.grants);
    }

    @Override
    public int hashCode() {
        return Objects.hash(source, claims, grants);
    }

    @Override
    public String toString() {
        return "Issuer[" + name() + "]";
    }
}
