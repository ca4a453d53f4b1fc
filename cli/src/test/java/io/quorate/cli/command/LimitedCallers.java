package io.quorate.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.Bazaar.Cart;
import io.quorate.cli.command.Bazaar.Checkout;
import io.quorate.cli.command.Bazaar.Count;
import io.quorate.cli.command.Bazaar.Customers;
import io.quorate.cli.command.Bazaar.Order;
import io.quorate.cli.command.Bazaar.Settle;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.server.api.ClusterApi;
import io.quorate.server.http.HttpRoute;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.client.wire.WaitQuery;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.TableClient;
import io.quorate.tables.Watch;
import io.quorate.tables.wire.CallQuery;
import io.quorate.tables.wire.Correction;
import io.quorate.tables.wire.Messages;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.Reserved;
import io.quorate.tables.wire.RowQuery;
import io.quorate.tables.wire.ShapedQuery;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The tokens {@code web} and {@code worker} and the certificate {@code payer}, which have permissions on the route {@code market} of a {@link Bazaar}. The shard
 * {@code rival} has the same application, and is in no route.
 */
public final class LimitedCallers implements AutoCloseable {
    public static final String PAYER = "  routes: {payer: {market: {commands: [Settle], outboxes: [payments]}}}";
    public static final String WEB = "--route market --commands Checkout --queries Cart,Count";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String ANN = "{\"customer\":\"ann\"}";
    private static final String NO_ROLE = "token web has only permissions for listed requests";
    private static final Bytes CHECKOUT = Bazaar.SCHEMA.encode(new Checkout("ann"));
    private static final Bytes READ_ROWS = new Reserved.ReadRows("orders", Bytes.EMPTY, Optional.empty(), 9).encode();

    private final TrialCredentials credentials;
    private final String server;
    private final String http;
    private final HttpClient browser;
    private final QuorateClient webClient;
    private final QuorateClient payerClient;
    private final Router route;
    private final TableClient web;
    private final TableClient payer;

    public LimitedCallers(TrialCredentials credentials, String server, String http) throws IOException {
        this.credentials = credentials;
        this.server = server;
        this.http = http;
        // A token takes precedence over a certificate, so these requests have none of the operator's rights.
        this.browser = HttpClient.newBuilder()
                .sslContext(
                        TlsMaterial.load(credentials.certificate("operator")).context())
                .build();
        this.webClient = QuorateClient.create(
                ClientConfig.of(server).withTls(credentials.noCertificate()).withToken(credentials.token("web")));
        this.payerClient = QuorateClient.create(ClientConfig.of(server).withTls(credentials.certificate("payer")));
        this.route = Router.open(webClient, "market");
        this.web = TableClient.of(Bazaar.SCHEMA, route);
        this.payer = TableClient.of(Bazaar.SCHEMA, Router.open(payerClient, "market"));
    }

