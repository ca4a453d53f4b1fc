package io.quorate.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.local.NodeProcesses;
import io.quorate.cli.process.FreePorts;
import io.quorate.cli.process.ProcessCluster;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.topology.Consensus;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client from openapi-generator, and watchers, on three node processes. */
@Tag("release")
class GeneratedClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final ShardId ORDERS = new ShardId("orders");
    private static final List<ApiCaller> CALLERS = new ArrayList<>();

    @TempDir
    private static Path directory;

    private static NodeProcesses nodes;
    private static ClusterAdmin admin;

    private final AtomicInteger numbers = new AtomicInteger();
    private final AtomicInteger attempts = new AtomicInteger();
    private final SortedMap<Long, Integer> written = new ConcurrentSkipListMap<>();
    private BiFunction<String, Integer, Optional<Long>> writer;
    private volatile int allowed;
    private volatile boolean stopped;

    @BeforeAll
    static void start() throws Exception {
        nodes = new NodeProcesses(
                ProcessCluster.open(directory.resolve("nodes"), false),
                3,
                List.of("-Xmx512m", "-XX:+ExitOnOutOfMemoryError", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
                "");
        for (int port : FreePorts.pick(3)) {
            CALLERS.add(new ApiCaller(
                    HttpClient.newHttpClient(), "http://127.0.0.1:" + port, new OpenApiDocument(), Map.of()));
            nodes.launch(CALLERS.size(), "http: 127.0.0.1:" + port + "\n");
        }
        for (int node = 1; node <= 3; node++) {
            nodes.awaitListening(node);
        }
        admin = nodes.admin(3, TIMEOUT, progress -> {});
        admin.init(3);
        admin.typed().createShard(ORDERS, "kv", List.of(), 3, Consensus.RAFT);
    }

    @AfterAll
    static void stop() {
        nodes.close();
        admin.close();
    }

    @Test
    @SuppressWarnings("unchecked")
    void writesSurviveThreeLeaderKillsAndAWatcherSeesEachOnce() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (URLClassLoader client = new OpenApiGenerator(
                        directory, CALLERS.get(0).get("openapi.json").text())
                .compile("Writer")) {
            writer = (BiFunction<String, Integer, Optional<Long>>)
                    client.loadClass("Writer").getConstructor(Path.class).newInstance(directory);
            String start;
            try (EventReader events = new EventReader(CALLERS.get(0), "shards/orders/changes?limit=0")) {
                start = events.next().id();
            }
            List<Future<List<String>>> watchers = IntStream.range(0, 3)
                    .mapToObj(node -> threads.submit(() -> watch(node, start)))
                    .toList();
            List<CompletableFuture<Void>> writers = Stream.generate(
                            () -> CompletableFuture.runAsync(this::keepWriting, threads))
                    .limit(3)
                    .toList();
            for (int kill = 0; kill < 3; kill++) {
                awaitWrites(writers);
                int leader =
                        NodeProcesses.number(admin.typed().leader(ORDERS).node().value());
                nodes.kill(leader);
                awaitWrites(writers);
                nodes.restart(leader);
                await().atMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> CALLERS.get(leader - 1).get("/ready").status() == 200);
            }
            stopped = true;
            writers.forEach(CompletableFuture::join);
            assertThat(attempts.get()).as("some attempts failed").isGreaterThan(written.size());

            written.forEach((version, number) -> assertThat(write(number))
                    .as("the repeat of write %d", number)
                    .isEqualTo(version));
            written.put(write(0), 0);

            List<String> expected = new ArrayList<>();
            written.forEach((version, number) -> expected.add(version + " put k" + number + " v" + number));
            for (Future<List<String>> watcher : watchers) {
                assertThat(watcher.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .hasSize(numbers.get() + 1)
                        .isEqualTo(expected);
            }
        } finally {
            stopped = true;
            threads.shutdownNow();
        }
    }

    /** Lets the writers go on. They may write more than it waits for, so writes are in flight when it returns. */
    private void awaitWrites(List<CompletableFuture<Void>> writers) {
        int wanted = written.size() + 10;
        allowed = wanted + 50;
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> written.size() >= wanted || writers.stream().anyMatch(Future::isDone));
        writers.forEach(each -> each.getNow(null));
    }

    private void keepWriting() {
        while (!stopped) {
            int number = numbers.incrementAndGet();
            await().atMost(TIMEOUT).pollDelay(Duration.ZERO).until(() -> stopped || number <= allowed);
            written.put(write(number), number);
        }
    }

    /** Each attempt goes to another node. */
    private long write(int number) {
        return await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .until(
                        () -> writer.apply(
                                CALLERS.get(attempts.incrementAndGet() % 3).origin(), number),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Reads up to write 0, and moves to the next node when its own dies. */
    private static List<String> watch(int firstNode, String start) {
        List<String> seen = new ArrayList<>();
        AtomicInteger node = new AtomicInteger(firstNode);
        AtomicReference<String> id = new AtomicReference<>(start);
        await().forever()
                .pollInSameThread()
                .ignoreException(UncheckedIOException.class)
                .until(() -> {
                    try (EventReader events = new EventReader(
                            CALLERS.get(node.getAndIncrement() % 3).with("Last-Event-ID", id.get()),
                            "shards/orders/changes")) {
                        for (EventReader.Event event = events.next();
                                !event.name().equals("end");
                                event = events.next()) {
                            id.set(event.id());
                            if (event.name().equals("message")) {
                                seen.add(event.data().get("version") + " " + event.changes());
                            }
                            if (event.changes().equals("put k0 v0")) {
                                return true;
                            }
                        }
                        return false;
                    }
                });
        return seen;
    }

    /** A queue for each stalled watcher would need 800 MB. */
    @Test
    @Tag("chaos")
    void aThousandWatchersFitInTheHeapWhileTwentyMoreReadNothing() throws IOException {
        ApiCaller api = CALLERS.get(0);
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 1020; i++) {
                sockets.add(watcher(api, i < 1000 ? "?prefix=small&limit=20" : ""));
            }
            for (Socket socket : sockets) {
                assertThat(socket.getInputStream().readNBytes(12)).asString().endsWith("200");
            }
            List<String> versions = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                api.put("shards/orders/keys/large", "x".repeat(200_000)).expect(200);
                if (i % 10 == 9) {
                    versions.add(
                            api.put("shards/orders/keys/small", "v").expect(200).at("/version"));
                }
            }
            Pattern change = Pattern.compile("(\\d+),\"changes");
            for (Socket socket : sockets.subList(0, 1000)) {
                String text = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                assertThat(change.matcher(text).results().map(match -> match.group(1)))
                        .isEqualTo(versions);
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private static Socket watcher(ApiCaller api, String query) throws IOException {
        Socket socket = new Socket("127.0.0.1", URI.create(api.origin()).getPort());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.getOutputStream()
                .write(("GET /api/v1/shards/orders/changes" + query + " HTTP/1.0\r\nHost: localhost\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
        return socket;
    }
}
