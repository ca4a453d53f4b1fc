package io.quorate.statemachine.node.stripe;

import io.quorate.statemachine.cluster.protocol.ScrubOps;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.NodeId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.stripe.StripeCommand;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.store.ObjectLog;
import io.quorate.wal.stripe.store.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** The log of a shard that this node leads. */
public record ShardObjects(ManagedShard shard, DestroyedFiles losses, Consumer<ScrubOps.Outcome> scrubs)
        implements ObjectLog {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Creates a log that reports destroyed files and scrubs to no one. */
    public ShardObjects(ManagedShard shard) {
        this(shard, new DestroyedFiles(loss -> {}), outcome -> {});
    }

    @Override
    public void destroyed(StripedObject object, long stripe) {
        losses.report(shard.descriptor(), object, stripe);
    }

    @Override
    public void scrubbed(Optional<NodeId> unrepaired) {
        scrubs.accept(ScrubOps.Outcome.of(shard.descriptor(), unrepaired));
    }

    @Override
    public UUID group() {
        return shard.descriptor().chunkGroupId();
    }

    @Override
    public Listing objects() throws IOException {
        try {
            shard.readBarrier(ReadConsistency.LINEARIZABLE, TIMEOUT).join();
        } catch (CompletionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        }
        return shard.objects();
    }

    @Override
    public Lsn change(StripeCommand command) throws IOException {
        AppendOutcome outcome = shard.changeObject(command, TIMEOUT).join();
        if (outcome instanceof Committed done && !done.result().refused()) {
            return done.lsn();
        }
        if (outcome instanceof Committed refused) {
            throw new RefusedException(refused.result().value().utf8());
        }
        throw new IOException(
                outcome instanceof Rejected rejected
                        ? rejected.message()
                        : "it is not known whether object " + command.name() + " was changed: " + outcome);
    }
}
