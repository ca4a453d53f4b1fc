package io.quorate.cli.command.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.TrialCredentials;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.access.User;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Reads;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.Watch;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.IdempotencyKey;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** End users on three secured nodes, through a route over a Raft shard and a Paxos shard. */
@Tag("integration")
class EndUsersTest {
    private static final String ISSUERS = """
            issuers:
              - name: login
                issuer: https://login.example.com
                audience: carts
                keys: login.jwks.json
                claims: [tenant]
                routes: {carts: {commands: [Add], queries: [Mine, Everywhere]}}
                grants:
                  - {claim: groups, value: staff, routes: {carts: {commands: [Clear]}}}
            """;
    private static final Duration LONG = Duration.ofHours(1);

    record Item(String shop, String owner, long number, String tenant) {}

    record Key(String shop, String owner, long number) {}

    sealed interface Call<R> extends Request<R> {}

    record Add(String shop) implements Call<Item> {}

    record Clear(String shop) implements Call<String> {}

    record Mine(String shop) implements Call<List<String>> {}

    record Everywhere() implements Call<String> {}

    static final Table<Key, Item> ITEMS = Table.of("items", Key.class, Item.class);
    static final Schema SCHEMA = Schema.builder("carts", Call.class)
            .table(ITEMS)
            .command(
                    Add.class,
                    (it, state) ->
                            state.insert(ITEMS, new Item(it.shop(), owner(state), state.revision(), tenant(state))))
            .command(Clear.class, (_, state) -> owner(state))
            .query(
                    Mine.class,
                    (it, state) -> state.list(ITEMS.where(it.shop(), owner(state))).stream()
                            .map(item -> item.owner() + "@" + item.tenant())
                            .toList())
            .queryAll(Everywhere.class, (_, state) -> owner(state), (one, other) -> one + "+" + other)
            .build();

    @TempDir
    private static Path directory;

    private static TrialCredentials credentials;
    private static LocalCluster nodes;
    private static ECKey key;
    private static HttpClient browser;

    private static String owner(Reads state) {
        return state.caller().name().orElse("nobody");
    }

    private static String tenant(Reads state) {
        return state.caller().user().flatMap(user -> user.claim("tenant")).orElse("none");
    }

    @BeforeAll
    static void start() throws IOException, JOSEException {
        key = new ECKeyGenerator(Curve.P_256).keyID("k1").generate();
        credentials = TrialCredentials.make(directory.resolve("tls"), "n1,n2,n3");
        Files.writeString(credentials.file("login.jwks.json"), new JWKSet(key).toString());
        credentials.setPolicy(credentials.policy() + ISSUERS);
        nodes = LocalCluster.daemons(directory, _ -> new TableApplication(SCHEMA))
                .withHttp();
        for (int node = 1; node <= 3; node++) {
            nodes.start(node, credentials.settings("n" + node));
        }
        operate("init");
        operate("shards create a --application carts");
        operate("shards create b --application carts --consensus paxos");
        operate("topology apply "
                + Files.writeString(directory.resolve("route.yaml"), "routes: {carts: {hash: [a, b]}}")
                + " --yes");
        browser = HttpClient.newBuilder()
                .sslContext(
                        TlsMaterial.load(credentials.certificate("operator")).context())
                .build();
    }

    @AfterAll
    static void stop() throws IOException {
        browser.shutdownNow();
        nodes.close();
    }

    private static void operate(String command) {
        CommandRun.run(command + " --server " + nodes.servers(3) + credentials.certificateOptions("operator"));
    }

