package io.quorate.cli.command.security;

import static org.assertj.core.api.Assertions.assertThat;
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
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Reads;
import io.quorate.tables.Refusal;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.Table;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Watches of equal queries by several callers, on one secured node with a route over two shards. A sign's text tells the handler what to do. */
@Tag("integration")
class SharedWatchesTest {
    private static final String ISSUERS = """
            issuers:
              - name: login
                issuer: https://login.example.com
                audience: signs
                keys: login.jwks.json
                claims: [tenant]
                routes: {signs: {queries: [Read, ReadAnywhere, Words]}}
            """;
    private static final Duration LONG = Duration.ofHours(1);

    record Sign(String place, String text) {}

    record Key(String place) {}

    sealed interface Call<R> extends Request<R> {}

    record Paint(String place, String text) implements Call<Sign> {}

    record Read(String place) implements Call<String> {}

    record ReadAnywhere(String place) implements Call<String> {}

    record Words(String place) implements Call<List<String>> {}

    static final Table<Key, Sign> SIGNS = Table.of("signs", Key.class, Sign.class);

    static final Schema SCHEMA = Schema.builder("signs", Call.class)
            .table(SIGNS)
            .command(Paint.class, (it, state) -> state.put(SIGNS, new Sign(it.place(), it.text())))
            .query(Read.class, (it, state) -> read(it.place(), state))
            .queryAll(ReadAnywhere.class, (it, state) -> read(it.place(), state), String::concat)
            .query(Words.class, (it, state) -> List.of(read(it.place(), state).split(" ")))
            .build();

    private static final Map<String, Integer> RUNS = new ConcurrentHashMap<>();

    @TempDir
    private static Path directory;

    private static TrialCredentials credentials;
    private static LocalCluster nodes;
    private static ECKey key;
    private static HttpClient browser;
    private static TableClient painter;

    private static String read(String place, Reads state) {
        RUNS.merge(place, 1, Integer::sum);
        String text = state.get(SIGNS, new Key(place)).map(Sign::text).orElse("");
        return switch (text) {
            case "greet" -> "hello " + who(state);
            case "refuse" -> throw new Refusal("closed", "not for " + who(state));
            case "trip ann" -> {
                if (who(state).startsWith("ann")) {
                    throw new IllegalStateException("ann has tripped");
                }
                yield "still standing";
            }
            case "trespass" ->
                ""
                        + IntStream.range(0, 32)
                                .filter(i ->
                                        state.get(SIGNS, new Key("secret" + i)).isPresent())
                                .count();
            default -> text;
        };
    }

    private static String who(Reads state) {
        return state.caller()
                .user()
                .map(user -> user.subject() + "@" + user.claim("tenant").orElseThrow())
                .orElse("staff");
    }

