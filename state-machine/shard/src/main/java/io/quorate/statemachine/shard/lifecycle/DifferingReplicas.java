package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.lifecycle.ServedReplicas.Served;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.replica.outcome.OutcomeDiffersException;
import io.quorate.wal.apply.BatchSequencer;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** A node's part in going on after replicas have halted at other outcomes than the acknowledged ones. Thread-safe. */
public final class DifferingReplicas {
    private final ShardHost host;

    public DifferingReplicas(ShardHost host) {
        this.host = host;
    }

    /** Returns the difference at which this node's replica has halted, if it has. */
    public Optional<OutcomeDiffersException> of(UUID group) {
        return host.served()
                .find(group)
                .flatMap(replica -> stateOf(replica).outcomes().difference());
    }

    /** Returns why this node's replica cannot record its outcomes, if it cannot. */
    public Optional<String> journalFailure(UUID group) {
        return host.served()
                .find(group)
                .flatMap(replica -> stateOf(replica).outcomes().journalFailure());
    }

    /** Logs an entry without an effect, because only that reaches a halted replica's apply thread, and writes a checkpoint after it. */
    public CompletableFuture<Lsn> offerCheckpoint(UUID group, Duration timeout) throws IOException {
        ShardReplica leader = served(group).shard();
        return leader.appends()
                .appendInternal(BatchSequencer.BLANK, timeout)
                .thenCompose(logged -> leader.checkpoint(timeout));
    }

    /** Lets a replica fetch another member's checkpoint. It does nothing to one that does not differ. */
    public void replace(UUID group, boolean givesUpOwn) throws IOException {
        AppliedState state = stateOf(served(group));
        Optional<OutcomeDiffersException> difference = state.outcomes().difference();
        if (difference.filter(OutcomeDiffersException::isDisputed).isPresent()) {
            if (!givesUpOwn) {
                throw new IOException("its own outcomes may have been acknowledged; repeat the command");
            }
            state.outcomes().accept(-1);
        }
        difference.ifPresent(found -> state.allowReplacement());
    }

    /** Reopens a replica that differs, without the outcomes that were recorded up to an epoch. */
    public void accept(UUID group, long epoch) throws IOException {
        Served replica = served(group);
        if (of(group).isPresent()) {
            stateOf(replica).outcomes().accept(epoch);
            host.reopen(replica.shard().descriptor().shard());
        }
    }

    private static AppliedState stateOf(Served replica) {
        return replica.driver().state();
    }

    private Served served(UUID group) throws IOException {
        return host.served().find(group).orElseThrow(() -> new IOException("this node does not serve the shard"));
    }
}