    private static String token(String subject, String tenant, Duration lifetime, String... groups)
            throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("k1").build(),
                new JWTClaimsSet.Builder()
                        .issuer("https://login.example.com")
                        .audience("carts")
                        .subject(subject)
                        .claim("tenant", tenant)
                        .claim("groups", List.of(groups))
                        .expirationTime(Date.from(Instant.now().plus(lifetime)))
                        .build());
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    private static HttpRequest.Builder request(int node, String token, String path, String shop) {
        return HttpRequest.newBuilder(URI.create("https://" + nodes.httpAddress("n" + node) + "/api/v1/shards/" + path))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(shop.isEmpty() ? "{}" : "{\"shop\":\"" + shop + "\"}"));
    }

    private static String send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = browser.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static String add(int node, String token, String shop) throws Exception {
        return send(request(node, token, "carts/commands/Add", shop).header("Idempotency-Key", "cart-" + shop));
    }

    @Test
    void eachUserHasItsOwnRowsAndKeysOnEveryNode() throws Exception {
        for (String shop : List.of("s1", "s2", "s3", "s4")) {
            String first = add(1, token("writer", "acme", LONG), shop);
            assertThat(first).startsWith("200").contains("\"owner\":\"login|writer\"", "\"tenant\":\"acme\"");
            assertThat(add(2, token("bob", "zeta", LONG), shop)).contains("login|bob");
            assertThat(add(3, credentials.token("writer").secret(), shop)).contains("\"owner\":\"writer\"");

            for (int node = 1; node <= 3; node++) {
                String renewed = token("writer", "moved", LONG);
                assertThat(add(node, renewed, shop)).isEqualTo(first);
                assertThat(send(request(node, renewed, "carts/queries/Mine", shop)))
                        .contains("[\"login|writer@acme\"]");
            }
        }
        assertThat(send(request(1, token("bob", "", LONG), "carts/queries/Everywhere", "")))
                .contains("login|bob+login|bob");
        operate("verify a");
        operate("verify b");
    }

    @Test
    void aUserMayDoOnlyWhatItsClaimsAllow() throws Exception {
        String ann = token("ann", "acme", LONG);

        assertThat(send(request(1, ann, "carts/commands/Clear", "s")))
                .startsWith("403")
                .contains("user login|ann lacks the permission for the command Clear");
        assertThat(send(request(1, token("eve", "acme", LONG, "staff"), "carts/commands/Clear", "s")))
                .startsWith("200");
        for (String path : List.of("a/commands/Add", "carts/entries?key=s", "carts/query?key=s", "meta/query")) {
            assertThat(send(request(1, ann, path, "s"))).as(path).startsWith("403");
        }
        assertThat(send(request(1, token("ann", "acme", LONG.negated()), "carts/queries/Mine", "s")))
                .startsWith("401")
                .contains("UNAUTHENTICATED", "the token expired at");
    }

    @Test
    void aWatchEndsWhenItsTokenExpires() throws Exception {
        HttpResponse<Stream<String>> events = await().atMost(LocalCluster.TIMEOUT)
                .until(
                        () -> browser.send(
                                request(2, token("dan", "acme", Duration.ofSeconds(3)), "carts/watches/Mine", "w")
                                        .timeout(LocalCluster.TIMEOUT)
                                        .build(),
                                HttpResponse.BodyHandlers.ofLines()),
                        response -> response.statusCode() == 200);

        assertThat(String.join("\n", events.body().toList()))
                .containsSubsequence("{\"result\":[]}", "event: end", "401", "the token expired at");
    }

    @Test
    void onlyANodesOwnClientCallsForAUser() throws Exception {
        User kim = User.of("login", "kim").with("tenant", "acme");
        IdempotencyKey once = new IdempotencyKey("cart-e");
        for (String node : List.of("n1", "n2", "n3")) {
            TableClient tables = TableClient.of(
                            SCHEMA, Router.open(nodes.node(node).client(), "carts"))
                    .as(kim);
            tables.call(new Add("e"), once);
            assertThat(tables.callAsync(new Mine("e")).join()).containsExactly("login|kim@acme");
            assertThat(tables.call(new Everywhere())).isEqualTo("login|kim+login|kim");
            try (Watch<String> watch = tables.watch(new Everywhere())) {
                assertThat(watch.next()).isEqualTo("login|kim+login|kim");
                assertThat(watch.next(Duration.ofMillis(100))).isEmpty();
            }
        }
        assertThat(add(1, token("kim", "other", LONG), "e")).contains("\"tenant\":\"acme\"");

        try (QuorateClient remote =
                QuorateClient.create(ClientConfig.of(nodes.address(1)).withTls(credentials.certificate("operator")))) {
            for (TableClient tables : List.of(
                    TableClient.of(SCHEMA, Router.open(remote, "carts")),
                    TableClient.of(SCHEMA, remote.shard(new ShardId("a"))))) {
                assertThatIllegalStateException()
                        .isThrownBy(() -> tables.as(kim))
                        .withMessageContaining("a remote client cannot call for a user");
            }
        }
    }

    @Test
    void nodesWithoutAPolicyPassTheirProgramsUserToTheLeader(@TempDir Path elsewhere) throws IOException {
        try (LocalCluster open = LocalCluster.daemons(elsewhere, _ -> new TableApplication(SCHEMA))
                .init(2)) {
            open.run("shards create s --application carts --replicas 2");
            for (String node : List.of("n1", "n2")) {
                TableClient tables = TableClient.of(
                                SCHEMA, open.node(node).client().shard(new ShardId("s")))
                        .as(User.of("app", node));
                tables.call(new Add("e"));
                assertThat(tables.call(new Mine("e"))).containsExactly("app|" + node + "@none");
            }
        }
    }
}
