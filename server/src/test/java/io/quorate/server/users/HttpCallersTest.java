package io.quorate.server.users;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import io.quorate.statemachine.access.AccessControl;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.access.Caller;
import io.quorate.statemachine.access.CallerNames;
import io.quorate.statemachine.access.Issuer;
import io.quorate.statemachine.access.Permission;
import io.quorate.statemachine.access.RoutePermissions;
import io.quorate.statemachine.access.User;
import io.quorate.topology.NodeId;
import io.quorate.topology.ShardId;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users' tokens against a provider on loopback. The test moves the clocks, and runs all work on its own thread. */
class HttpCallersTest {
    private static final String ISS = "https://login.example.com";
    private static final ShardId ROUTE = new ShardId("shop");
    private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");
    private static final AccessToken DOTTED = AccessToken.of("a-listed.token.with-two-dots-in-its-text");

    @TempDir
    private Path directory;

    private final AtomicInteger reads = new AtomicInteger();
    private volatile Optional<JWKSet> published;
    private volatile Runnable whileReading = () -> {};
    private Duration elapsed = Duration.ZERO;
    private HttpServer provider;
    private ECKey key;
    private AccessControl access;
    private volatile HttpCallers callers;

    @BeforeEach
    void startTheProviderAndANode() throws IOException, JOSEException {
        key = newKey("first");
        publish(key);
        provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        provider.createContext("/jwks", exchange -> {
            reads.incrementAndGet();
            whileReading.run();
            byte[] body = published.map(JWKSet::toString).orElse("down").getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(published.isPresent() ? 200 : 500, body.length);
            try (exchange) {
                exchange.getResponseBody().write(body);
            }
        });
        provider.start();
        access = new AccessControl(new NodeId("n1"), Optional.of(policyOf(issuer())));
        startNode();
    }

    @AfterEach
    void stopTheProvider() {
        provider.stop(0);
    }

    private void startNode() {
        callers = node(access, false);
        callers.acceptUsers(directory.resolve("keys"));
    }

    private HttpCallers node(AccessControl control, boolean development) {
        return new HttpCallers(
                () -> control,
                development,
                HeapShares.ofJvm(),
                Runnable::run,
                () -> START.plus(elapsed),
                () -> elapsed.toNanos());
    }

    private Issuer issuer() {
        return issuer(
                "login",
                ISS,
                URI.create("http://127.0.0.1:" + provider.getAddress().getPort() + "/jwks"));
    }

    private static Issuer issuer(String name, String iss, URI keys) {
        return Issuer.of(name, iss, "shop", keys)
                .withClaims("tenant", "realm.roles", "scope")
                .permitting(commands("Buy"))
                .permittingIf("groups", "staff", commands("Refund"));
    }

    private static Map<String, RoutePermissions> commands(String name) {
        return Map.of(ROUTE.value(), new RoutePermissions(Set.of(name), Set.of(), Set.of()));
    }

    private static AccessPolicy policyOf(Issuer... issuers) {
        AccessPolicy.Builder policy = AccessPolicy.builder().token("backend", AccessRole.WRITER, DOTTED.sha256());
        List.of(issuers).forEach(policy::issuer);
        return policy.build();
    }

