package io.quorate.bench.workload;

import io.quorate.bench.load.RequestWindow;
import io.quorate.bench.system.LoadTarget;
import io.quorate.statemachine.app.WorkloadGenerator;
import io.quorate.statemachine.client.QuorateClient;
import io.quorate.statemachine.client.ReadPreference;
import io.quorate.statemachine.client.ShardClient;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.ReadConsistency;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** One connection that sends a generator's commands and queries. It owns the client. */
public record GeneratedTarget(
        QuorateClient client,
        ShardClient shard,
        WorkloadGenerator generator,
        ReadConsistency consistency,
        ReadPreference preference)
        implements LoadTarget {
    @Override
    public CompletableFuture<Void> append(int writer, long sequence, byte[] value) {
        try {
            return shard.append(generator.command(ThreadLocalRandom.current()))
                    .thenAccept(GeneratedTarget::requireApplied);
        } catch (LinkageError | AssertionError e) {
            return CompletableFuture.failedFuture(e); // The load loops catch only exceptions.
        }
    }

    @Override
    public CompletableFuture<Void> read(int reader, long sequence) {
        try {
            return shard.query(generator.query(ThreadLocalRandom.current()), consistency, preference)
                    .thenAccept(answer -> {});
        } catch (LinkageError | AssertionError e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** A refusal writes nothing, so counting it as a success would overstate the rate. */
    static void requireApplied(AppendOutcome outcome) {
        RequestWindow.requireCommitted(outcome);
        if (outcome instanceof AppendOutcome.Committed committed
                && committed.result().refused()) {
            throw new IllegalArgumentException("the application refused a command: "
                    + committed.result().value().utf8());
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
