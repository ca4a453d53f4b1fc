package io.quorate.statemachine.raft;

import io.quorate.topology.api.Stable;
import io.quorate.wal.engine.TransferBudget;

/**
 * Bounds the checkpoint transfers of a node, for all its shards and engines together. Each limit applies once to sending and once to
 * receiving. The metadata shard is exempt.
 *
 * @param count how many transfers run at once, from 1 to {@value #MAX_COUNT}; further ones wait
 * @param bytesPerSecond the rate that they share, at least 1 MiB a second
 */
@Stable
public record TransferLimits(int count, long bytesPerSecond) {
    public static final int MAX_COUNT = 16;
    public static final long MIN_BYTES_PER_SECOND = 1 << 20;

    /** Four transfers, which share 64 MiB a second. */
    public static final TransferLimits DEFAULT =
            new TransferLimits(TransferBudget.DEFAULT_COUNT, TransferBudget.DEFAULT_BYTES_PER_SECOND);

    public TransferLimits {
        if (count < 1 || count > MAX_COUNT) {
            throw new IllegalArgumentException("the number of transfers is " + count + ", not 1 to " + MAX_COUNT);
        }
        if (bytesPerSecond < MIN_BYTES_PER_SECOND) {
            throw new IllegalArgumentException(
                    "the rate of transfers is " + bytesPerSecond + " bytes a second, which is below 1 MiB");
        }
    }

    TransferBudget newBudget() {
        return new TransferBudget(count, bytesPerSecond);
    }
}
