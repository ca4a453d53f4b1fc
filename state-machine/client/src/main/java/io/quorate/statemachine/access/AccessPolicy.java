package io.quorate.statemachine.access;

import io.quorate.topology.ShardId;
import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.CallerText;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/**
 * Gives roles or permissions to certificates, by their common name, and to tokens, by their hash, and permissions to the users of
 * issuers. Everyone else has none. Immutable.
 */
@Stable
public final class AccessPolicy {
    private static final String ANY = "*";

    private record Grant(Optional<AccessRole> role, ShardRoles shards, Map<ShardId, RoutePermissions> routes) {
        static final Grant NONE = new Grant(Optional.empty(), ShardRoles.NONE, Map.of());

        /** A lower role on a shard, or permissions beside a role, would look like a restriction without being one. */
        Grant {
            if (!routes.isEmpty() && (role.isPresent() || !shards.equals(ShardRoles.NONE))) {
                throw new IllegalArgumentException("permissions on routes cannot restrict a role; remove one of them");
            }
            if (role.filter(AccessRole::isForOtherClusters).isPresent()) {
                throw new IllegalArgumentException("the role " + role.get()
                        + " can be given only to certificates on single shards, as in shards: {'east-*': {orders: "
                        + role.get() + "}}");
            }
            shards.byPattern().forEach((pattern, own) -> {
                if (role.isPresent() && role.get() != own && role.get().includes(own)) {
                    throw new IllegalArgumentException("the role " + own + " on '" + pattern
                            + "' cannot restrict the role " + role.get() + " on the whole cluster; remove one of them");
                }
            });
        }

        Caller heldBy(String name) {
            return new Caller(name, true, role, shards, routes, Optional.empty(), Optional.empty());
        }
    }

    private final Map<String, Grant> certificates;
    /** The callers by the hashes of their tokens, in hexadecimal. */
    private final Map<String, Caller> tokens;

    /** By the value of {@code iss}. */
    private final Map<String, Issuer> issuers;

    private AccessPolicy(Builder builder) {
        this.issuers = Map.copyOf(builder.issuers);
        this.certificates = Map.copyOf(builder.certificates);
        this.tokens = Map.copyOf(builder.tokens);
    }

    public static Builder builder() {
        return new Builder();
    }

    /**
     * Identifies the subject of a certificate that TLS has verified. It has a role only if it has exactly one common name, and if a handler
     * could not take that for a {@link User}'s.
     */
    @Internal
    public Caller ofCertificate(X500Principal subject) {
        return commonName(subject)
                .flatMap(name -> NamePatterns.best(certificates.keySet(), name)
                        .map(certificates::get)
                        .filter(grant ->
                                !CallerText.isUser(name) || grant.role().equals(Optional.of(AccessRole.NODE))))
                .orElse(Grant.NONE)
                .heldBy(subject.getName());
    }

    /** Identifies the holder of a token. The time that this takes does not depend on how much of the token is right. */
    @Internal
    public Caller ofToken(String secret) {
        return ofTokenHash(AccessToken.hash(secret));
    }

    /** Identifies the holder of a token that another cluster has verified. */
    @Internal
    public Caller ofTokenHash(byte[] hash) {
        // The time of the look-up can reveal a part of a hash, from which no token follows.
        Caller found = tokens.get(HexFormat.of().formatHex(hash));
        return found != null ? found : new Caller("unknown token", false, Optional.empty());
    }

    /** Returns the issuer whose tokens have this value of {@code iss}. */
    @Internal
    public Optional<Issuer> issuerOf(String iss) {
        return Optional.ofNullable(issuers.get(iss));
    }

    @Internal
    public List<Issuer> issuers() {
        return List.copyOf(issuers.values());
    }