    @BeforeAll
    static void start() throws IOException, JOSEException {
        key = new ECKeyGenerator(Curve.P_256).keyID("k1").generate();
        credentials = TrialCredentials.make(directory.resolve("tls"), "n1");
        Files.writeString(credentials.file("login.jwks.json"), new JWKSet(key).toString());
        credentials.setPolicy(credentials.policy() + ISSUERS);
        nodes = LocalCluster.daemons(directory, _ -> new TableApplication(SCHEMA))
                .withHttp();
        nodes.start(1, credentials.settings("n1"));
        Path route = Files.writeString(directory.resolve("route.yaml"), "routes: {signs: {hash: [a, b]}}");
        for (String command : List.of(
                "init",
                "shards create a --application signs --replicas 1",
                "shards create b --application signs --replicas 1",
                "topology apply " + route + " --yes")) {
            CommandRun.run(command + " --server " + nodes.servers(1) + credentials.certificateOptions("operator"));
        }
        painter = TableClient.of(SCHEMA, Router.open(nodes.node("n1").client(), "signs"));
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

    private static String token(String subject, String tenant, Duration lifetime) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("k1").build(),
                new JWTClaimsSet.Builder()
                        .issuer("https://login.example.com")
                        .audience("signs")
                        .subject(subject)
                        .claim("tenant", tenant)
                        .expirationTime(Date.from(Instant.now().plus(lifetime)))
                        .build());
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    private static HttpResponse<Stream<String>> request(String token, String query, String place) throws Exception {
        return browser.send(
                HttpRequest.newBuilder(URI.create(
                                "https://" + nodes.httpAddress("n1") + "/api/v1/shards/signs/watches/" + query))
                        .header("Authorization", "Bearer " + token)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString("{\"place\":\"" + place + "\"}"))
                        .build(),
                HttpResponse.BodyHandlers.ofLines());
    }

    private static Watcher watch(String token, String query, String place) throws Exception {
        HttpResponse<Stream<String>> response = request(token, query, place);
        assertThat(response.statusCode()).isEqualTo(200);
        return new Watcher(response.body().iterator());
    }

    private static Watcher watchAs(String subject, String query, String place) throws Exception {
        return watch(token(subject, "acme", LONG), query, place);
    }

    private record Watcher(Iterator<String> lines) {
        /** Returns the lines of the next event. It fails after a minute of heartbeats. */
        String next() {
            List<String> event = new ArrayList<>();
            for (int read = 0; event.isEmpty() || !event.getLast().startsWith("data: "); read++) {
                assertThat(read).as("lines without data").isLessThan(30);
                String line = lines.next();
                if (!line.isEmpty() && !line.equals(":")) {
                    event.add(line);
                }
            }
            return String.join("\n", event);
        }

        int nextNumber() {
            return Integer.parseInt(next().replaceAll("\\D", ""));
        }
    }

    private static String result(String text) {
        return "data: {\"result\":\"" + text + "\"}";
    }

    private static void paint(String place, String text) {
        painter.call(new Paint(place, text));
    }

    private static void assertAllSee(List<Watcher> watchers, String text) {
        watchers.forEach(watcher -> assertThat(watcher.next()).isEqualTo(result(text)));
    }

    @Test
    void aChangeRunsTheQueryAFewTimesForAllCallersAlsoAfterAPersonalResult() throws Exception {
        List<Watcher> watchers = new ArrayList<>();
        for (int user = 0; user < 12; user++) {
            watchers.add(watchAs("u" + user, "Read", "square"));
        }
        assertAllSee(watchers, "");
        for (String text : List.of("first", "second")) {
            RUNS.remove("square");
            paint("square", text);
            assertAllSee(watchers, text);
            assertThat(RUNS.get("square")).isLessThanOrEqualTo(4);

            paint("square", "greet");
            watchers.forEach(watcher -> assertThat(watcher.next()).contains("hello u" + watchers.indexOf(watcher)));
            paint("square", "open");
            assertAllSee(watchers, "open");
        }
    }

    @Test
    void watchesOfOneCallerShareAPersonalResult() throws Exception {
        paint("home", "greet");
        List<Watcher> tabs = new ArrayList<>();
        for (int tab = 0; tab < 12; tab++) {
            tabs.add(watchAs("ann", "Read", "home"));
        }
        assertAllSee(tabs, "hello ann@acme");
        RUNS.remove("home");
        paint("home", "refuse");
        tabs.forEach(tab -> assertThat(tab.next()).contains("not for ann@acme"));
        assertThat(RUNS.get("home")).isLessThanOrEqualTo(4);
    }

    @Test
    void aResultThatDependsOnItsCallerGoesOnlyToThatCaller() throws Exception {
        for (String query : List.of("Read", "ReadAnywhere")) {
            Map<String, Watcher> watchers = Map.of(
                    "ann@acme", watchAs("ann", query, query),
                    "ann@zeta", watch(token("ann", "zeta", LONG), query, query),
                    "bob@acme", watchAs("bob", query, query),
                    "staff", watch(credentials.token("reader").secret(), query, query));
            assertAllSee(List.copyOf(watchers.values()), "");

            paint(query, "greet");
            watchers.forEach((who, watcher) -> assertThat(watcher.next()).isEqualTo(result("hello " + who)));
            paint(query, "open");
            assertAllSee(List.copyOf(watchers.values()), "open");
            paint(query, "refuse");
            watchers.forEach((who, watcher) -> assertThat(watcher.next()).contains("event: refusal", "not for " + who));
        }
    }

    @Test
    void aFailureEndsOnlyTheStreamOfTheCallerThatProvokesIt() throws Exception {
        Watcher ann = watchAs("ann", "Read", "stairs");
        Watcher bob = watchAs("bob", "Read", "stairs");
        assertAllSee(List.of(ann, bob), "");

        paint("stairs", "trip ann");

        assertThat(ann.next()).contains("event: end", "QUERY_FAILED").doesNotContain("tripped");
        assertAllSee(List.of(bob), "still standing");
    }

    @Test
    void eachCallerSeesOnlyWhatItMayOfASharedRefusal() throws Exception {
        Watcher staff = watch(credentials.token("reader").secret(), "Read", "fence");
        Watcher ann = watchAs("ann", "Read", "fence");
        assertAllSee(List.of(staff, ann), "");

        paint("fence", "trespass");

        assertThat(staff.next()).contains("event: refusal", "secret");
        assertThat(ann.next()).contains("event: refusal", "withheld").doesNotContain("secret");
    }

    @Test
    void anExpiredCallerGetsNoResultAndTheOthersGoOn() throws Exception {
        String brief = token("dan", "acme", Duration.ofSeconds(3));
        Watcher dan = watch(brief, "Read", "gate");
        Watcher eve = watchAs("eve", "Read", "gate");
        assertAllSee(List.of(dan, eve), "");
        await().atMost(LocalCluster.TIMEOUT)
                .until(() -> request(brief, "Read?diff=no", "gate").statusCode() == 401);

        paint("gate", "late");

        assertThat(dan.next()).contains("event: end", "the token expired");
        assertAllSee(List.of(eve), "late");
        paint("gate", "later");
        assertAllSee(List.of(eve), "later");
    }

    @Test
    void aWatcherThatJoinsDuringWritesBeginsAtThePresentAndNeverGoesBack() throws Exception {
        paint("clock", "0");
        AtomicInteger acknowledged = new AtomicInteger();
        AtomicBoolean writing = new AtomicBoolean(true);
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            while (writing.get()) {
                paint("clock", "" + (acknowledged.get() + 1));
                acknowledged.incrementAndGet();
            }
        });
        Map<Watcher, Integer> firsts = new ConcurrentHashMap<>();
        try {
            for (int user = 0; user < 20; user++) {
                int before = acknowledged.get();
                Watcher watcher = watchAs("u" + user, "Read", "clock");
                firsts.put(watcher, watcher.nextNumber());
                assertThat(firsts.get(watcher)).isGreaterThanOrEqualTo(before);
            }
        } finally {
            writing.set(false);
            writer.join();
        }
        firsts.forEach((watcher, first) -> {
            for (int seen = first; seen < acknowledged.get(); ) {
                int next = watcher.nextNumber();
                assertThat(next).isGreaterThan(seen);
                seen = next;
            }
        });
    }

    @Test
    void onlyAClientThatAsksGetsPatchesAndNeverForAResultThatItLacks() throws Exception {
        String words = IntStream.range(0, 50).mapToObj(i -> "w" + i).collect(Collectors.joining(" "));
        String whole = "data: {\"result\":[\"w0\"";
        paint("wall", words);
        Watcher plain = watchAs("ann", "Words", "wall");
        Watcher patched = watchAs("bob", "Words?diff=true", "wall");
        assertThat(patched.next()).startsWith(whole).isEqualTo(plain.next());

        paint("wall", words.replace("w7 ", ""));
        assertThat(patched.next()).isEqualTo("event: patch\ndata: [{\"op\":\"remove\",\"path\":\"/result/7\"}]");
        assertThat(plain.next()).startsWith(whole);
        paint("wall", "trespass");
        assertThat(patched.next()).startsWith("event: refusal");
        paint("wall", words);
        assertThat(patched.next()).startsWith(whole);
        paint("wall", "short");
        assertThat(patched.next()).isEqualTo("data: {\"result\":[\"short\"]}");

        HttpResponse<Stream<String>> wrong = request(token("bob", "acme", LONG), "Words?diff=yes", "wall");
        assertThat(wrong.statusCode()).isEqualTo(400);
        assertThat(wrong.body().findFirst().orElseThrow()).contains("'diff' must be one of [false, true]");
    }
}
