package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.group.Witnesses;
import io.quorate.statemachine.raft.group.Witnesses.Sending;
import io.quorate.statemachine.raft.storage.RatisCheckpoints;
import io.quorate.statemachine.raft.sync.FetchedSnapshot;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;

/** The part of a leader's sender that decides whether its follower gets a checkpoint, and which. */
abstract class CheckpointAppender extends GrpcLogAppender implements Senders.Sender {
    private final Senders senders;
    private final Witnesses witnesses;
    private final boolean fromWitness;
    private final boolean toWitness;
    private final CheckpointTransfers transfers;
    /** The follower needs a checkpoint, and may not be sent one now: see {@link Witnesses#inPlaceOf} and {@link CheckpointTransfers}. */
    private volatile boolean withheld;

    CheckpointAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
        super(division, leader, follower);
        RaftContext shard = ((RaftContext.Source) division.getStateMachine()).context();
        this.senders = shard.senders();
        this.transfers = new CheckpointTransfers(this, shard);
        this.witnesses = shard.witnesses();
        this.fromWitness = shard.state().isWitness();
        this.toWitness = RaftView.isWitness(follower.getPeer());
    }

    /** Returns whether the follower can be sent no entries until it has a checkpoint. */
    final boolean awaitsCheckpoint() {
        return withheld || lacksUnreadable();
    }

    final void finishTransfer() {
        transfers.finish();
    }

    private boolean lacksUnreadable() {
        return senders.unreadable().has(getFollower().getNextIndex());
    }

    @Override
    public Optional<String> problem() {
        return transfers.problem();
    }

    @Override
    public SnapshotInfo shouldInstallSnapshot() {
        SnapshotInfo checkpoint = checkpointToSend();
        if (checkpoint == null) {
            return inPlaceOfRefusedLog().orElse(null);
        }
        Optional<SnapshotInfo> due = toWitness ? transfers.startPosition(checkpoint) : transfers.advance(checkpoint);
        withheld = due.isEmpty();
        return due.orElse(null);
    }

    /**
     * Ratis omits the entry before a follower's next one if it believes that the follower's checkpoint ends there. It believes that of entry 0
     * for every follower, which then refuses all entries. So a follower gets a checkpoint whenever that entry is gone.
     */
    @Override
    public boolean shouldInstallSnapshot(boolean hasSnapshot) {
        long next = getFollower().getNextIndex();
        return super.shouldInstallSnapshot(hasSnapshot)
                || next > 0
                        && next == getRaftLog().getStartIndex()
                        && next < getRaftLog().getNextIndex()
                        && getPrevious(next) == null;
    }

    /** Offers a checkpoint that fits to a follower without room for the log. In the pause after a failed transfer, it is sent the log again. */
    private Optional<SnapshotInfo> inPlaceOfRefusedLog() {
        Optional<SnapshotInfo> fitting = stream()
                .roomRefusal()
                .filter(refusal -> !fromWitness)
                .flatMap(refusal -> Optional.ofNullable(
                                getServer().getStateMachine().getLatestSnapshot())
                        .filter(newest -> refusal.isEndedBy(newest.getIndex(), RatisCheckpoints.sizeOf(newest))));
        if (fitting.isEmpty()) {
            transfers.notNeeded();
            return Optional.empty();
        }
        Optional<SnapshotInfo> due = transfers.advance(fitting.get());
        withheld = due.isEmpty() && transfers.isInviting();
        return due;
    }

    private SnapshotInfo checkpointToSend() {
        SnapshotInfo needed = neededCheckpoint();
        if (needed == null || !fromWitness && !toWitness) {
            withheld &= needed != null;
            return needed;
        }
        FollowerInfo follower = getFollower();
        Sending sending = witnesses.inPlaceOf(
                needed.getTermIndex(), fromWitness, RaftView.toPeer(follower.getPeer()), senders::matchIndex);
        withheld = sending == Sending.NOTHING;
        if (sending == Sending.LOG) {
            follower.setAttemptedToInstallSnapshot();
            follower.computeNextIndex(next -> Math.max(next, needed.getIndex() + 1));
        }
        return sending == Sending.POSITION ? needed : null;
    }

    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(String requestId, SnapshotInfo snapshot) {
        Optional<CheckpointPush> push = transfers.push();
        if (push.isPresent()) {
            int maxUnanswered = GrpcConfigKeys.Server.installSnapshotRequestElementLimit(
                    getServer().getRaftServer().getProperties());
            return () -> push.get()
                    .paced(super.newInstallSnapshotRequests(requestId, snapshot).iterator(), maxUnanswered);
        }
        TermIndex entry = snapshot.getTermIndex();
        return List.of(newInstallSnapshotNotificationRequest(entry).toBuilder()
                .setSnapshotChunk(
                        toWitness ? Witnesses.sent(requestId, entry) : FetchedSnapshot.chunk(requestId, entry))
                .build());
    }

    /** Null for none, as in Ratis. See {@link UnreadableLog}. */
    private SnapshotInfo neededCheckpoint() {
        SnapshotInfo needed = super.shouldInstallSnapshot();
        if (needed != null || !lacksUnreadable()) {
            return needed;
        }
        SnapshotInfo latest = getServer().getStateMachine().getLatestSnapshot();
        return latest == null || senders.unreadable().has(latest.getIndex() + 1) ? null : latest;
    }
}
