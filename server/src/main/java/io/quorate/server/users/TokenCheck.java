package io.quorate.server.users;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyType;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.Issuer;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** Checks a JSON Web Token as RFC 8725 and RFC 9068 ask. No reason quotes the token's text, which any stranger can choose. */
final class TokenCheck {
    /** How far the provider's clock may be ahead. Expiry has no such margin, because a client can renew its token. */
    static final Duration CLOCK_SKEW = Duration.ofSeconds(60);

    private static final int MIN_RSA_BITS = 2048;

    /** None has a shared secret, so a public key can never serve as one. */
    private static final List<JWSAlgorithm> ALGORITHMS = List.of(
            JWSAlgorithm.RS256,
            JWSAlgorithm.RS384,
            JWSAlgorithm.RS512,
            JWSAlgorithm.PS256,
            JWSAlgorithm.PS384,
            JWSAlgorithm.PS512,
            JWSAlgorithm.ES256,
            JWSAlgorithm.ES384,
            JWSAlgorithm.ES512,
            JWSAlgorithm.EdDSA,
            new JWSAlgorithm("Ed25519")); // The Nimbus of a Spring application may lack this constant.

    /** A provider signs other things with the same keys, such as the notice of a logout. */
    private static final Set<String> TYPES = Set.of("jwt", "application/jwt", "at+jwt", "application/at+jwt");

    private TokenCheck() {}

    static TokenVerdict of(String token, AccessPolicy policy, Function<Issuer, IssuerKeys> keys, Instant now) {
        try {
            JWT parsed = JWTParser.parse(token);
            if (!(parsed instanceof SignedJWT signed)
                    || !ALGORITHMS.contains(signed.getHeader().getAlgorithm())) {
                return new TokenVerdict.Invalid("the token's algorithm is not one of " + ALGORITHMS);
            }
            JWTClaimsSet claims = signed.getJWTClaimsSet();
            Optional<Issuer> issuer = Optional.ofNullable(claims.getIssuer()).flatMap(policy::issuerOf);
            if (issuer.isEmpty()) {
                return new TokenVerdict.Invalid("the token's issuer ('iss') is not in the node's access policy");
            }
            IssuerKeys source = keys.apply(issuer.get());
            JWKSet known = source.known();
            Optional<String> unverified = flawOfSignature(signed, known);
            if (unverified.isPresent()) {
                return new TokenVerdict.Unverified(source, unverified.get());
            }
            Optional<String> flaw = flawOfPurpose(signed.getHeader(), claims, issuer.get())
                    .or(() -> flawOfRange(signed.getPayload().toJSONObject()))
                    .or(() -> flawOfTimes(claims, now));
            if (flaw.isPresent()) {
                return new TokenVerdict.Invalid(flaw.get());
            }
            return valid(claims, issuer.get(), policy, source, known);
        } catch (ParseException | RuntimeException malformed) { // The parser lets some of its helpers' exceptions out.
            return new TokenVerdict.Invalid("the token is neither a known one nor a well-formed JSON Web Token");
        }
    }

    private static TokenVerdict valid(
            JWTClaimsSet claims, Issuer issuer, AccessPolicy policy, IssuerKeys source, JWKSet known) {
        try {
            return new TokenVerdict.Valid(
                    issuer.callerOf(claims.getSubject(), claim -> valuesOf(claims, claim)),
                    claims.getExpirationTime().toInstant(),
                    policy,
                    source,
                    known);
        } catch (IllegalArgumentException e) {
            return new TokenVerdict.Invalid("the token names no valid user: " + e.getMessage());
        }
    }

