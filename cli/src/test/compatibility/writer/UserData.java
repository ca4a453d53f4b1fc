package fixture;

import static fixture.LevelFourteenData.LOGGED;
import static fixture.LevelFourteenData.SAVED;
import static fixture.LevelFourteenData.SHARDS;
import static fixture.LevelFourteenData.succeed;
import static fixture.LevelFourteenData.traced;
import static fixture.WriteData.B;
import static fixture.WriteData.ROOT;
import static fixture.WriteData.await;
import static fixture.WriteData.run;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;

/**
 * The part of {@link LevelFourteenData} with end users and idempotency keys, on the node s1. Each shard has the same key from two users and from a
 * token, a refusal and a large result. They lie in two segments, and the shard has a lifetime of keys that an operator has set.
 *
 * <p>The provider of the users' tokens runs only while the data is written, so a later start needs the node's copy of its keys.
 */
final class UserData {
    private static final int PROVIDER_PORT = 7443;
    private static final String ISSUER = "https://login.invalid";
    private static final String OPERATOR = " --tls-ca @/ca.crt --token-file @/admin.token" + B;

    /** A segment takes the keys of an eighth of their lifetime, which is one minute at first. */
    private static final Duration SEGMENT = Duration.ofSeconds(8);

    /** A result above 256 bytes is stored apart from its key. */
    private static final String LARGE = "z".repeat(300);

    private static final String ANN = "'caller':'login|ann','claims':'{groups=[staff, eu], tenant=[acme]}'";
    private static final String BOB = "'caller':'login|bob','claims':'{groups=[guests], tenant=[bolt]}'";
    private static final String ADMIN = "'caller':'admin','claims':'{}'";

    private final Checks checks;
    private long firstLoggedLsn;

    UserData(Checks checks) {
        this.checks = checks;
    }

    void fill(WriteData writer) throws IOException {
        configure();
        HttpServer provider = startProvider();
        try {
            writer.start("s1");
            await("init --voters 1" + OPERATOR, answer -> true);
            LevelFourteenData.createShards(" --replicas 1" + OPERATOR);
            fillKeys();
            run("snapshot take " + SAVED + OPERATOR);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the wait for the next segment was interrupted", e);
        } finally {
            provider.stop(0);
        }
    }

    private void fillKeys() throws InterruptedException {
        for (String shard : SHARDS) {
            run(lifetime(shard) + " --lifetime 1m --yes");
            long lsn = succeed(take(shard, "ann", "cart", 1, "") + traced("ann")).path("token").asLong();
            if (shard.equals(LOGGED)) {
                firstLoggedLsn = lsn;
            }
            succeed(take(shard, "bob", "cart", 2, ""));
            Checks.demand(take(shard, "ann", "refused", 5, ""), "{'body':{'code':'not-next'}}");
        }
        Thread.sleep(SEGMENT);
        for (String shard : SHARDS) {
            succeed(take(shard, "admin", "cart", 3, ""));
            succeed(take(shard, "bob", "large", 4, LARGE));
            run(lifetime(shard) + " --lifetime 7d");
        }
    }

    private static void configure() throws IOException {
        LastingCertificates.write(ROOT, "s1");
        String sha256 = run("certs token admin --role operator --save @/admin.token").findValue("sha256").asString();
        Files.writeString(ROOT.resolve("access.yaml"), """
                certificates: {node: [s1]}
                tokens:
                  - {name: admin, role: operator, sha256: '%s'}
                issuers:
                  - name: login
                    issuer: %s
                    audience: workshop
                    keys: http://127.0.0.1:%s/jwks
                    claims: [tenant, groups]
                    routes: {saved: {commands: [Take]}, logged: {commands: [Take]}}
                """.formatted(sha256, ISSUER, PROVIDER_PORT));
        WriteData.configure("s1", 7434, "tls: {certificate: s1.crt, key: s1.key, ca: ca.crt}\naccessFile: access.yaml\nhttp: 127.0.0.1:7442\n");
    }

