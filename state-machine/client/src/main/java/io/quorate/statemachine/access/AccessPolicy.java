package io.quorate.statemachine.access;

import java.security.MessageDigest;
import java.util.Comparator;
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

/** Gives roles to certificates, by their common name, and to tokens, by their hash. Everyone else has none. Immutable. */
public final class AccessPolicy {
    private static final String ANY = "*";

    private final Map<String, AccessRole> certificates;
    /** The callers by the hashes of their tokens, in hexadecimal. */
    private final Map<String, Caller> tokens;

    private AccessPolicy(Builder builder) {
        this.certificates = Map.copyOf(builder.certificates);
        this.tokens = Map.copyOf(builder.tokens);
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Identifies the subject of a certificate that TLS has verified. It has a role only if it has exactly one common name. */
    public Caller ofCertificate(X500Principal subject) {
        return new Caller(subject.getName(), true, commonName(subject).flatMap(this::roleOf));
    }

    /** Identifies the holder of a token. The time that this takes does not depend on how much of the token is right. */
    public Caller ofToken(String secret) {
        byte[] hash = AccessToken.hash(secret);
        Caller found = new Caller("unknown token", false, Optional.empty());
        for (Map.Entry<String, Caller> token : tokens.entrySet()) {
            if (MessageDigest.isEqual(hash, HexFormat.of().parseHex(token.getKey()))) {
                found = token.getValue();
            }
        }
        return found;
    }

    private Optional<AccessRole> roleOf(String name) {
        return Optional.ofNullable(certificates.get(name)).or(() -> certificates.keySet().stream()
                .filter(pattern -> pattern.endsWith(ANY) && name.regionMatches(0, pattern, 0, pattern.length() - 1))
                .max(Comparator.comparingInt(String::length))
                .map(certificates::get));
    }

    private static Optional<String> commonName(X500Principal subject) {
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
                && tokens.equals(policy.tokens);
    }

    @Override
    public int hashCode() {
        return Objects.hash(certificates, tokens);
    }

    @Override
    public String toString() {
        return "AccessPolicy[certificates=" + certificates.size() + ", tokens=" + tokens.size() + "]";
    }

    /** Collects the entries of a policy. Its methods throw {@link IllegalArgumentException} for invalid or repeated entries. */
    public static final class Builder {
        private final Map<String, AccessRole> certificates = new HashMap<>();
        private final Map<String, Caller> tokens = new HashMap<>();

        private Builder() {}

        /**
         * Gives a role to the certificates that have a common name. A name that ends in {@code *} stands for all names with that
         * prefix. An exact name takes precedence, then the longest prefix.
         */
        public Builder certificate(String commonName, AccessRole role) {
            int wildcard = commonName.indexOf(ANY);
            if (commonName.isBlank()
                    || commonName.startsWith("CN=")
                    || wildcard >= 0 && wildcard < commonName.length() - 1) {
                throw new IllegalArgumentException(
                        "'" + commonName + "' is neither a common name, such as 'n1', nor a prefix, such as 'node-*'");
            }
            if (certificates.putIfAbsent(commonName, Objects.requireNonNull(role, "role")) != null) {
                throw new IllegalArgumentException("certificate '" + commonName + "' is listed twice");
            }
            return this;
        }

        /**
         * Gives a role to a token. Several tokens may share a name, as during a rotation.
         *
         * @param name what the audit log calls its holder
         * @param sha256 its {@link AccessToken#sha256 hash}
         */
        public Builder token(String name, AccessRole role, String sha256) {
            if (!name.matches("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}")) {
                throw new IllegalArgumentException(
                        "a token's name has 1 to 64 letters, digits and characters of ._@-, and starts with a letter or digit");
            }
            if (role == AccessRole.NODE) {
                throw new IllegalArgumentException(
                        "token '" + name + "' cannot have the role node; only a certificate can");
            }
            if (!sha256.matches("\\p{XDigit}{64}")) {
                throw new IllegalArgumentException(
                        "token '" + name + "' needs its SHA-256 hash as 64 hexadecimal digits, not the token itself");
            }
            Caller caller = new Caller("token " + name, true, Optional.of(role));
            if (tokens.putIfAbsent(sha256.toLowerCase(Locale.ROOT), caller) != null) {
                throw new IllegalArgumentException("the hash of token '" + name + "' is listed twice");
            }
            return this;
        }

        public AccessPolicy build() {
            return new AccessPolicy(this);
        }
    }
}
