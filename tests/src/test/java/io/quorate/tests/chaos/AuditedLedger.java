package io.quorate.tests.chaos;

import io.quorate.bench.load.RequestWindow;
import io.quorate.cli.ledger.LedgerRules;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.random.RandomGenerator;

/**
 * A ledger, and the sum that each range of its accounts must have after the acknowledged transfers. Each transfer moves a random amount from
 * one range to another, so one that is lost or applied twice changes two sums. Thread-safe.
 */
final class AuditedLedger {
    private static final int RANGE = LedgerRules.MAX_RANGE / 4;
    private static final int MAX_AMOUNT = 1_000_000;
    private static final int OUTSTANDING = 8;

    private final ShardClient shard;
    private final AtomicLongArray changes;

    AuditedLedger(ShardClient shard, long sizeBytes) {
        this.shard = shard;
        this.changes = new AtomicLongArray(Math.toIntExact(sizeBytes / LedgerRules.ROW_BYTES / RANGE));
    }

    ShardId id() {
        return shard.id();
    }

    void fill() throws InterruptedException {
        RequestWindow.run(
                range -> range < changes.length(),
                OUTSTANDING,
                range -> append(LedgerRules.open(range * RANGE, RANGE)));
    }

    /** The future fails unless the transfer was applied. */
    CompletableFuture<Void> transfer(RandomGenerator random) {
        int from = random.nextInt(changes.length());
        int to = (from + random.nextInt(1, changes.length())) % changes.length();
        int amount = 1 + random.nextInt(MAX_AMOUNT);
        return append(LedgerRules.transfer(account(from, random), account(to, random), amount, true))
                .thenRun(() -> {
                    changes.addAndGet(from, -amount);
                    changes.addAndGet(to, amount);
                });
    }

    /** Changes the ledger but not the expected sums, as the loss of an acknowledged transfer would. */
    void plantLoss() {
        append(LedgerRules.transfer(0, RANGE, 1, true)).join();
    }

    /** Returns the ranges that lack an account or have a wrong sum. No transfer may be outstanding. */
    List<String> wrongRanges() throws InterruptedException {
        Queue<String> wrong = new ConcurrentLinkedQueue<>();
        RequestWindow.run(
                range -> range < changes.length(),
                OUTSTANDING,
                range -> shard.query(
                                Bytes.wrap(LedgerRules.sum(range * RANGE, RANGE)),
                                ReadConsistency.LINEARIZABLE,
                                ReadPreference.PRIMARY)
                        .thenAccept(answer -> {
                            long accounts = answer.value().longAt(0);
                            long sum = answer.value().longAt(Long.BYTES);
                            long expected = RANGE * LedgerRules.OPENING_BALANCE + changes.get((int) range);
                            if (accounts != RANGE || sum != expected) {
                                wrong.add("range " + range + ": " + accounts + " accounts with " + sum + ", not "
                                        + expected);
                            }
                        }));
        return List.copyOf(wrong);
    }

    private static long account(int range, RandomGenerator random) {
        return (long) range * RANGE + random.nextInt(RANGE);
    }

    private CompletableFuture<Void> append(byte[] command) {
        return shard.append(Bytes.wrap(command)).thenAccept(outcome -> {
            if (!(outcome instanceof AppendOutcome.Committed committed)
                    || committed.result().refused()) {
                throw new IllegalStateException("an append to " + id() + " ended as " + outcome);
            }
        });
    }
}
