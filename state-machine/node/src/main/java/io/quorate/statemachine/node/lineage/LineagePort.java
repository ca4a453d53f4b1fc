package io.quorate.statemachine.node.lineage;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.ship.NoteLink;
import io.quorate.statemachine.node.lineage.core.FamilyNote;
import io.quorate.statemachine.node.lineage.core.Moment;
import io.quorate.statemachine.node.lineage.core.ShardView;
import io.quorate.statemachine.node.lineage.core.SiteView;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShardGuard;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** What the lineage needs of its node. A simulation implements it too, so that it runs the same {@link LineageKeeper}. */
public interface LineagePort extends SiteView {
    /** What became of a note. The text says why there is no answer. */
    record Reply(NoteLink.Outcome outcome, Optional<FamilyNote.Answer> answer, String text) {}

    /** A connection to a node of another cluster. Blocking. */
    @FunctionalInterface
    interface Connection {
        Reply ask(ShardId shard, FamilyNote note);
    }

    Moment now();

    /** Returns a number that rises when the node starts, and when it resumes after a suspension. */
    long awakenings();

    /** Returns the replicas that need a lease. */
    List<ShardView> guardedReplicas();

    /** Returns the cluster's unacknowledged losses, if this node leads the metadata and can read them. Blocking. */
    Optional<List<PossibleLoss>> openLosses();

    /** Returns whether the loss is durable now. Blocking. */
    boolean record(PossibleLoss loss);

    /** Completes with whether the demotion was committed. */
    CompletableFuture<Boolean> demote(ShardDescriptor shard, LogHistory continuation);

    CompletableFuture<Void> catchUp(ShardDescriptor shard);

    /** Stops a standby's wait for its primary, drops this guard, and completes with whether it did. */
    CompletableFuture<Boolean> standDown(ShardDescriptor shard, Optional<ShardGuard> guard);

    /** Uses a connection to an address, without blocking the caller. The result never fails. */
    CompletableFuture<Void> call(String address, Consumer<Connection> conversation);

    /** Returns true while the last {@link #call} to an address is under way. */
    boolean isCalling(String address);

    /** Writes the families if they have changed, and returns whether they are on the disk. Blocking. */
    boolean flush();

    /** Calls the cluster's nodes that lack something. */
    void spread();

    /**
     * Calls all nodes of the cluster now. The result completes when each has answered or failed.
     *
     * @param all whether they answer with all their families
     */
    CompletableFuture<Void> exchange(boolean all);
}