    /** Checks out three times for a new customer, once in each way, and settles that. */
    public void sendTheListedRequests(String customer, long customers) throws Exception {
        String json = "{\"customer\":\"" + customer + "\"}";
        assertThat(web.call(new Checkout(customer))).isEqualTo(new Order(customer, false));
        assertThat(send("web", "POST", "shards/market/commands/Checkout", json)).startsWith("200");
        assertThat(command("tables call market Checkout " + json).out()).contains(customer);
        assertThat(web.call(new Count())).isEqualTo(customers);
        assertThat(send("web", "POST", "shards/market/queries/Count", "{}")).contains("\"" + customers + "\"");
        assertThat(command("tables call market Count").out()).contains("\"" + customers + "\"");
        assertThat(send("web", "GET", "shards/market/openapi.json", "")).startsWith("200");

        String payments = "shards/market/outboxes/payments/";
        String batch = send("worker", "POST", payments + "receive", "");
        assertThat(batch).contains(customer, "receipt");
        String receipts = Pattern.compile("\"receipt\":(\"[^\"]+\")")
                .matcher(batch)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.joining(",", "{\"receipts\":[", "]}"));
        for (String action : List.of("extend", "release", "fail")) {
            assertThat(send("worker", "POST", payments + action, receipts)).startsWith("204");
            assertThat(send("web", "POST", payments + action, receipts)).startsWith("403");
            assertThat(send("worker", "POST", "shards/market/outboxes/shipments/" + action, receipts))
                    .startsWith("403");
        }
        assertThat(send("worker", "POST", payments + "resend-rows", "")).contains("does not capture");
        assertThat(send("worker", "POST", payments + "acknowledge", "{\"receipts\":[]}"))
                .startsWith("20");
        assertThat(payer.deliver(Bazaar.PAYMENTS, event -> payer.call(new Settle(event.key()))))
                .isEqualTo(3);
        try (Watch<Order> cart = web.watch(new Cart(customer))) {
            assertThat(cart.next(TIMEOUT)).contains(new Order(customer, true));
            assertThat(cart.next(Duration.ofMillis(200))).isEmpty();
        }
    }

    public void tryEachForbiddenWay() throws Exception {
        ShardId shard = route.shardOf(Bytes.utf8("ann")).orElseThrow();
        tryWithTableClients();
        tryRawBytes(webClient.shard(shard));
        tryToSettleAsAConsumer(payerClient.shard(shard));
        tryOtherShards();
        tryEveryHttpRoute(shard);
        tryCommands(shard);
    }

    private void tryWithTableClients() {
        assertThatThrownBy(() -> web.call(new Settle("ann")))
                .hasMessageContaining("token web lacks the permission for the command Settle on shard market");
        assertThatThrownBy(() -> web.call(new Customers())).hasMessageContaining("for the query Customers");
        assertThatThrownBy(() -> web.deliver(Bazaar.PAYMENTS, event -> {})).hasMessageContaining("outbox payments");
        assertThatThrownBy(() -> payer.deliver(Bazaar.SHIPMENTS, event -> {}))
                .hasMessageContaining("CN=payer lacks the permission for the outbox shipments");
        try (Watch<Long> customers = web.watch(new Customers())) {
            assertThatThrownBy(() -> customers.next(TIMEOUT)).hasMessageContaining("for the query Customers");
        }
        assertThatThrownBy(() -> payer.call(new Cart("ann"))).hasMessageContaining("for the query Cart");
    }

    private void tryToSettleAsAConsumer(ShardClient shard) {
        for (OutboxRequests.Request command : List.of(
                new OutboxRequests.Resolve("payments", List.of(), false), new OutboxRequests.Reset("payments"))) {
            assertThat(shard.append(command.encode()).join())
                    .isInstanceOfSatisfying(
                            Rejected.class,
                            rejected -> assertThat(rejected.reason()).isEqualTo(RejectReason.PERMISSION_DENIED));
        }
        assertThatThrownBy(() ->
                        shard.queryAndWait(new OutboxRequests.ReadSetAside("payments", Optional.empty()).encode()))
                .isInstanceOfSatisfying(
                        ReadUnavailableException.class,
                        denied -> assertThat(denied.reason()).isEqualTo(RejectReason.PERMISSION_DENIED));
    }

    private void tryRawBytes(ShardClient shard) {
        Bytes customers = Bazaar.SCHEMA.encode(new Customers());
        for (Bytes query : List.of(
                READ_ROWS,
                customers,
                CHECKOUT,
                new ShapedQuery(Bytes.EMPTY, READ_ROWS).encode(),
                new ShapedQuery(Bytes.EMPTY, customers).encode(),
                new ShapedQuery(Bytes.EMPTY, new Reserved.Describe().encode()).encode(),
                new Reserved.CountEvents().encode(),
                new Reserved.Place("orders", List.of()).encode(),
                new Messages.ReadPending(Optional.empty()).encode(),
                new CallQuery(new CallQuery.Prepare("Settle", Bytes.utf8(ANN))).encode(),
                new CallQuery(new CallQuery.Merge("Customers", Bytes.EMPTY, List.of())).encode(),
                new WaitQuery(customers, WaitQuery.digestOf(Bytes.EMPTY), true).encode(),
                new WaitQuery(READ_ROWS, WaitQuery.digestOf(Bytes.EMPTY), true).encode(),
                CallerQuery.as(Optional.of("ann"), READ_ROWS),
                RowQuery.START,
                Reserved.MARK,
                Bytes.utf8("?"))) {
            assertThatThrownBy(() -> shard.queryAndWait(query), "%s", query)
                    .isInstanceOfSatisfying(
                            ReadUnavailableException.class,
                            refusal -> assertThat(refusal.reason()).isEqualTo(RejectReason.PERMISSION_DENIED));
        }
        for (Bytes command : List.of(
                new Reserved.Insert("orders", List.of()).encode(),
                new Reserved.Acknowledge("payments", List.of()).encode(),
                new Messages.Resolve(List.of(), true).encode(),
                Correction.START,
                Bazaar.SCHEMA.encode(new Cart("ann")),
                Bytes.utf8("?"))) {
            assertDenied(shard.appendAndWait(command));
        }
    }

    /** The client packs these into few groups, and each command must get its own verdict. */
    public void mixListedAndForbiddenCommands() {
        ShardClient shard = route.at(Bytes.utf8("ann"));
        List<CompletableFuture<AppendOutcome>> outcomes = new ArrayList<>();
        IntStream.range(0, 60)
                .forEach(i ->
                        outcomes.add(shard.append(i % 3 == 1 ? Bazaar.SCHEMA.encode(new Settle("ann")) : CHECKOUT)));
        IntStream.range(0, 60)
                .filter(i -> i % 3 == 1)
                .forEach(i -> assertDenied(outcomes.get(i).join()));
        outcomes.forEach(CompletableFuture::join);
        assertThat(payer.deliver(Bazaar.PAYMENTS, event -> {})).isEqualTo(40);
    }

    private void tryOtherShards() {
        assertDenied(webClient.shard(new ShardId("rival")).appendAndWait(CHECKOUT));
        assertDenied(webClient.shard(ShardId.METADATA).appendAndWait(CHECKOUT));
        assertThatThrownBy(() -> Router.open(webClient, "users")).hasMessageContaining("lacks a permission on users");
        assertThatThrownBy(() -> KvClient.of(webClient.shard(ShardId.METADATA)).get(Bytes.utf8("node/n1")))
                .hasMessageContaining(NO_ROLE);
    }

    private static void assertDenied(AppendOutcome outcome) {
        assertThat(outcome)
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(RejectReason.PERMISSION_DENIED));
    }

    private void tryEveryHttpRoute(ShardId shard) throws Exception {
        for (HttpRoute known : new ClusterApi(HeapShares.ofJvm()).routes()) {
            for (String name : List.of("market", shard.value(), "rival", "meta")) {
                String path = known.path().substring("/api/v1/".length()).replace("{shard}", name);
                if (known.role().isPresent() && !path.equals("shards/market/openapi.json")) {
                    assertThat(send("web", known.method(), path.replaceAll("\\{[^}]*}", "Settle"), ""))
                            .as("%s %s", known.method(), path)
                            .startsWith("403")
                            .contains("PERMISSION_DENIED", "token web");
                }
            }
        }
        assertThat(send("web", "POST", "shards/market/commands/Settle", ANN))
                .contains("token web lacks the permission for the command Settle on market");
        assertThat(send("web", "POST", "shards/rival/commands/Checkout", ANN)).startsWith("403");
        assertThat(send("web", "POST", "shards/market/queries/Checkout", ANN)).startsWith("403");
    }

    private void tryCommands(ShardId shard) {
        for (String forbidden : List.of(
                "tables call market Settle " + ANN,
                "tables call market Customers",
                "tables call rival Checkout " + ANN,
                "tables list market",
                "tables scan market orders",
                "tables get market orders ann",
                "log tail " + shard,
                "slots create " + shard + " feed",
                "kv get theirs pear",
                "shards list")) {
            CommandRun run = command(forbidden);
            assertThat(run.status()).as("%s: %s", forbidden, run).isEqualTo(ExitCode.REFUSED.status());
            assertThat(run.err()).contains("token web");
        }
    }

    /** A router with the route from before a split must be sent on, and not be denied. */
    public void askTheParentOfASplit(ShardId parent) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThatThrownBy(() -> webClient
                                .shard(parent)
                                .queryAndWait(
                                        new Reserved.Describe().encode(),
                                        ReadConsistency.EVENTUAL,
                                        ReadPreference.PRIMARY))
                        .isInstanceOfSatisfying(
                                ReadUnavailableException.class,
                                refusal -> assertThat(refusal.reason())
                                        .isIn(RejectReason.STANDBY, RejectReason.UNKNOWN_SHARD)));
    }

    /** Takes Checkout and Cart away while the connections and two watches are open. */
    public void followAChangeOfTheFile() throws Exception {
        HttpResponse<Stream<String>> events = browser.send(
                request("web", "POST", "shards/market/watches/Cart", ANN), HttpResponse.BodyHandlers.ofLines());
        assertThat(events.statusCode()).isEqualTo(200);
        try (Watch<Order> cart = web.watch(new Cart("ann"))) {
            assertThat(cart.next(TIMEOUT)).contains(new Order("ann", false));
            credentials.setPolicy(
                    credentials.policy().replace("['Checkout']", "['Settle']").replace("'Cart', ", ""));
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> web.call(new Settle("ann")).paid());
            assertThatThrownBy(() -> web.call(new Checkout("ann"))).hasMessageContaining("for the command Checkout");
            assertThatThrownBy(() -> cart.next(TIMEOUT)).hasMessageContaining("for the query Cart");
        }
        assertThat(events.body().collect(Collectors.joining()))
                .contains("\"paid\":false", "for the query Cart")
                .doesNotContain("\"paid\":true");
    }

    private CommandRun command(String line) {
        return CommandRun.of((line + " --server " + server + credentials.tokenOptions("web")).split(" "));
    }

    /** Returns the status and the body. */
    private String send(String token, String method, String path, String body) throws Exception {
        HttpResponse<String> response =
                browser.send(request(token, method, path, body), HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private HttpRequest request(String token, String method, String path, String body) throws IOException {
        return HttpRequest.newBuilder(URI.create("https://" + http + "/api/v1/" + path))
                .header("Authorization", "Bearer " + credentials.token(token).secret())
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
    }

    @Override
    public void close() {
        webClient.close();
        payerClient.close();
    }
}