    /** Writes the users' tokens, and serves the public key. The private key is not kept. */
    private static HttpServer startProvider() throws IOException {
        byte[] keys;
        try {
            RSAKey key = new RSAKeyGenerator(2048).keyID("first").generate();
            writeToken(key, "ann", "ann", "acme", "staff", "eu");
            writeToken(key, "ann-renewed", "ann", "other", "eu");
            writeToken(key, "bob", "bob", "bolt", "guests");
            writeToken(key, "cy", "cy", "acme", "eu");
            keys = new JWKSet(key.toPublicJWK()).toString().getBytes(StandardCharsets.UTF_8);
        } catch (JOSEException e) {
            throw new IOException("cannot sign the tokens of the users", e);
        }
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", PROVIDER_PORT), 0, "/jwks", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, keys.length);
                exchange.getResponseBody().write(keys);
            }
        });
        server.start();
        return server;
    }

    /** The token lasts a hundred years, because a fixture is never replaced. */
    private static void writeToken(RSAKey key, String file, String subject, String tenant, String... groups) throws IOException, JOSEException {
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .issuer(ISSUER)
                .audience("workshop")
                .subject(subject)
                .expirationTime(Date.from(Instant.now().plus(Duration.ofDays(36_500))))
                .claim("tenant", tenant)
                .claim("groups", List.of(groups))
                .build();
        SignedJWT token = new SignedJWT(new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(), claims);
        token.sign(new RSASSASigner(key));
        Files.writeString(ROOT.resolve(file + ".token"), token.serialize());
    }

    void record() {
        checks.section("The log has each user with the claims");
        checks.eventually("tables get " + LOGGED + " tickets desk 4" + OPERATOR, "{}");
        checks.asAnswered("log tail " + LOGGED + " --from " + firstLoggedLsn + OPERATOR, "caller", "claims", "outcome", "code");
        for (String shard : SHARDS) {
            checks.section("The shard " + shard + " has the lifetime of its keys, and its handler has seen the users' claims");
            checks.eventually(lifetime(shard), "{'lifetimeMillis':" + Duration.ofDays(7).toMillis() + "}");
            checks.eventually("tables get " + shard + " tickets desk 1" + OPERATOR, "{'row':{" + ANN + "}}");
            checks.once("tables get " + shard + " tickets desk 2" + OPERATOR, "{'row':{" + BOB + "}}");

            checks.section("Each caller's repeat of one key gets that caller's first answer, also with other claims");
            expectTicket(take(shard, "ann", "cart", 1, ""), 1, ANN);
            expectTicket(take(shard, "ann-renewed", "cart", 1, ""), 1, ANN);
            expectTicket(take(shard, "bob", "cart", 2, ""), 2, BOB);
            expectTicket(take(shard, "admin", "cart", 3, ""), 3, ADMIN);
            expectTicket(take(shard, "bob", "large", 4, LARGE), 4, "'text':'" + LARGE + "'");

            checks.section("A refusal stays one, a key fits no other command of its caller, and it is new to another user");
            checks.probe(take(shard, "ann", "refused", 5, ""), "{'status':409,'body':{'code':'not-next','detail':'the next number is 3'}}");
            checks.probe(take(shard, "ann", "cart", 5, ""), "{'status':422}");
            expectTicket(take(shard, "cy", "cart", 5, ""), 5, "'caller':'login|cy'");
        }
    }

    private void expectTicket(String probe, int number, String fields) {
        checks.probe(probe, "{'status':200,'body':{'result':{'number':" + number + "," + fields + "}}}");
    }

    private static String lifetime(String shard) {
        return "shards idempotency " + shard + OPERATOR;
    }

    private static String take(String shard, String token, String key, int number, String text) {
        return "post https://127.0.0.1:7442/api/v1/shards/" + shard + "/commands/Take {'name':'desk','number':" + number + ",'text':'" + text + "'}"
                + " ca=@/ca.crt token=@/" + token + ".token Idempotency-Key=" + key;
    }
}
