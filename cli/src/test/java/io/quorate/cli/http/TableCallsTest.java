package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.command.Main;
import io.quorate.cli.command.support.ExitCode;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.manual.ManualPage;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.slot.SlotCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A table application's requests over HTTP and from the command line, on embedded nodes. The calls go to n2, which lacks the application. */
@Tag("integration")
class TableCallsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private static Path directory;

    private static LocalCluster nodes;
    private static ApiCaller api;

    @BeforeAll
    static void start() throws IOException {
        AtomicBoolean first = new AtomicBoolean(true);
        nodes = LocalCluster.servers(directory, node -> {
                    if (first.getAndSet(false)) {
                        node.application(Wallets::new);
                    }
                })
                .withHttp()
                .init(1);
        nodes.start(2);
        nodes.run("nodes add " + nodes.address(2));
        api = ApiCaller.of(nodes, "n2");
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    private static String create(String shard) {
        nodes.run("shards create " + shard + " --application wallets --nodes n1");
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> api.get("shards/" + shard + "/openapi.json").expect(200));
        return "shards/" + shard + "/";
    }

    private static String result(String path, String json) {
        return api.post(path, json).expect(200).json().get("result").toString().replace('"', '\'');
    }

    @Test
    void aShardAnswersWithResultsAndProblems() {
        String shard = create("one");
        String deposit = shard + "commands/Deposit";
        ApiCaller once = api.with("Idempotency-Key", "once");

        ApiCaller.Exchange first =
                once.post(deposit, "{'owner':'Ann','cents':'9007199254740993'}").expect(200);
        once.post(deposit, "{'cents':9007199254740993,'owner':'ann'}").expect(200, first.text());
        once.post(deposit, "{'owner':'ann','cents':1}").expect(422, "IDEMPOTENCY_KEY_REUSED");
        api.post(deposit, "{'owner':'ann','cents':0}").expect(400, "cents must be positive");
        api.post(deposit, "{'owner':'ann','cents':true}")
                .expect(400, "field cents")
                .expect(400, "rejected");
        api.with("If-Match", "*").post(deposit, "{'owner':'ann','cents':1}").expect(400);
        api.post(shard + "queries/Deposit", "{'owner':'ann','cents':1}").expect(404, "/commands/Deposit");
        api.post(shard + "commands/Expire", "{'owner':'ann'}").expect(404, "UNKNOWN_REQUEST");
        api.post(shard + "entries", "{}").expect(400, "/one/commands/NAME");
        api.post(shard + "commands/Pay", "{'from':'bob','to':'ann','cents':1}")
                .expect(409, "\"code\":\"no-funds\",\"detail\":\"bob has 0\"");

        for (String read : List.of("", "?consistency=eventual", "?after=" + first.at("/token"))) {
            assertThat(result(shard + "queries/Balance" + read, "{'owner':'ann'}"))
                    .isEqualTo("{'owner':'ann','cents':'9007199254740993'}");
        }
        assertThat(result(shard + "queries/Balance", "{'owner':'bob'}")).isEqualTo("null");
        assertThat(result(shard + "queries/Echo", "{'owner':'a','sample':" + Wallets.SAMPLE + "}"))
                .isEqualTo(Wallets.SAMPLE);
        api.post(shard + "queries/Echo", "{'owner':'bug','sample':" + Wallets.SAMPLE + "}")
                .expect(500, "QUERY_FAILED");
        JsonNode schemas = api.get(shard + "openapi.json").json().at("/components/schemas");
        assertThat(schemas.at("/Sample/properties/numbers/$ref").asString()).endsWith("/Numbers");
        assertThat(schemas.at("/Sample/required"))
                .map(JsonNode::asString)
                .contains("tags", "counts")
                .doesNotContain("card");
        assertThat(schemas.at("/BalanceResponse/required")).isEmpty();
        assertThat(schemas.at("/Deposited/properties")).hasSize(2);
        api.post(shard + "queries/Total?consistency=strong", "{}").expect(400, "consistency");
        assertThat(api.post(deposit + "?concern=one", "{'owner':'bob','cents':1}")
                        .status())
                .isIn(200, 202);
    }

    @Test
    void callsThroughARouteAreExactDuringASplit() throws IOException {
        create("whole");
        nodes.apply("routes: {bank: {hash: [whole]}}\n");
        ApiCaller once = api.with("Idempotency-Key", "pay");
        String pay = "{'from':'ann','to':'cat','cents':1}";
        api.post("shards/bank/commands/Deposit", "{'owner':'Ann','cents':5}").expect(200);
        String paid = once.post("shards/bank/commands/Pay", pay).expect(200).text();

        String deposits = "shards/bank/outboxes/deposits/";
        ApiCaller.Exchange early = api.post(deposits + "receive", "").expect(200);

        ApiCaller.Events totals = api.events("POST", "shards/bank/watches/Total", "{}");
        CompletableFuture<String> split = CompletableFuture.supplyAsync(() -> nodes.run("shards split whole --yes"));
        int total = 5;
        for (int afterSplit = 0; afterSplit < 8; afterSplit += split.isDone() ? 1 : 0) {
            String token = api.post("shards/bank/commands/Deposit", "{'owner':'O" + total + "','cents':1}")
                    .expect(200)
                    .at("/token");
            assertThat(result("shards/bank/queries/Balance?after=" + token, "{'owner':'o" + total + "'}"))
                    .contains("'1'");
            assertThat(result("shards/bank/queries/Total?consistency=eventual", "{}"))
                    .isEqualTo("'" + ++total + "'");
        }
        split.join();
        try (totals) {
            for (int seen = 4; seen < total; ) {
                int next = Integer.parseInt(totals.next().replaceAll("\\D", ""));
                assertThat(next).isBetween(seen + 1, total);
                seen = next;
            }
        }

        api.post(deposits + "acknowledge", receipts(early)).expect(204);
        List<String> owners = new ArrayList<>();
        while (owners.size() < total - 5) {
            ApiCaller.Exchange batch = api.post(deposits + "receive", "").expect(200, "receipt");
            owners.addAll(batch.json().findValuesAsString("owner"));
            api.post(deposits + "acknowledge", receipts(batch)).expect(204);
        }
        assertThat(owners).doesNotHaveDuplicates().doesNotContain("ann");
        api.post(deposits + "receive?waitMillis=0", "").expect(200, "[]");

        api.post("shards/bank/commands/Pay", pay).expect(409, "CROSS_SHARD");
        once.post("shards/bank/commands/Pay", pay).expect(200, paid);
        assertThat(result("shards/bank/queries/Everyone", "{'limit':2}"))
                .startsWith("{'rows':[{'owner':'ann','cents':'4'},{'owner':'cat','cents':'1'}],'next':'");
        api.get("shards/bank/openapi.json").expect(200, "/api/v1/shards/bank/queries/Total");
        assertThat(nodes.run("tables call bank Total")).isEqualTo("\"" + total + "\"");
        nodes.assertFails(
                ExitCode.REFUSED, "one shard must own", "tables", "call", "bank", "Pay", pay.replace('\'', '"'));
    }

    @Test
    void aWatchSendsEachNewResultAsTheManualShows() throws IOException {
        String shard = create("live");
        String deposit = shard + "commands/Deposit";
        api.post(deposit, "{'owner':'ann','cents':500}").expect(200);
        try (ApiCaller.Events ann = api.events("POST", shard + "watches/Balance", "{'owner':'ann'}");
                ApiCaller.Events bob =
                        api.events("GET", shard + "watches/Balance?request=%7B%22owner%22:%22bob%22%7D", "")) {
            String first = ann.next();
            bob.next();
            api.post(deposit, "{'owner':'bob','cents':1}").expect(200);
            api.post(deposit, "{'owner':'ann','cents':200}").expect(200);

            assertThat(bob.next()).contains("\"bob\"");
            assertThat(ManualPage.of("docs/http-api.md").section("## Watch a query"))
                    .contains(first + "\n\n" + ann.next() + "\n");
        }
        api.post(shard + "watches/Deposit", "{'owner':'ann','cents':1}").expect(404, "only a query");
        api.post(shard + "watches/Balance", "{'owner':true}").expect(400, "field owner");
        api.post("shards/absent/watches/Total", "{}").expect(404, "absent");
        api.get(shard + "openapi.json").expect(200, "/live/watches/Balance");
    }

    @Test
    void theCommandLineWatchesUntilItsReaderHasGone() {
        String deposit = create("tail") + "commands/Deposit";
        StringWriter printed = new StringWriter();
        PrintWriter reader = new PrintWriter(printed) {
            @Override
            public boolean checkError() {
                api.post(deposit, "{'owner':'ann','cents':1}").expect(200);
                return printed.toString().lines().count() >= 3;
            }
        };
        Main.commandLineFor()
                .setOut(reader)
                .setErr(new PrintWriter(new StringWriter()))
                .execute("tables", "call", "tail", "Total", "--watch", "--server", nodes.servers());

        assertThat(printed.toString().lines()).containsExactly("\"0\"", "\"1\"", "\"2\"");
        nodes.expect(ExitCode.USAGE, "tables call tail Deposit {\"owner\":\"a\",\"cents\":1} --watch");
    }

    private static String receipts(ApiCaller.Exchange batch) {
        return "{'receipts':['" + String.join("','", batch.json().findValuesAsString("receipt")) + "']}";
    }

    @Test
    void aConsumerWaitsForAnEventAndGetsItUntilItIsAcknowledged() {
        String shard = create("mail");
        String deposits = shard + "outboxes/deposits/";
        api.post(deposits + "receive?waitMillis=1", "").expect(200, "{\"events\":[]}");
        CompletableFuture<ApiCaller.Exchange> waiting = CompletableFuture.supplyAsync(() -> await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> api.post(deposits + "receive", "").expect(200),
                        answer -> !answer.json().get("events").isEmpty()));
        api.post(shard + "commands/Deposit", "{'owner':'ann','cents':5}").expect(200);
        ApiCaller.Exchange batch = waiting.join().expect(200, "\"value\":{\"owner\":\"ann\",\"cents\":\"5\"}");

        api.post(deposits + "acknowledge", "{'receipts':['" + batch.at("/events/0/id") + "']}")
                .expect(400, "is not a receipt");
        api.post(deposits + "acknowledge", "{'receipt':'a'}").expect(400, "unknown field");
        api.post(deposits + "acknowledge", "{}").expect(400, "'receipts' is missing");
        api.post(deposits + "acknowledge", "{'receipts':[null]}").expect(400, "wrong type");
        api.post(deposits + "receive", "{'limit':1}").expect(400, "no body");
        api.post(deposits + "receive?waitMillis=5001", "").expect(400, "from 0 to 5000");
        api.post(shard + "outboxes/deposit/receive", "").expect(404, "no outbox");
        api.post(shard + "outboxes/Deposits/receive", "").expect(404, "lower-case");
        api.post(deposits + "receive?waitMillis=0", "").expect(200, "[]");
        api.post(deposits + "release", receipts(batch)).expect(204);
        api.post(deposits + "receive", "").expect(200, batch.at("/events/0/id")).expect(200, "\"attempt\":1");
        api.post(deposits + "acknowledge", receipts(batch)).expect(204);
        api.post(deposits + "acknowledge", receipts(batch)).expect(204);
        api.post(deposits + "receive?waitMillis=0", "").expect(200, "[]");
        assertThat(api.get(shard + "openapi.json").text())
                .contains("/mail/outboxes/deposits/acknowledge", "DepositsEvent", "DepositsBatch")
                .contains("deposits/fail", "deposits/release", "deposits/extend", "maxAttempts")
                .doesNotContain("resend-rows");
    }

    @Test
    @Tag("release") // It needs jq.
    void theManualsConsumerPrintsAndDeletesTheEvents() throws Exception {
        String shard = create("manual");
        api.post(shard + "commands/Deposit", "{'owner':'ann','cents':500}").expect(200);
        ManualPage page = ManualPage.of("docs/outboxes.md");
        String script = page.blocks("## Consume over HTTP", "console")
                .get(0)
                .lines()
                .filter(line -> line.startsWith("$ "))
                .map(line -> line.substring(2).replace("/bank/", "/manual/"))
                .collect(Collectors.joining("\n"));
        ProcessBuilder bash = new ProcessBuilder("bash", "-e", "-o", "pipefail", "-c", script)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        bash.environment().putAll(Map.of("API", api.origin() + "/api/v1", "no_proxy", "*"));
        Process process = bash.start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(printed).isZero();
        assertThat(printed).contains("cents");
        assertThat(page.section("## Consume over HTTP")).contains(printed);
        api.post(shard + "outboxes/deposits/receive?waitMillis=0", "").expect(200, "[]");
    }

    @Test
    void theCommandLineCallsAndPrintsTheLog() throws IOException {
        create("shell");
        Path file = Files.writeString(directory.resolve("request"), "{\"owner\": \"ann\",\r\n \"cents\": 5}\r\n");
        String deposit = "tables call shell Deposit --idempotency-key k --input " + file;
        String wallet = "{\"owner\":\"ann\",\"cents\":\"5\"}";

        assertThat(nodes.run(deposit)).isEqualTo(wallet);
        assertThat(nodes.run(deposit + " --json")).startsWith("{\"result\":" + wallet + ",\"lsn\":");
        assertThat(nodes.run("tables call shell Balance {\"owner\":\"ann\"}")).isEqualTo(wallet);
        assertThat(nodes.json(
                                ExitCode.REFUSED,
                                "tables",
                                "call",
                                "shell",
                                "Pay",
                                "{\"from\":\"a\",\"to\":\"b\",\"cents\":1}")
                        .at("/error/code")
                        .asString())
                .isEqualTo("no-funds");
        nodes.assertFails(ExitCode.USAGE, "field owner: it is missing", "tables", "call", "shell", "Balance");
        nodes.expect(ExitCode.USAGE, "tables call shell Total --idempotency-key k");
        nodes.expect(ExitCode.NOT_FOUND, "tables call shell Expire");
        assertThat(nodes.run("log tail shell --json"))
                .contains("\"entry\":", "\"command\":{\"Deposit\":" + wallet + "}");
    }

    @Test
    void aCommandNamesTheSynchronousStandbyThatLacksIt() {
        String shard = create("primary");
        String request = "{\"owner\":\"ann\",\"cents\":1}";
        nodes.run("standby create spare --application wallets --nodes n1");
        nodes.run("standby attach primary " + nodes.address(1) + " --as spare --wait");
        api.post(shard + "commands/Deposit", request).expect(200, "\"missing\":[]");

        nodes.run("slots pause primary standby");
        try (ClusterAdmin admin = nodes.admin()) {
            ShardId id = new ShardId("primary");
            Lsn confirmed = new Lsn(admin.typed().slots(id).get(0).confirmed());
            admin.typed().changeSlot(id, new SlotCommand(SlotCommand.Operation.INVALIDATE, "standby", confirmed, 0));
        }

        api.post(shard + "commands/Deposit", request).expect(200, "\"missing\":[\"standby standby\"]");
        assertThat(nodes.printed(ExitCode.PARTLY.status(), "tables call primary Deposit " + request))
                .contains("\"cents\":\"3\"", "but not yet on [standby standby]");
    }
}
