package io.quorate.tests.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.Event;
import io.quorate.tables.Outbox;
import io.quorate.tables.Request;
import io.quorate.tables.Schema;
import io.quorate.tables.TableApplication;
import io.quorate.tables.TableClient;
import io.quorate.tables.wire.EventKey;
import io.quorate.tables.wire.OutboxRequests;
import io.quorate.tables.wire.Reserved.RawPage;
import io.quorate.tests.tables.JobLedger.Job;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Two Java consumers and one over HTTP share an outbox of two shards on three nodes. Each stops dead at random events, and is then replaced. */
@Tag("integration")
class WorkQueueClusterTest {
    private static final int KEYS = 1000;
    private static final int JOBS_PER_KEY = 200;
    private static final int JOBS_PER_COMMAND = 50;
    private static final int JOBS_PER_DEATH = 5000;
    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final int MAX_ATTEMPTS = 4;
    private static final JsonMapper JSON = new JsonMapper();

    /** They lie between the healthy keys of both shards. */
    private static final List<String> FAILING =
            IntStream.range(0, 20).mapToObj(i -> i * KEYS / 20 + " fails").toList();

    sealed interface Call<R> extends Request<R> {}

    record Add(String key, int first, int count) implements Call<Boolean> {}

    private static final Outbox<Job> JOBS = Outbox.of("jobs", Job.class);
    private static final Schema SCHEMA = Schema.builder("jobs", Call.class)
            .outbox(JOBS)
            .command(Add.class, (it, state) -> {
                IntStream.range(0, it.count()).forEach(i -> state.emit(JOBS, new Job(it.key(), it.first() + i)));
                return true;
            })
            .build();

    private final JobLedger ledger = new JobLedger();
    private final Map<String, Integer> deaths = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private LocalCluster nodes;

    @TempDir
    private Path directory;

    @Test
    void eachEventIsHandledInOrderUnderOneLeaseAndTheFailingOnesAreSetAside() throws Exception {
        try (LocalCluster cluster = LocalCluster.daemons(directory, _ -> new TableApplication(SCHEMA));
                QuorateClient client = cluster.withHttp().init(3).client();
                ExecutorService threads = Executors.newCachedThreadPool()) {
            nodes = cluster;
            List.of("low", "high").forEach(shard -> nodes.run("shards create " + shard + " --application jobs"));
            nodes.apply("routes: {jobs: {ranges: [{to: '5', shard: low}, {from: '5', shard: high}]}}");
            Router route = Router.open(client, "jobs");
            List<Future<?>> consumers = List.of(
                    threads.submit(() -> relay("first", 1)),
                    threads.submit(() -> relay("second", 2)),
                    threads.submit(() -> poll(3)));
            try {
                produce(TableClient.of(SCHEMA, route));
                await().atMost(Duration.ofMinutes(3))
                        .until(() -> !ledger.breaches().isEmpty()
                                || consumers.stream().anyMatch(Future::isDone)
                                || ledger.handled() == KEYS * JOBS_PER_KEY
                                        && setAside(route).size() >= FAILING.size());
            } finally {
                end.complete(null);
            }
            for (Future<?> consumer : consumers) {
                consumer.get();
            }

            assertThat(ledger.breaches()).as("the breaches").isEmpty();
            assertThat(ledger.handled()).isEqualTo(KEYS * JOBS_PER_KEY);
            assertThat(setAside(route)).containsExactlyInAnyOrderElementsOf(FAILING);
            assertThat(deaths).containsOnlyKeys("first", "second", "http");
        }
    }