    private static Optional<String> flawOfSignature(SignedJWT token, JWKSet known) {
        JWSAlgorithm algorithm = token.getHeader().getAlgorithm();
        // Nimbus' own matcher also demands the header's thumbprint of a certificate, which a provider need not publish.
        JWKMatcher fitting = new JWKMatcher.Builder()
                .keyType(KeyType.forAlgorithm(algorithm))
                .keyID(token.getHeader().getKeyID())
                .keyUses(KeyUse.SIGNATURE, null)
                .algorithms(algorithm, null)
                .build();
        List<JWK> candidates = new JWKSelector(fitting).select(known);
        if (candidates.isEmpty()) {
            return Optional.of("the issuer has no key with the token's 'kid' and algorithm");
        }
        List<JWK> strong = candidates.stream()
                .filter(key -> !(key instanceof RSAKey) || key.size() >= MIN_RSA_BITS)
                .toList();
        if (strong.isEmpty()) {
            return Optional.of("the token's key has fewer than " + MIN_RSA_BITS + " bits");
        }
        return strong.stream().anyMatch(key -> verifies(token, key))
                ? Optional.empty()
                : Optional.of("the token's signature is wrong");
    }

    private static boolean verifies(SignedJWT token, JWK key) {
        try {
            return token.verify(new DefaultJWSVerifierFactory()
                    .createJWSVerifier(token.getHeader(), ((AsymmetricJWK) key).toPublicKey()));
        } catch (JOSEException unsuitableKey) {
            return false;
        }
    }

    private static Optional<String> flawOfPurpose(JWSHeader header, JWTClaimsSet claims, Issuer issuer) {
        if (header.getType() != null
                && !TYPES.contains(header.getType().getType().toLowerCase(Locale.ROOT))) {
            return Optional.of("the token's type ('typ') is not that of an access token or an ID token");
        } else if (!claims.getAudience().contains(issuer.audience())) {
            return Optional.of("the token's audience ('aud') is not '" + issuer.audience() + "'");
        } else if (claims.getClaim("cnf") != null) {
            return Optional.of("the token is bound to a key ('cnf'), and the node accepts only bearer tokens");
        }
        return claims.getSubject() == null ? Optional.of("the token has no subject ('sub')") : Optional.empty();
    }

    /** Nimbus converts seconds to milliseconds without a check for overflow. */
    private static Optional<String> flawOfRange(Map<String, Object> payload) {
        return Stream.of("exp", "nbf", "iat")
                .filter(name -> payload.get(name) instanceof Number seconds
                        && Math.abs(seconds.doubleValue()) > Long.MAX_VALUE / 1000)
                .findFirst()
                .map(name -> "the token's time '" + name + "' is out of range");
    }

    private static Optional<String> flawOfTimes(JWTClaimsSet claims, Instant now) {
        if (claims.getExpirationTime() == null) {
            return Optional.of("the token has no time of expiry ('exp')");
        }
        return flawOfExpiry(claims.getExpirationTime().toInstant(), now)
                .or(() -> Stream.concat(
                                Stream.ofNullable(claims.getNotBeforeTime()), Stream.ofNullable(claims.getIssueTime()))
                        .map(Date::toInstant)
                        .filter(from -> from.isAfter(now.plus(CLOCK_SKEW)))
                        .findFirst()
                        .map(from -> "the token is not valid before " + from + ", and the node's time is " + now));
    }

    static Optional<String> flawOfExpiry(Instant expiry, Instant now) {
        return now.isBefore(expiry)
                ? Optional.empty()
                : Optional.of("the token expired at " + expiry + ", and the node's time is " + now);
    }

    /** The claim {@code scope} is one text, with spaces between its values (RFC 8693, section 4.2). */
    private static List<String> valuesOf(JWTClaimsSet claims, String name) {
        Object value = find(claims.toJSONObject(), name);
        if (name.equals("scope") && value instanceof String scopes) {
            return Stream.of(scopes.split(" ")).filter(each -> !each.isEmpty()).toList();
        }
        Stream<?> values = value instanceof List<?> list ? list.stream() : Stream.ofNullable(value);
        return values.filter(each -> each instanceof String || each instanceof Number || each instanceof Boolean)
                .map(String::valueOf)
                .toList();
    }

    /** A name with dots is first tried whole, because providers use addresses as names. Returns null if the claim is absent. */
    private static Object find(Map<?, ?> object, String name) {
        int dot = name.indexOf('.');
        return !object.containsKey(name) && dot > 0 && object.get(name.substring(0, dot)) instanceof Map<?, ?> nested
                ? find(nested, name.substring(dot + 1))
                : object.get(name);
    }
}
