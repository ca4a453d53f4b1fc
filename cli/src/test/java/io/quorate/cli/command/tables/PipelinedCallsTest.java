package io.quorate.cli.command.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.cli.fixture.LocalCluster;
import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.statemachine.route.Router;
import io.quorate.wal.log.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class PipelinedCallsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int OUTSTANDING = 3000;
    private static final List<Bytes> KEYS = List.of(Bytes.utf8("a"), Bytes.utf8("z"));

    @TempDir
    private Path directory;

    private final Semaphore room = new Semaphore(OUTSTANDING);
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();
    private final AtomicInteger answered = new AtomicInteger();
    private int next;

    private static Optional<Bytes> value(int number) {
        return number < 0 ? Optional.empty() : Optional.of(Bytes.utf8(Integer.toString(number)));
    }

    /** Each write succeeds only directly after the one that was made before it. */
    private void countOn(Router route) {
        if (room.tryAcquire(KEYS.size())) {
            int number = next++;
            for (Bytes key : KEYS) {
                KvClient.of(route.at(key))
                        .compareAndSetAsync(key, value(number - 1), value(number))
                        .whenComplete((decision, failure) -> {
                            if (failure != null || !decision.done()) {
                                problems.add(
                                        key.utf8() + " = " + number + ": " + (failure == null ? decision : failure));
                            }
                            answered.incrementAndGet();
                            room.release();
                        });
            }
        }
    }

    private void awaitMore() {
        int before = answered.get();
        await().atMost(TIMEOUT).until(() -> answered.get() > before + 200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "paxos"})
    void theWritesForAKeyKeepTheirOrderThroughCrashesOfLeadersAndASplit(String engine) throws IOException {
        try (LocalCluster nodes = LocalCluster.daemons(directory).init(3);
                QuorateClient client = QuorateClient.create(
                        ClientConfig.of(nodes.servers().split(",")).withTimeout(TIMEOUT));
                ScheduledExecutorService caller = Executors.newSingleThreadScheduledExecutor()) {
            nodes.run("shards create whole --consensus " + engine);
            Path routes = Files.writeString(
                    directory.resolve("routes.yaml"), "routes: {counters: {ranges: [{shard: whole}]}}");
            nodes.run("topology apply " + routes + " --yes");
            Router route = Router.open(client, "counters");
            var load = caller.scheduleWithFixedDelay(() -> countOn(route), 0, 2, TimeUnit.MILLISECONDS);
            awaitMore();
            for (int node = 1; node <= 3; node++) {
                nodes.stop(node);
                awaitMore();
                nodes.start(node);
                nodes.eventually("status");
            }
            nodes.run("shards split whole --at m --into left,right --yes");
            awaitMore();
            load.cancel(false);
            CompletableFuture.runAsync(() -> room.acquireUninterruptibly(OUTSTANDING), caller)
                    .join();

            assertThat(problems.stream().limit(5)).isEmpty();
        }
    }
}
