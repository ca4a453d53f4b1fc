package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.cli.http.ApiCaller.Exchange;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.tls.TestCertificates;
import io.quorate.server.QuorateServer;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.access.AccessPolicy;
import io.quorate.statemachine.access.AccessRole;
import io.quorate.statemachine.access.AccessToken;
import io.quorate.statemachine.access.ShardRoles;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.ship.HttpShipping;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeBuilder;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.QuorateNode;
import io.quorate.statemachine.raft.TlsFiles;
import io.quorate.tables.wire.Correction;
import io.quorate.tables.wire.Messages;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.KeyRanges;
import io.quorate.topology.route.Route;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Every route with every role, by certificate and by token, on a node with an access policy. */
@Tag("integration")
class HttpAccessTest {
    private static final List<String> RANKS = List.of("anyone", "reader", "writer", "operator", "node");
    private static final Pattern ROUTABLE = Pattern.compile(
            ".*\\{shard}/(keys|outboxes|items|changes|query|entries|transactions|commands|queries|watches|openapi).*");
    private static final Logger AUDIT = (Logger) LoggerFactory.getLogger("io.quorate.audit");
    private static final ListAppender<ILoggingEvent> AUDITED = new ListAppender<>();
    private static final AccessToken TOKEN = AccessToken.generate();
    private static QuorateServer server;
    private static ApiCaller anonymous;
    private static ApiCaller withCertificate;
    private static ApiCaller withToken;
    private static ApiCaller probe;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        TlsFiles own = TestCertificates.make(
                directory, "n1", "EC", List.of("-ext", "bc:c", "-ext", "san=ip:127.0.0.1,dns:n1.invalid"));
        TlsFiles ann = TestCertificates.issue(own, "ann", List.of());
        List<String> addresses =
                FreePorts.pick(3).stream().map(port -> "127.0.0.1:" + port).toList();
        NodeBuilder node = QuorateNode.builder("n1", addresses.get(0), directory.resolve("data"))
                .tls(own)
                .archivePlaces(List.of(directory.toString()))
                .access(policy("anyone"));
        server = QuorateServer.builder(node)
                .http(addresses.get(1))
                .probes(addresses.get(2))
                .failover()
                .start();
        try (ClusterAdmin admin =
                new ClusterAdmin(addresses.subList(0, 1), Optional.of(own), Duration.ofMinutes(1), line -> {})) {
            admin.init(1);
            admin.typed().createShard(new ShardId("orders"), "kv", List.of(), 1);
            admin.typed().createShard(new ShardId("low"), "kv", List.of(), 1);
            Route users = new KeyRanges(List.of(
                    new KeyRanges.Range("", "m", new ShardId("low")),
                    new KeyRanges.Range("m", "", new ShardId("orders"))));
            NodeModules.calls(admin)
                    .onMetadata(
                            ShardOps.CHANGE_ROUTE,
                            new ShardOps.Reroute("users", false, Optional.empty(), Optional.of(users), List.of()));
            admin.typed()
                    .changeSlot(
                            new ShardId("orders"),
                            new SlotCommand(
                                    SlotCommand.Operation.CREATE,
                                    "copy",
                                    Lsn.ZERO,
                                    0,
                                    "archive:" + directory.resolve("archive"),
                                    false));
        }
        SSLContext trusting = SSLContext.getInstance("TLS");
        trusting.init(null, new TrustManager[] {TlsMaterial.load(own).trust()}, null);
        anonymous = caller(trusting, addresses.get(1));
        withToken = anonymous.with("Authorization", "Bearer " + TOKEN.secret());
        withCertificate = caller(TlsMaterial.load(ann).context(), addresses.get(1));
        probe = caller(trusting, addresses.get(2));
    }

    private static ApiCaller caller(SSLContext tls, String address) {
        return new ApiCaller(
                HttpClient.newBuilder().sslContext(tls).build(), "https://" + address, new OpenApiDocument(), Map.of());
    }

    /** Gives the role to the certificate 'ann' and, if a token may have it, to the token 'bob'. */
    private static AccessPolicy policy(String rank) {
        AccessPolicy.Builder policy = AccessPolicy.builder().certificate("n1", AccessRole.NODE);
        if (!rank.equals("anyone")) {
            AccessRole role = AccessRole.valueOf(rank.toUpperCase(Locale.ROOT));
            policy.certificate("ann", role)
                    .token("bob", role == AccessRole.NODE ? AccessRole.OPERATOR : role, TOKEN.sha256());
        }
        return policy.build();
    }

    private static void grant(String rank) {
        server.node().access().update(policy(rank));
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
    }

    @Test
    void theTableHasEveryRoute() {
        assertThat(RouteRoles.TABLE.lines().map(row -> row.split(" ", 2)[1]))
                .containsExactlyInAnyOrderElementsOf(OpenApiDocument.routes().keySet());
    }

    @Test
    void everyRouteAdmitsExactlyItsRoles() {
        checkTable(anonymous, "anyone", 401);
        for (String rank : RANKS) {
            grant(rank);
            checkTable(withCertificate, rank, 403);
            checkTable(withToken, rank, rank.equals("anyone") ? 401 : 403);
        }
    }

    /** The route 'users' sends the key 'n1' to the shard 'orders'. */
    private static void checkTable(ApiCaller caller, String rank, int refusal) {
        checkRows(caller, rank, refusal, "orders", RouteRoles.TABLE.lines());
        checkRows(caller, rank, refusal, "users", RouteRoles.TABLE.lines().filter(ROUTABLE.asMatchPredicate()));
    }

    private static void checkRows(ApiCaller caller, String rank, int refusal, String name, Stream<String> rows) {
        rows.map(row -> row.split(" ")).forEach(row -> {
            String path = row[2].replace("{shard}", name)
                    .replaceFirst("/(entries|query)$", "$0?key=n1")
                    .replace("{file}", "replication/topology")
                    .replace("/changes", "/changes?limit=0")
                    .replaceAll("\\{\\w+}", "n1");
            Exchange answer = caller.json(row[1], path, row[1].matches("POST|PATCH") ? "{}" : "");
            if (RANKS.indexOf(rank) < RANKS.indexOf(row[0])) {
                answer.expect(refusal, "needs the role " + (path.equals(HttpShipping.PATH) ? "shipper" : row[0]));
            } else if (path.equals(HttpShipping.PATH)) {
                answer.expect(403, "shippingKey");
            } else {
                assertThat(answer.status())
                        .as("%s %s as %s: %s", row[1], path, rank, answer.text())
                        .isIn(200, 202, 302, 400, 404, 409);
            }
        });
    }

    @Test
    void aCommandForMessagesNeedsAnOperator() {
        byte[] settle = new Messages.Resolve(List.of(), false).encode().toArray();
        for (String path : List.of("shards/orders/entries", "shards/users/entries?key=n1")) {
            grant("writer");
            withToken.send("POST", path, settle).expect(403, "needs the role operator");
            grant("operator");
            assertThat(withToken.send("POST", path, settle).status())
                    .as("the answer of kv")
                    .isIn(400, 409);
        }
    }

    private static byte[] correction() {
        return new Correction("notes", Bytes.utf8("secret"), Optional.empty(), Optional.empty())
                .encode()
                .toArray();
    }

    @Test
    void aCorrectionOfARowNeedsAnOperator() {
        grant("writer");
        for (String path : List.of("shards/orders/entries", "shards/users/entries?key=n1")) {
            withToken.send("POST", path, correction()).expect(403, "needs the role operator");
        }
    }

    @Test
    void theNodesOwnCertificateDoesNotOpenTheMetadata() {
        grant("writer");
        withToken.get("shards/meta/keys").expect(403);
        withToken.get("shards/meta/changes?limit=0").expect(403);
        withToken.post("shards/meta/query", "").expect(403);
        withToken.get("shards/%6Deta/keys/node/n1").expect(403);
        withToken.put("shards/meta/keys/node/n1", "{}").expect(403);
        withToken
                .get("replication/topology")
                .expect(200, "\"name\":\"token bob\",\"role\":\"writer\",\"mayOperate\":false");
        grant("operator");
        withToken.get("shards/meta/keys/node/n1").expect(200);
        withToken.post("shards/meta/entries", "x").expect(409, "cluster's own");
        withToken
                .post("shards/meta/transactions", "{'writes':[{'key':'a','value':''}]}")
                .expect(409, "cluster's own");
        withToken.delete("shards/meta/keys/node/n1").expect(409);
    }

    @Test
    void theHostMustBeANameInTheNodesCertificate() throws IOException {
        grant("reader");
        assertThat(getWithHost("/api/v1/shards", "n1.invalid:7101")).startsWith("HTTP/1.1 200");
        assertThat(getWithHost("/api/v1/shards", "other.invalid")).contains("FOREIGN_HOST");
        assertThat(getWithHost("/health", "other.invalid")).startsWith("HTTP/1.1 200");
    }

    @Test
    void aHostThatAConnectionHasUsedVouchesForNoOtherHostOrOrigin() throws IOException {
        grant("reader");
        String start = "GET /api/v1/shards HTTP/1.1\r\nHost: ";
        String answers = exchange(start + "n1.invalid\r\n\r\n" + start + "other.invalid\r\n\r\n" + start
                + "other.invalid\r\n\r\n" + start + "n1.invalid\r\nOrigin: https://other.invalid\r\n\r\n" + start
                + "n1.invalid\r\nConnection: close\r\n\r\n");

        assertThat(Pattern.compile("HTTP/1\\.1 (\\d+)")
                        .matcher(answers)
                        .results()
                        .map(found -> found.group(1)))
                .containsExactly("200", "403", "403", "403", "200");
    }

    private static String getWithHost(String path, String host) throws IOException {
        return exchange("GET " + path + " HTTP/1.1\r\nConnection: close\r\nHost: " + host + "\r\n\r\n");
    }

    private static String exchange(String request) throws IOException {
        int port = server.httpAddress().orElseThrow().getPort();
        try (Socket socket =
                withCertificate.client().sslContext().getSocketFactory().createSocket("127.0.0.1", port)) {

            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void probesNeedNoCertificateAndGetNoDetails() {
        for (ApiCaller caller : List.of(probe, anonymous)) {
            assertThat(caller.get("/health").expect(200, "\"healthy\":true").text())
                    .doesNotContain("orders");
        }
        probe.get("/metrics").expect(404);
        probe.get("shards").expect(404);
        grant("reader");
        withToken.get("/health").expect(200, "orders");
    }

    @Test
    void actionsAndRefusalsAreAuditedUnderTheCallersName() {
        Level before = AUDIT.getLevel();
        AUDITED.list = new CopyOnWriteArrayList<>();
        AUDITED.start();
        AUDIT.setLevel(Level.INFO);
        AUDIT.addAppender(AUDITED);
        try {
            grant("operator");
            withToken
                    .json("PATCH", "planner", " ".repeat(9000) + "{'maxFailed':\n2}")
                    .expect(200);
            withToken.send("POST", "shards/orders/entries", correction());
            grant("reader");
            // The log limits refusals, and other tests may have used up the current window.
            Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
                withToken.put("shards/orders/keys/secret", "").expect(403);
                withCertificate
                        .with("Origin", "https://other.invalid")
                        .get("shards/orders/keys/secret")
                        .expect(403, "FOREIGN_ORIGIN");
                assertThat(AUDITED.list.stream().map(ILoggingEvent::getFormattedMessage))
                        .contains("[n1] PATCH /api/v1/planner {\"maxFailed\": 2} by token bob from 127.0.0.1")
                        .contains("[n1] correcting a row of table notes in shard orders by token bob from 127.0.0.1")
                        .anyMatch(line ->
                                line.matches(".*refused: PUT /api/v1/shards/orders/keys.*token bob.*, from 127.0.0.1"))
                        .anyMatch(line -> line.matches(".*refused: .*other.invalid.* by CN=ann from 127.0.0.1"))
                        .noneMatch(line -> line.contains("secret") || line.contains(TOKEN.secret()));
            });
        } finally {
            AUDIT.detachAppender(AUDITED);
            AUDIT.setLevel(before);
        }
    }

    @Test
    void aWriterMayOnlyConfirmTheSlotOfASubscription() {
        grant("operator");
        String confirm = "{'confirmedLsn':"
                + withToken
                        .post("shards/orders/slots", "{'name':'feed'}")
                        .expect(201)
                        .at("/lsn") + "}";
        grant("writer");
        withToken.json("PATCH", "shards/orders/slots/feed", confirm).expect(200);
        withToken.json("PATCH", "shards/orders/slots/feed", "{'paused':true}").expect(403);
        for (String slot : List.of("orders/slots/copy", "orders/slots/absent", "meta/slots/feed")) {
            withToken.json("PATCH", "shards/" + slot, confirm).expect(403, "needs the role operator");
        }
    }

    @Test
    void aStreamEndsWhenItsRoleIsWithdrawn() {
        grant("reader");
        try (EventReader events = new EventReader(withToken, "shards/orders/changes")) {
            events.next();
            grant("anyone");
            assertThat(events.nextNamed("end").data().path("status").asInt()).isEqualTo(401);
        }
    }

    @Test
    void aRoleOnOneShardOpensOnlyTheRoutesOfThatShard() {
        for (AccessRole role : List.of(AccessRole.READER, AccessRole.WRITER, AccessRole.OPERATOR)) {
            server.node()
                    .access()
                    .update(AccessPolicy.builder()
                            .certificate("n1", AccessRole.NODE)
                            .certificateOnShards("ann", new ShardRoles(Map.of("m*", role)))
                            .build());
            RouteRoles.TABLE
                    .lines()
                    .filter(row -> !row.startsWith("anyone"))
                    .forEach(row -> checkShards(role, row.split(" ")));
        }
    }

    @Test
    void aRouteNeedsTheRoleOnEachShardThatARequestReaches() {
        for (AccessRole role : List.of(AccessRole.READER, AccessRole.WRITER)) {
            server.node()
                    .access()
                    .update(AccessPolicy.builder()
                            .certificate("n1", AccessRole.NODE)
                            .certificateOnShards("ann", new ShardRoles(Map.of("low", role)))
                            .build());
            for (String key : List.of("a", "z")) {
                int write = key.equals("a") && role == AccessRole.WRITER ? 200 : 403;
                int read = key.equals("a") ? 200 : 403;
                withCertificate.put("shards/users/keys/" + key, "").expect(write);
                withCertificate
                        .post("shards/users/transactions", "{'writes':[{'key':'" + key + "','value':''}]}")
                        .expect(write);
                withCertificate.delete("shards/users/keys/" + key).expect(write);
                withCertificate.get("shards/users/keys/" + key).expect(read == 200 ? 404 : 403);
                withCertificate.get("shards/users/keys?prefix=" + key).expect(read);
                withCertificate
                        .get("shards/users/changes?limit=0&prefix=" + key)
                        .expect(read);
                checkOtherDataRoutes(key, read == 200, write == 200);
            }
            withCertificate.get("shards/users/keys?limit=1").expect(403, "orders");
            withCertificate.get("shards/users/items?limit=1").expect(403, "orders");
            withCertificate.get("shards/users/changes?limit=0").expect(403, "orders");
            withCertificate
                    .post(
                            "shards/users/transactions",
                            "{'writes':[{'key':'a','value':''}],'conditions':[{'key':'z','exists':true}]}")
                    .expect(403);
            withCertificate.get("shards/absent/keys").expect(403);
        }
        server.node()
                .access()
                .update(AccessPolicy.builder()
                        .certificate("n1", AccessRole.NODE)
                        .certificateOnShards("ann", new ShardRoles(Map.of("users", AccessRole.WRITER)))
                        .build());
        withCertificate.get("shards/users/keys/a").expect(403, "low");
    }

    /** The shards are no gossip shards and the bodies are no commands, so an admitted request changes nothing. */
    private static void checkOtherDataRoutes(String key, boolean reads, boolean writes) {
        Map.of(
                        withCertificate.get("shards/users/items/" + key), reads,
                        withCertificate.get("shards/users/items?prefix=" + key), reads,
                        withCertificate.post("shards/users/query?key=" + key, "{}"), reads,
                        withCertificate.post("shards/users/items/" + key, "{'increment':1}"), writes,
                        withCertificate.post("shards/users/entries?key=" + key, "{}"), writes)
                .forEach((answer, admitted) -> assertThat(answer.status())
                        .as("%s: %s", answer.response().request(), answer.text())
                        .isIn(admitted ? List.of(400, 409) : List.of(403)));
    }

    /** The shard 'mine' does not exist, so an admitted request changes nothing. */
    private static void checkShards(AccessRole role, String[] row) {
        boolean inBody = row[2].matches(".*/(failover|promote|demote)");
        boolean ofOneShard =
                inBody || row[2].contains("{shard}") && (!row[0].equals("operator") || row[2].contains("/slots"));
        for (String shard : List.of("mine", "orders", "meta")) {
            String path = row[2].replace("{shard}", shard).replaceAll("\\{\\w+}", "n1");
            String body = inBody ? "{'shard':'" + shard + "'}" : "{}";
            Exchange answer = withCertificate.json(row[1], path, row[1].matches("POST|PATCH") ? body : "");
            boolean admitted = ofOneShard && shard.equals("mine") && role.includes(AccessRole.parse(row[0]));
            assertThat(answer.status())
                    .as("%s %s %s as %s: %s", row[1], path, body, role, answer.text())
                    .isIn(admitted ? List.of(400, 404) : List.of(403));
        }
    }
}