    /** Returns the hashes of all tokens that have a caller's name, in hexadecimal; none for a certificate. */
    @Internal
    public List<String> tokenHashesOf(Caller caller) {
        return tokens.entrySet().stream()
                .filter(token -> token.getValue().name().equals(caller.name()))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    static Map<ShardId, RoutePermissions> checkedRoutes(Map<String, RoutePermissions> routes) {
        if (routes.isEmpty()) {
            throw new IllegalArgumentException("list at least one route");
        }
        if (routes.containsKey(ShardId.METADATA.value())) {
            throw new IllegalArgumentException("the shard 'meta' is open only to roles on the whole cluster");
        }
        Map<ShardId, RoutePermissions> named = new HashMap<>();
        routes.forEach((route, permissions) -> named.put(routeName(route), permissions));
        return Map.copyOf(named);
    }

    private static ShardId routeName(String text) {
        try {
            return new ShardId(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + text + "' is not the name of a route, such as 'market'", e);
        }
    }

    static String checkedTokenName(String name) {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}")) {
            throw new IllegalArgumentException(
                    "a token's name has 1 to 64 letters, digits and characters of ._@-, and starts with a letter or digit");
        }
        return name;
    }

    static Optional<String> commonName(X500Principal subject) {
        try {
            List<Rdn> names = new LdapName(subject.getName())
                    .getRdns().stream()
                            .filter(part -> part.toAttributes().get("CN") != null)
                            .toList();
            return names.size() == 1 && names.get(0).size() == 1 && names.get(0).getValue() instanceof String name
                    ? Optional.of(name)
                    : Optional.empty();
        } catch (InvalidNameException unreadable) {
            return Optional.empty();
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AccessPolicy policy
                && certificates.equals(policy.certificates)
                && tokens.equals(policy.tokens)
                && issuers.equals(policy.issuers);
    }

    @Override
    public int hashCode() {
        return Objects.hash(certificates, tokens, issuers);
    }

    @Override
    public String toString() {
        return "AccessPolicy[certificates=" + certificates.size() + ", tokens=" + tokens.size()
                + (issuers.isEmpty() ? "" : ", issuers=" + issuers.size()) + "]";
    }

    /** Collects the entries of a policy. Its methods throw {@link IllegalArgumentException} for invalid or repeated entries. */
    public static final class Builder {
        private final Map<String, Grant> certificates = new HashMap<>();
        private final Map<String, Caller> tokens = new HashMap<>();
        private final Map<String, Issuer> issuers = new HashMap<>();

        private Builder() {}

        /**
         * Gives a role to the certificates that have a common name. A name that ends in {@code *} stands for all names with that
         * prefix. An exact name takes precedence, then the longest prefix.
         */
        public Builder certificate(String commonName, AccessRole role) {
            Grant before = grantOf(commonName);
            if (before.role().isPresent()) {
                throw new IllegalArgumentException("certificate '" + commonName + "' is listed twice");
            }
            certificates.put(commonName, new Grant(Optional.of(role), before.shards(), before.routes()));
            return this;
        }

        /**
         * Gives roles on single shards to the certificates that have a common name or a prefix. They add to a role that {@link
         * #certificate} gives to the same name, but not to that of a shorter prefix.
         */
        public Builder certificateOnShards(String commonName, ShardRoles shards) {
            Grant before = grantOf(commonName);
            if (!before.shards().equals(ShardRoles.NONE)) {
                throw new IllegalArgumentException("the shards of certificate '" + commonName + "' are listed twice");
            }
            certificates.put(commonName, new Grant(before.role(), shards, before.routes()));
            return this;
        }

        /**
         * Limits the certificates that have a common name or a prefix to some requests. That name can have no role.
         *
         * @param routes the permissions by the name of a route, or of a single shard
         */
        public Builder certificateOnRoutes(String commonName, Map<String, RoutePermissions> routes) {
            Grant before = grantOf(commonName);
            if (!before.routes().isEmpty()) {
                throw new IllegalArgumentException("the routes of certificate '" + commonName + "' are listed twice");
            }
            certificates.put(commonName, new Grant(before.role(), before.shards(), checkedRoutes(routes)));
            return this;
        }

        private Grant grantOf(String commonName) {
            int wildcard = commonName.indexOf(ANY);
            if (commonName.isBlank()
                    || commonName.startsWith("CN=")
                    || wildcard >= 0 && wildcard < commonName.length() - 1) {
                throw new IllegalArgumentException(
                        "'" + commonName + "' is neither a common name, such as 'n1', nor a prefix, such as 'node-*'");
            }
            return certificates.getOrDefault(commonName, Grant.NONE);
        }

        /**
         * Gives a role to a token. Several tokens may share a name, as during a rotation.
         *
         * @param name what the audit log calls its holder
         * @param sha256 its {@link AccessToken#sha256 hash}
         */
        public Builder token(String name, AccessRole role, String sha256) {
            return token(name, Optional.of(role), ShardRoles.NONE, sha256);
        }

        /** Gives a token roles on single shards, and optionally one on the whole cluster. */
        public Builder token(String name, Optional<AccessRole> role, ShardRoles shards, String sha256) {
            return token(name, new Grant(role, shards, Map.of()), sha256);
        }

        /**
         * Limits a token to some requests.
         *
         * @param routes the permissions by the name of a route, or of a single shard
         */
        public Builder tokenOnRoutes(String name, Map<String, RoutePermissions> routes, String sha256) {
            return token(name, new Grant(Optional.empty(), ShardRoles.NONE, checkedRoutes(routes)), sha256);
        }

        private Builder token(String name, Grant grant, String sha256) {
            checkedTokenName(name);
            if (grant.role().equals(Optional.of(AccessRole.NODE))) {
                throw new IllegalArgumentException(
                        "token '" + name + "' cannot have the role node; only a certificate can");
            }
            if (!sha256.matches("\\p{XDigit}{64}")) {
                throw new IllegalArgumentException(
                        "token '" + name + "' needs its SHA-256 hash as 64 hexadecimal digits, not the token itself");
            }
            Caller caller = grant.heldBy(CallerNames.TOKEN + name);
            if (tokens.putIfAbsent(sha256.toLowerCase(Locale.ROOT), caller) != null) {
                throw new IllegalArgumentException("the hash of token '" + name + "' is listed twice");
            }
            return this;
        }

        /** Lets the users of an OpenID Connect provider call the HTTP API. */
        public Builder issuer(Issuer issuer) {
            if (!issuer.permitsAnything()) {
                throw new IllegalArgumentException("issuer '" + issuer.name() + "' gives its users no permissions");
            }
            if (issuers.values().stream().anyMatch(other -> other.name().equals(issuer.name()))) {
                throw new IllegalArgumentException(
                        "two issuers have the name '" + issuer.name() + "', which would mix up their users");
            }
            if (issuers.putIfAbsent(issuer.issuer(), issuer) != null) {
                throw new IllegalArgumentException("the issuer " + issuer.issuer() + " is listed twice");
            }
            return this;
        }

        public AccessPolicy build() {
            return new AccessPolicy(this);
        }
    }
}
