package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupSteps.Step;
import java.io.IOException;
import java.util.List;

/**
 * What a {@link RestoreProcedure} restores: a backup ({@link BackupRestore}), or one shard's archive, snapshot or files ({@link ArchivedShard}).
 *
 * @param <R> the outcome
 */
interface RestoreSource<R> {
    /** One shard's steps. Each may be repeated, and does nothing if an earlier run has taken it. */
    interface Shard {
        /** Takes the name, and chooses the members. */
        void reserve();

        /** Gives each member the state. */
        void load() throws IOException;

        /** Waits for the members, and lets the shard take writes. */
        void open() throws IOException;

        /** Returns true if loading already lets the shard take writes, as with gossip. */
        boolean opensByItself();
    }

    /** The shards that are left to restore, and the source's own steps before and after them. */
    record Plan(List<Step> before, List<? extends Shard> shards, List<Step> after) {}

    /** Checks the source and the cluster, and changes nothing in the cluster. */
    Plan plan();

    /** Returns the outcome, after the last step. */
    R result();

    /** Tells the operator what a step's failure to read or write has left, and how to continue. */
    String describe(IOException failure);
}
