package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.multimaster.MultiMasterReplica;
import io.quorate.statemachine.store.apply.CheckpointSchedule;
import io.quorate.statemachine.store.apply.StoreUpkeep;
import io.quorate.statemachine.store.hosted.ManagedShard;
import java.util.concurrent.CompletableFuture;

/** What {@link ChurnRelease} needs of a replica, on any engine. */
sealed interface ReleasableReplica {
    ManagedShard shard();

    CheckpointSchedule schedule();

    StoreUpkeep upkeep();

    /** Returns the size of the entries since the last checkpoint. */
    long pendingBytes();

    /** Returns the size of the log that stays for readers. */
    long windowBytes();

    /** Returns the size of the log that is left from before the replica was opened. */
    long earlierLogBytes();

    /** Returns true if a new checkpoint could replace the newest, which is never done at the same entry. */
    boolean canAdvance();

    /**
     * Deletes the log that needs no new checkpoint, and gets an entry applied if none follows the newest checkpoint. It may block.
     *
     * @param allowedWindowBytes how much log may stay for readers
     */
    CompletableFuture<?> prepare(long allowedWindowBytes);

    /** A replica of a Raft or Paxos shard. */
    record Ordered(ServedReplicas.Served hosted) implements ReleasableReplica {
        @Override
        public ManagedShard shard() {
            return hosted.shard();
        }

        @Override
        public CheckpointSchedule schedule() {
            return hosted.checkpoints();
        }

        @Override
        public StoreUpkeep upkeep() {
            return hosted.driver().state().upkeep();
        }

        @Override
        public long pendingBytes() {
            return hosted.driver().state().bytesSinceCheckpoint();
        }

        @Override
        public long windowBytes() {
            return hosted.keeper().windowBytes();
        }

        @Override
        public long earlierLogBytes() {
            return hosted.keeper().earlierBytes();
        }

        @Override
        public boolean canAdvance() {
            return pendingBytes() > 0 || hosted.shard().appends().mayAppendEmpty();
        }

        @Override
        public CompletableFuture<?> prepare(long allowedWindowBytes) {
            hosted.keeper().shortenWindow(allowedWindowBytes);
            CompletableFuture<?> advanced = pendingBytes() == 0 && canAdvance()
                    ? hosted.shard().appends().appendEmpty(ChurnRelease.APPEND_TIMEOUT)
                    : CompletableFuture.completedFuture(null);
            return advanced.thenCompose(_ -> hosted.keeper().compact(ShardCheckpoints.PATIENCE));
        }
    }

    /** A replica of a gossip shard. It numbers its checkpoints itself, and keeps no log for readers. */
    record MultiMaster(MultiMasterReplica shard) implements ReleasableReplica {
        @Override
        public CheckpointSchedule schedule() {
            return shard.schedule();
        }

        @Override
        public StoreUpkeep upkeep() {
            return shard.upkeep();
        }

        @Override
        public long pendingBytes() {
            return shard.bytesSinceCheckpoint();
        }

        @Override
        public long windowBytes() {
            return 0;
        }

        @Override
        public long earlierLogBytes() {
            return 0;
        }

        @Override
        public boolean canAdvance() {
            return true;
        }

        @Override
        public CompletableFuture<?> prepare(long allowedWindowBytes) {
            return CompletableFuture.completedFuture(null);
        }
    }
}
