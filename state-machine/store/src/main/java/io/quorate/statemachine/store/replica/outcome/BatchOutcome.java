package io.quorate.statemachine.store.replica.outcome;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.ship.OutcomeDigest;

/**
 * The digest of all outcomes up to one batch of a group's log.
 *
 * @param index the engine's index of the batch
 * @param batchHash covers the batch's records. Two replicas whose logs have forked are not compared, since neither build is at fault
 */
public record BatchOutcome(long index, long batchHash, OutcomeDigest digest) {
    /** Returns true if both have applied the same batch at the same index. */
    boolean isOfSameBatch(BatchOutcome other) {
        return index == other.index && batchHash == other.batchHash;
    }

    public static Encoder write(Encoder out, BatchOutcome outcome) {
        return OutcomeDigest.write(out.number(outcome.index).u64(outcome.batchHash), outcome.digest);
    }

    public static BatchOutcome read(Decoder in) {
        return new BatchOutcome(in.number(), in.u64(), OutcomeDigest.read(in));
    }
}
