package io.quorate.tests.sequences;

import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.ClientThreads;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import io.quorate.statemachine.kv.client.KvClient;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Slow writers that run through a whole sequence. Each running node has a client that was given only its address, and each site has one
 * that keeps the first seed list and is never restarted. Thread-safe.
 */
final class Writers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long PAUSE_MILLIS = 600;

    private record Writer(String label, Site site, QuorateClient client) {}

    private final WriteLedger ledger;
    private final ClientThreads threads = ClientThreads.of(1);
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("writers"));
    private final Map<String, Writer> writers = new TreeMap<>();
    private final Set<CompletableFuture<?>> outstanding = ConcurrentHashMap.newKeySet();
    private Map<String, List<String>> targets = Map.of();
    private int ticks;

    Writers(WriteLedger ledger) {
        this.ledger = ledger;
        timer.scheduleWithFixedDelay(this::tick, PAUSE_MILLIS, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    synchronized void add(String label, Site site, String... seeds) {
        writers.computeIfAbsent(label, absent -> new Writer(label, site, client(seeds)));
    }

    private QuorateClient client(String... seeds) {
        return QuorateClient.create(ClientConfig.of(seeds).withTimeout(TIMEOUT), threads);
    }

    synchronized void remove(String label) {
        Optional.ofNullable(writers.remove(label)).ifPresent(writer -> timer.execute(writer.client()::close));
    }

    /** Sets the shards to which each writer, by its label, writes. */
    synchronized void aimAt(Map<String, List<String>> shards) {
        targets = Map.copyOf(shards);
    }

    /** Stops writing until the next {@link #aimAt}, and waits for the outstanding answers. */
    void pause() {
        aimAt(Map.of());
        List.copyOf(outstanding).forEach(CompletableFuture::join);
    }

    private synchronized void tick() {
        if (!writers.isEmpty()) {
            writeAll(List.copyOf(writers.values()).get(ticks++ % writers.size()));
        }
    }

    /** Writes once with every client, and waits a moment for the answers. */
    void round() {
        CompletableFuture<?>[] answers;
        synchronized (this) {
            answers = writers.values().stream()
                    .flatMap(writer -> writeAll(writer).stream())
                    .toArray(CompletableFuture<?>[]::new);
        }
        CompletableFuture.allOf(answers)
                .completeOnTimeout(null, PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }

    /** Writes with a new client, and returns the key if the write was acknowledged. */
    Optional<String> probe(Site site, String seeds, String shard) {
        try (QuorateClient client = client(seeds.split(","))) {
            return write(new Writer(seeds, site, client), shard).join();
        }
    }

    private List<CompletableFuture<Optional<String>>> writeAll(Writer writer) {
        return targets.getOrDefault(writer.label(), List.of()).stream()
                .map(shard -> write(writer, shard))
                .toList();
    }

    private CompletableFuture<Optional<String>> write(Writer writer, String shard) {
        WriteLedger.Write write = ledger.send(shard, writer.site());
        Bytes key = Bytes.utf8(write.key());
        CompletableFuture<Optional<String>> answer = KvClient.of(writer.client().shard(new ShardId(shard)))
                .putAsync(key, key)
                .thenApply(written -> {
                    ledger.acknowledge(write);
                    return Optional.of(write.key());
                })
                .exceptionally(unacknowledged -> Optional.empty());
        outstanding.add(answer);
        answer.thenRun(() -> outstanding.remove(answer));
        return answer;
    }

    @Override
    public synchronized void close() {
        List.copyOf(writers.keySet()).forEach(this::remove);
        timer.execute(threads::close);
        timer.shutdown();
    }
}