    private static void produce(TableClient jobs) {
        FAILING.forEach(key -> jobs.call(new Add(key, 0, 1)));
        for (int round = 0; round < JOBS_PER_KEY / JOBS_PER_COMMAND; round++) {
            int first = round * JOBS_PER_COMMAND;
            IntStream.range(0, KEYS)
                    .mapToObj(key -> jobs.callAsync(new Add("" + key, first, JOBS_PER_COMMAND)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static List<String> setAside(Router route) {
        return route
                .queryAllAndWait(new OutboxRequests.ReadSetAside("jobs", Optional.empty()).encode())
                .values()
                .stream()
                .flatMap(answer -> RawPage.CODEC.decode(answer.value()).rows().stream())
                .map(row -> EventKey.decode(row.key()).key())
                .toList();
    }

    /** Returns false if the consumer has died at one of the jobs. */
    private boolean survives(String consumer, List<Job> jobs, long askedNanos, SplittableRandom random) {
        int done = Math.min(jobs.size(), random.nextInt(JOBS_PER_DEATH));
        ledger.note(jobs, done, askedNanos + LEASE.toNanos());
        if (done < jobs.size()) {
            deaths.merge(consumer, 1, Integer::sum);
        }
        return done == jobs.size();
    }

    /** A relay dies by losing its client, so it can neither extend nor settle its lease. */
    private Void relay(String name, long seed) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        while (!end.isDone()) {
            CompletableFuture<Void> death = new CompletableFuture<>();
            QuorateClient client = nodes.client();
            ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
            Closeable relay = TableClient.of(SCHEMA, Router.open(client, "jobs"))
                    .withDelivery(LEASE, MAX_ATTEMPTS)
                    .relayBatches(JOBS, new Receiver(name, random, client, death), thread);
            CompletableFuture.anyOf(death, end).join();
            relay.close();
            client.close();
            thread.shutdownNow();
        }
        return null;
    }

    private final class Receiver implements Consumer<List<Event<Job>>> {
        private final String name;
        private final SplittableRandom random;
        private final QuorateClient client;
        private final CompletableFuture<Void> death;
        private List<Event<Job>> failedBatch = List.of();
        private long askedNanos = System.nanoTime();
        private long calledNanos = askedNanos;

        Receiver(String name, SplittableRandom random, QuorateClient client, CompletableFuture<Void> death) {
            this.name = name;
            this.random = random;
            this.client = client;
            this.death = death;
        }

        /** A relay asks for a lease after its last call, except that it offers a failed batch again key by key. */
        @Override
        public void accept(List<Event<Job>> events) {
            boolean fails = events.stream().anyMatch(event -> FAILING.contains(event.key()));
            if (!failedBatch.contains(events.getFirst())) {
                askedNanos = calledNanos;
                failedBatch = fails ? events : List.of();
            }
            calledNanos = System.nanoTime();
            if (fails || death.isDone()) {
                throw new IllegalStateException("the job fails");
            }
            if (!survives(name, events.stream().map(Event::value).toList(), askedNanos, random)) {
                client.close();
                death.complete(null);
            }
        }
    }

    /** It dies by forgetting its receipts, and continues at another node. */
    private Void poll(long seed) throws IOException, InterruptedException {
        SplittableRandom random = new SplittableRandom(seed);
        String receive = "receive?waitMillis=500&maxAttempts=" + MAX_ATTEMPTS + "&leaseMillis=" + LEASE.toMillis();
        try (HttpClient http = HttpClient.newHttpClient()) {
            while (!end.isDone()) {
                long askedNanos = System.nanoTime();
                Map<Boolean, List<JsonNode>> events = post(http, receive, "")
                        .path("events")
                        .valueStream()
                        .collect(Collectors.partitioningBy(
                                event -> FAILING.contains(event.get("key").asString())));
                List<Job> jobs = events.get(false).stream()
                        .map(event -> new Job(
                                event.get("key").asString(),
                                event.at("/value/number").asInt()))
                        .toList();
                if (survives("http", jobs, askedNanos, random)) {
                    settle(http, "acknowledge", events.get(false));
                    settle(http, "fail", events.get(true));
                }
            }
        }
        return null;
    }

    private void settle(HttpClient http, String action, List<JsonNode> events)
            throws IOException, InterruptedException {
        if (!events.isEmpty()) {
            List<JsonNode> receipts =
                    events.stream().map(event -> event.get("receipt")).toList();
            post(http, action, JSON.writeValueAsString(Map.of("receipts", receipts)));
        }
    }

    /** A change of leaders may fail a request, whose events then come again. */
    private JsonNode post(HttpClient http, String action, String body) throws IOException, InterruptedException {
        String node = nodes.httpAddress("n" + (1 + deaths.getOrDefault("http", 0) % 3));
        HttpResponse<String> answer = http.send(
                HttpRequest.newBuilder(URI.create("http://" + node + "/api/v1/shards/jobs/outboxes/jobs/" + action))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isIn(200, 204, 503, 504);
        return JSON.readTree(answer.body());
    }
}
