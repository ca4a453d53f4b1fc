package io.quorate.cli.command.security;

import static io.quorate.cli.command.MarkedShop.MARK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.quorate.cli.command.CommandRun;
import io.quorate.cli.command.MarkedShop;
import io.quorate.cli.command.MarkedShop.Slip;
import io.quorate.cli.command.TrialCredentials;
import io.quorate.cli.fixture.LocalCluster;
import io.quorate.cli.process.FreePorts;
import io.quorate.server.api.ClusterApi;
import io.quorate.server.http.HttpRoute;
import io.quorate.server.tls.TlsMaterial;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Request;
import io.quorate.tables.TableClient;
import io.quorate.tables.Watch;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.HeapShares;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Fills shards with marked values, causes refusals, errors and findings, and searches all that callers receive for the mark. The token
 * {@code web} has every request of the route, {@code other} reads another shard, and {@code reader} may read everything. The last one shows
 * that each fault does quote a value, so the test cannot pass for want of marks.
 */
@Tag("integration")
class MarkedValuesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern ID = Pattern.compile("see (\\w{16}) in the log");

    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final Logger details = (Logger) LoggerFactory.getLogger("io.quorate.withheld");

    @TempDir
    private Path directory;

    private TrialCredentials credentials;
    private LocalCluster nodes;
    private HttpClient browser;
    private String http;
    private volatile boolean indexed;

    @AfterEach
    void stop() throws IOException {
        MarkedShop.rejectsRows = false;
        details.detachAppender(logged);
        nodes.close();
    }

    @Test
    void noCallerSeesAMarkThatItMayNotRead() throws Exception {
        start();
        assertThat(answers("writer", "shop"))
                .contains("Duplicate key " + MARK, "several rows have the values (\"ann\", \"" + MARK)
                .contains("already has the values (\"ann\", \"" + MARK, "the key \"" + MARK, "shouting: " + MARK)
                .contains("cannot merge " + MARK, "For input string: \"" + MARK);
        String limited = answers("web", "shop");
        assertThat(limited)
                .doesNotContain(MARK)
                .contains(MarkedShop.OWN_WORDS, "[code: duplicate-value]", "the unique index by-email already has");
        assertEachIdIsLogged(limited);
        aWatchOfARefusalStaysQuiet();

        aHandlerThatKeepsFailingIsAFindingUntilItSucceeds();

        MarkedShop.rejectsRows = true;
        assertThat(answer("web", "POST", "api/v1/shards/shop/queries/Ask", json(Slip.NONE)))
                .contains("withheld")
                .doesNotContain(MARK);
        restart();
        onlyReadersSeeTheReason("bad address " + MARK);

        MarkedShop.rejectsRows = false;
        assertThat(command("web", "tables call shop Crash {\"tenant\":\"ann\"} --timeout 2s"))
                .doesNotContain(MARK);
        onlyReadersSeeTheReason("AssertionError: [User");
        assertThat(command("web", "tables call shop Do " + json(Slip.NONE) + " --timeout 1s"))
                .doesNotContain(MARK);
    }

    private void start() throws IOException {
        details.setLevel(Level.INFO);
        logged.start();
        details.addAppender(logged);
        credentials = TrialCredentials.make(directory.resolve("tls"), "n1");
        for (String token : List.of(
                "web --route shop --commands Do,Crash --queries Ask,AskAll,Join",
                "other --only-shards other --role operator",
                "own --only-shards low,high --role reader")) {
            Path file = credentials.file(token.split(" ")[0] + ".token");
            credentials.setPolicy(credentials.policy()
                    + CommandRun.run("certs token " + token + " --save " + file).out());
        }
        browser = HttpClient.newBuilder()
                .sslContext(
                        TlsMaterial.load(credentials.certificate("operator")).context())
                .build();
        http = "127.0.0.1:" + FreePorts.pick(1).get(0);
        nodes = LocalCluster.daemons(directory, name -> new MarkedShop(indexed));
        nodes.start(1, credentials.settings("n1") + "\nhttp: " + http);
        Path route = Files.writeString(
                directory.resolve("shop.yaml"),
                "routes: {shop: {ranges: [{to: m, shard: low}, {from: m, shard: high}]}}");
        for (String line : List.of(
                "init",
                "shards create low --replicas 1 --application shop",
                "shards create high --replicas 1 --application shop",
                "shards create other --replicas 1",
                "topology apply " + route + " --yes",
                "tables call shop Fill {\"tenant\":\"ann\",\"name\":\"1\"}",
                "tables call shop Fill {\"tenant\":\"ann\",\"name\":\"2\"}",
                "tables call shop Fill {\"tenant\":\"tom\",\"name\":\"1\"}")) {
            operate(line);
        }
        indexed = true;
        restart();
        operate("shards upgrade shop");
        await().atMost(TIMEOUT).until(() -> command("reader", "status").contains("some rows are duplicates"));
    }

    private void operate(String line) {
        CommandRun.run(line + " --server " + nodes.address(1) + credentials.tokenOptions("operator"));
    }

    private void restart() throws IOException {
        nodes.stopInOrder("n1"); // With a checkpoint, the start applies no row again.
        nodes.start(1, credentials.settings("n1") + "\nhttp: " + http);
    }

    private static String json(Slip slip) {
        return "{\"tenant\":\"ann\",\"slip\":\"" + slip + "\"}";
    }

    /** Returns all that a token receives for each request with each slip, in Java, over HTTP and on the command line. */
    private String answers(String token, String route) throws Exception {
        List<String> texts = new ArrayList<>();
        String path = "api/v1/shards/" + route;
        try (QuorateClient client = client(token)) {
            Router router = Router.open(client, route);
            TableClient shop = TableClient.of(MarkedShop.SCHEMA, router);
            for (Slip slip : Slip.values()) {
                for (Request<Long> request : List.<Request<Long>>of(
                        new MarkedShop.Do("ann", slip), new MarkedShop.Ask("ann", slip), new MarkedShop.AskAll(slip))) {
                    texts.add(textOf(() -> shop.call(request)));
                }
                try (Watch<Long> watch = shop.watch(new MarkedShop.Ask("ann", slip))) {
                    texts.add(textOf(() -> watch.next(TIMEOUT)));
                }
                Bytes withoutShapes = MarkedShop.SCHEMA.encode(new MarkedShop.Ask("ann", slip));
                texts.add(textOf(() -> router.at(Bytes.utf8("ann"))
                        .queryAndWait(withoutShapes)
                        .value()
                        .utf8()));
                texts.add(answer(token, "POST", path + "/commands/Do", json(slip)));
                texts.add(answer(token, "POST", path + "/queries/Ask", json(slip)));
                texts.add(answer(token, "POST", path + "/watches/Ask", json(slip)));
                texts.add(answer(token, "POST", path + "/queries/AskAll", "{\"slip\":\"" + slip + "\"}"));
                texts.add(command(token, "tables call " + route + " Do " + json(slip)));
            }
        }
        texts.add(answer(token, "POST", path + "/queries/Join", "{}"));
        texts.add(command(token, "tables call " + route + " Join"));
        return String.join("\n", texts);
    }

    private void assertEachIdIsLogged(String answers) {
        List<String> ids = ID.matcher(answers)
                .results()
                .map(found -> found.group(1))
                .distinct()
                .toList();
        assertThat(ids).hasSizeGreaterThan(5);
        for (String id : ids) {
            assertThat(logged.list)
                    .map(ILoggingEvent::getFormattedMessage)
                    .anyMatch(line -> line.contains(id) && line.contains(MARK));
        }
    }

    private void aWatchOfARefusalStaysQuiet() throws Exception {
        try (QuorateClient client = client("web");
                Watch<Long> watch = TableClient.of(MarkedShop.SCHEMA, Router.open(client, "shop"))
                        .watch(new MarkedShop.Ask("ann", Slip.READ_INDEX))) {
            assertThat(textOf(() -> watch.next(TIMEOUT))).contains("withheld");
            int before = MarkedShop.READS.get();
            assertThat(watch.next(Duration.ofMillis(500))).isEmpty();
            assertThat(MarkedShop.READS.get() - before).as("runs of the query").isLessThan(5);
        }
    }

    private void aHandlerThatKeepsFailingIsAFindingUntilItSucceeds() throws Exception {
        String path = "api/v1/shards/shop/commands/Do";
        for (int i = 0; i < 3; i++) {
            answer("web", "POST", path, json(Slip.PARSE));
        }
        assertThat(command("other", "status"))
                .contains("handler_failing", "the command Do has thrown")
                .doesNotContain(MARK);
        answer("web", "POST", path, json(Slip.NONE));
        assertThat(command("other", "status")).doesNotContain("the command Do has thrown");
    }

    private void onlyReadersSeeTheReason(String reason) throws Exception {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(command("reader", "status")).contains(reason));
        assertThat(command("own", "status")).contains(reason);
        String limited = everyReport("other");
        assertThat(limited).contains("withheld").doesNotContain(MARK);
        assertThat(everyReport("web")).doesNotContain(MARK);
    }

    /** Returns the status, and the answer of each route of the HTTP API that changes nothing and is no stream. */
    private String everyReport(String token) throws Exception {
        List<String> texts = new ArrayList<>(List.of(command(token, "status"), command(token, "status --json")));
        List<String> paths = new ArrayList<>(List.of("/health", "/ready", "/serving", "/metrics"));
        new ClusterApi(HeapShares.ofJvm())
                .routes().stream()
                        .filter(route -> route.method().equals("GET"))
                        .map(HttpRoute::path)
                        .forEach(paths::add);
        for (String path : paths) {
            texts.add(answer(token, "GET", path.substring(1).replaceAll("\\{[^}]*}", "low"), ""));
        }
        return String.join("\n", texts);
    }

    private static String textOf(Callable<?> call) {
        try {
            return String.valueOf(call.call());
        } catch (Exception e) {
            return Stream.<Throwable>iterate(e, cause -> cause != null, Throwable::getCause)
                    .map(Throwable::toString)
                    .collect(Collectors.joining("\n"));
        }
    }

    private QuorateClient client(String token) throws IOException {
        return QuorateClient.create(ClientConfig.of(nodes.address(1))
                .withTls(credentials.noCertificate())
                .withToken(credentials.token(token)));
    }

    private String command(String token, String line) {
        CommandRun run =
                CommandRun.of((line + " --server " + nodes.address(1) + credentials.tokenOptions(token)).split(" "));
        return run.out() + run.err();
    }

    /** Returns a body, or the first event of a stream. */
    private String answer(String token, String method, String path, String body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://" + http + "/" + path))
                .header("Authorization", "Bearer " + credentials.token(token).secret())
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        try (Stream<String> lines =
                browser.send(request, HttpResponse.BodyHandlers.ofLines()).body()) {
            return lines.takeWhile(line -> !line.isEmpty()).collect(Collectors.joining("\n"));
        }
    }
}
