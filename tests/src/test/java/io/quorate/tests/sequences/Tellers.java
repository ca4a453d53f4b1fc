package io.quorate.tests.sequences;

import io.quorate.statemachine.client.ClientConfig;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.concurrent.DaemonThreads;
import io.quorate.statemachine.route.Router;
import io.quorate.tables.TableClient;
import io.quorate.tests.sequences.BankApplication.Transfer;
import io.quorate.wal.log.ReadUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;

/**
 * Makes transfers through the bank's route until it is closed. Each account has at most one outstanding, so a shard that is down does not
 * stop the others. No transfer is repeated, because the checks read from the books which ones took effect.
 */
final class Tellers implements AutoCloseable {
    /** Each shard has two of them even after the splits. */
    private static final List<String> ACCOUNTS = List.of("ann", "dan", "gus", "kim", "ned", "pat", "sue", "zoe");

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long PAUSE_MILLIS = 4;

    private final QuorateClient client;
    private final AtomicInteger acknowledged;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("tellers"));
    private final Map<String, CompletableFuture<?>> outstanding = new ConcurrentHashMap<>();

    /** The timer's thread owns the following fields. */
    private final RandomGenerator random;

    private Optional<TableClient> bank = Optional.empty();

    /** @param acknowledged counts the transfers that have succeeded */
    Tellers(Site site, AtomicInteger acknowledged) {
        this.acknowledged = acknowledged;
        this.random = new SplittableRandom(acknowledged.get());
        this.client =
                QuorateClient.create(ClientConfig.of(site.seeds().split(",")).withTimeout(TIMEOUT));
        timer.scheduleWithFixedDelay(this::tick, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        String from = anyAccount();
        if (outstanding.containsKey(from) && !outstanding.get(from).isDone()) {
            return;
        }
        Transfer transfer = new Transfer(from, anyAccount(), random.nextInt(1, 1_000_000));
        bank = bank.or(this::open);
        bank.ifPresent(open -> outstanding.put(
                from,
                open.callAsync(transfer).thenRun(acknowledged::incrementAndGet).exceptionally(unknown -> null)));
    }

    private String anyAccount() {
        return ACCOUNTS.get(random.nextInt(ACCOUNTS.size()));
    }

    private Optional<TableClient> open() {
        try {
            return Optional.of(TableClient.of(BankApplication.SCHEMA, Router.open(client, Bank.ROUTE)));
        } catch (ReadUnavailableException metadataIsDown) {
            return Optional.empty();
        }
    }

    /** Waits for the outstanding answers. */
    @Override
    public void close() {
        timer.shutdown();
        Disk.call(() -> timer.awaitTermination(Waiting.LIMIT.toSeconds(), TimeUnit.SECONDS));
        outstanding.values().forEach(CompletableFuture::join);
        client.close();
    }
}