    private static ECKey newKey(String id) throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    }

    private void publish(JWK... keys) {
        published = Optional.of(new JWKSet(List.of(keys)));
    }

    private void pass(Duration time) {
        elapsed = elapsed.plus(time);
        callers.poll();
    }

    private static JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .issuer(ISS)
                .audience(List.of("other", "shop"))
                .subject("ann")
                .expirationTime(at(Duration.ofDays(30)));
    }

    private static Date at(Duration afterStart) {
        return Date.from(START.plus(afterStart));
    }

    private static String sign(JWSHeader.Builder header, JWTClaimsSet.Builder claims, JWSSigner signer)
            throws JOSEException {
        SignedJWT token = new SignedJWT(header.build(), claims.build());
        token.sign(signer);
        return token.serialize();
    }

    private static JWSHeader.Builder header(JWSAlgorithm algorithm, JWK of) {
        return new JWSHeader.Builder(algorithm).keyID(of.getKeyID());
    }

    private static String token(ECKey of, UnaryOperator<JWTClaimsSet.Builder> change) throws JOSEException {
        return sign(header(JWSAlgorithm.ES256, of), change.apply(claims()), new ECDSASigner(of));
    }

    private static String token(ECKey of) throws JOSEException {
        return token(of, claims -> claims);
    }

    private CompletableFuture<Supplier<Identity>> begin(String token) {
        return callers.identify(Optional.empty(), Optional.of("Bearer " + token));
    }

    private Supplier<Identity> holderOf(String token) {
        CompletableFuture<Supplier<Identity>> sender = begin(token);
        if (!sender.isDone()) {
            pass(IssuerKeys.PAUSE);
        }
        return sender.resultNow();
    }

    private Caller accepted(String token) {
        Identity identity = holderOf(token).get();
        assertThat(identity.flaw()).isEmpty();
        return identity.caller();
    }

    private static void assertRefused(Supplier<Identity> holder, boolean passing, String cause) {
        Identity identity = holder.get();
        assertThat(identity.flaw()).as(cause).hasValueSatisfying(flaw -> {
            assertThat(flaw.reason()).contains(cause);
            assertThat(flaw.passing()).as(cause).isEqualTo(passing);
        });
        assertThat(identity.caller().authenticated()).isFalse();
    }

    private void assertInvalid(String token, String cause) {
        assertRefused(holderOf(token), false, cause);
    }

    @Test
    void aUserHasTheListedClaimsAndThePermissionsOfItsGroups() throws JOSEException {
        Caller staff = accepted(token(
                key,
                claims -> claims.claim("tenant", 7)
                        .claim("email", "ann@example.com")
                        .claim("scope", "read write")
                        .claim("realm", Map.of("roles", List.of("a", "b")))
                        .claim("groups", List.of("guests", "staff"))));
        Caller buyer = accepted(token(key, claims -> claims.claim("groups", "staffing")));

        assertThat(staff.user())
                .contains(User.of("login", "ann")
                        .with("tenant", "7")
                        .with("scope", "read", "write")
                        .with("realm.roles", "a", "b"));
        assertThat(staff.hasAnyRole()).isFalse();
        assertThat(staff.routes().get(ROUTE).commands()).containsOnly("Buy", "Refund");
        assertThat(buyer.may(Permission.command("Buy"), ROUTE)).isTrue();
        assertThat(buyer.may(Permission.command("Refund"), ROUTE)).isFalse();
        assertThat(CallerNames.of(accepted(DOTTED.secret()))).contains("backend");
    }

    @Test
    void eachWrongClaimIsRefusedWithItsCause() throws JOSEException {
        Date soon = at(TokenCheck.CLOCK_SKEW.plusMinutes(1));
        assertInvalid(token(key, claims -> claims.issuer(ISS + "/")), "issuer ('iss')");
        assertInvalid(token(key, claims -> claims.issuer(null)), "issuer ('iss')");
        assertInvalid(token(key, claims -> claims.audience("shops")), "audience ('aud') is not 'shop'");
        assertInvalid(token(key, claims -> claims.claim("aud", null)), "audience ('aud')");
        assertInvalid(token(key, claims -> claims.expirationTime(at(Duration.ZERO))), "expired at 2030-01-01");
        assertInvalid(token(key, claims -> claims.expirationTime(null)), "no time of expiry");
        assertInvalid(token(key, claims -> claims.notBeforeTime(soon)), "not valid before");
        assertInvalid(token(key, claims -> claims.issueTime(soon)), "not valid before");
        assertInvalid(token(key, claims -> claims.claim("nbf", 10_000_000_000_000_000L)), "'nbf' is out of range");
        assertInvalid(token(key, claims -> claims.subject(null)), "no subject");
        assertInvalid(token(key, claims -> claims.subject("ann\0tenant\0acme")), "control character");
        assertInvalid(token(key, claims -> claims.claim("tenant", "x".repeat(3000))), "the limit is 2048");
        assertInvalid(token(key, claims -> claims.claim("cnf", Map.of("jkt", "x"))), "bound to a key");
        accepted(token(key, claims -> claims.issueTime(at(TokenCheck.CLOCK_SKEW))));
    }

    @Test
    void eachWrongSignatureIsRefusedWithItsCause() throws JOSEException {
        RSAKey weak = new RSAKeyGenerator(1024, true).keyID("weak").generate();
        publish(key, weak);
        String[] ann = token(key).split("\\.");
        String[] bob = token(key, claims -> claims.subject("bob")).split("\\.");
        JWSSigner withPublicKey = new MACSigner(key.toECPublicKey().getEncoded());
        JWSSigner signer = new ECDSASigner(key);

        assertInvalid(new PlainJWT(claims().build()).serialize(), "algorithm");
        assertInvalid(sign(header(JWSAlgorithm.HS256, key), claims(), withPublicKey), "algorithm");
        assertInvalid(ann[0] + "." + bob[1] + "." + ann[2], "signature is wrong");
        assertInvalid(ann[0] + "." + ann[1] + "." + Base64URL.encode(new byte[64]), "signature is wrong");
        assertInvalid(token(newKey("first")), "signature is wrong");
        assertInvalid(token(newKey("unknown")), "no key with the token's 'kid'");
        assertInvalid(
                sign(
                        header(JWSAlgorithm.RS256, weak),
                        claims(),
                        new RSASSASigner(weak.toPrivateKey(), Set.of(AllowWeakRSAKey.getInstance()))),
                "fewer than 2048 bits");
        assertInvalid(
                sign(header(JWSAlgorithm.ES256, key).type(new JOSEObjectType("logout+jwt")), claims(), signer),
                "type ('typ')");
        assertInvalid(
                sign(header(JWSAlgorithm.ES256, key).criticalParams(Set.of("x")).customParam("x", 1), claims(), signer),
                "signature is wrong");
        for (String text : List.of(".", "a.b.c", ann[0] + "." + ann[1], "bnVsbA.bnVsbA.eA", ann[0] + ".eA.eA")) {
            assertInvalid(text, "well-formed");
        }
        assertInvalid("dev:login|ann", "only 'quorate dev'");
    }

    @Test
    void rsaAndEdwardsKeysSignToo() throws Exception {
        RSAKey rsa = new RSAKeyGenerator(2048).keyID("rsa").generate();
        KeyPair edwards = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        byte[] encoded = edwards.getPublic().getEncoded();
        Base64URL point = Base64URL.encode(Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length));
        OctetKeyPair okp =
                new OctetKeyPair.Builder(Curve.Ed25519, point).keyID("ed").build();
        publish(rsa, okp);
        byte[] input = new SignedJWT(header(JWSAlgorithm.EdDSA, okp).build(), claims().build()).getSigningInput();
        Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(edwards.getPrivate());
        signature.update(input);

        for (String token : List.of(
                sign(header(JWSAlgorithm.RS256, rsa), claims(), new RSASSASigner(rsa)),
                sign(header(JWSAlgorithm.PS256, rsa).x509CertSHA256Thumbprint(point), claims(), new RSASSASigner(rsa)),
                new String(input, StandardCharsets.US_ASCII) + "." + Base64URL.encode(signature.sign()))) {
            assertThat(accepted(token).name()).isEqualTo("user login|ann");
        }
    }

    @Test
    void anIssuerSpeaksOnlyForItsOwnUsers() throws Exception {
        ECKey partners = newKey("first");
        Path file = Files.writeString(directory.resolve("partner.json"), "\ufeff" + new JWKSet(partners) + "\r\n");
        access.update(policyOf(issuer(), issuer("partner", "https://partner.example.com", file.toUri())));

        assertThat(CallerNames.of(accepted(token(partners, claims -> claims.issuer("https://partner.example.com")))))
                .contains("partner|ann");
        assertInvalid(token(partners), "signature is wrong");
    }

    @Test
    void aNewKeyWorksAtOnceAndAWithdrawnOneEndsItsUsers() throws JOSEException {
        Supplier<Identity> watching = holderOf(token(key));
        ECKey next = newKey("next");
        publish(key, next);
        accepted(token(next));
        assertThat(watching.get().flaw()).isEmpty();

        publish(next);
        pass(IssuerKeys.PERIOD);

        assertRefused(watching, false, "no key with the token's 'kid'");
    }

    @Test
    void anOutageStopsNoUserEvenOnANodeThatStartsDuringIt() throws JOSEException {
        published = Optional.empty();
        pass(Duration.ofDays(2));
        accepted(token(key));
        startNode();
        accepted(token(key, claims -> claims.subject("bob")));

        ECKey next = newKey("next");
        assertRefused(holderOf(token(next)), true, "cannot be read now");
        publish(next);
        pass(IssuerKeys.PAUSE);
        accepted(token(next));
    }

    @Test
    void aStartingNodeUsesItsSavedKeysWhileTheProviderHangs() throws JOSEException {
        String token = token(key);
        AtomicReference<Identity> meanwhile = new AtomicReference<>();
        whileReading = () -> meanwhile.set(begin(token).resultNow().get());
        startNode();

        assertThat(meanwhile.get().caller().name()).isEqualTo("user login|ann");
    }

    @Test
    void aWatchIsNotRefusedWhileKeysAtANewAddressAreUnread() throws Exception {
        Supplier<Identity> watching = holderOf(token(key));
        Path file = Files.writeString(directory.resolve("moved.json"), new JWKSet(key).toString());
        access.update(policyOf(issuer("login", ISS, file.toUri())));

        assertRefused(watching, true, "has not read the issuer's keys yet");
        callers.poll();
        assertThat(watching.get().flaw()).isEmpty();
    }

    @Test
    void aStartingNodeReplacesItsSavedKeysByTheProviders() throws JOSEException {
        publish(newKey("next"));
        startNode();

        assertInvalid(token(key), "no key with the token's 'kid'");
    }

    @Test
    void strangersCauseOneReadInASecondAndCannotCrowdOutUsers() throws JOSEException {
        String stranger = token(newKey("unknown"));
        int before = reads.get();
        CompletableFuture<Supplier<Identity>> last = begin(stranger);
        for (int i = 0; i < 1000; i++) {
            last = begin(stranger);
        }

        assertRefused(last.resultNow(), true, "already waiting");
        assertThat(begin(token(key)).resultNow().get().flaw()).isEmpty();
        pass(IssuerKeys.PAUSE);
        assertThat(reads).hasValue(before + 1);
    }

    @Test
    void anAcceptedTokenEndsWithItsTimeAndFollowsThePolicy() throws JOSEException {
        String brief = token(key, claims -> claims.expirationTime(at(Duration.ofSeconds(10))));
        Supplier<Identity> expiring = holderOf(brief);
        Supplier<Identity> lasting = holderOf(token(key));
        pass(Duration.ofSeconds(10));
        assertRefused(expiring, false, "expired");
        assertInvalid(brief, "expired");

        access.update(policyOf(issuer().permitting(commands("Gift"))));
        assertThat(lasting.get().caller().may(Permission.command("Gift"), ROUTE))
                .isTrue();
        access.update(policyOf());
        assertRefused(lasting, false, "issuer ('iss')");
    }

    @Test
    void onlyDevelopmentBelievesItsTokens() {
        AccessControl open = new AccessControl(new NodeId("n1"), Optional.empty());
        callers = node(open, false);
        assertThat(CallerNames.of(accepted("dev:login|ann"))).isEmpty();
        callers = node(access, true);
        assertInvalid("dev:login|ann", "only 'quorate dev'");

        callers = node(open, true);
        assertThat(accepted("dev:login|zo%C3%AB+1;tenant=a%3Bb;groups=x;groups=y")
                        .user())
                .contains(User.of("login", "zoë+1").with("tenant", "a;b").with("groups", "x", "y"));
        assertThat(CallerNames.of(accepted("dev:worker"))).contains("worker");
        assertInvalid("dev:worker;tenant=a", "only a user has claims");
        assertInvalid("dev:login|ann;tenant", "a claim has no '='");
        assertInvalid("eyJ.e30.x", "checks no real tokens");
    }
}
