package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.replication.Invitation.Reply;
import io.quorate.statemachine.raft.storage.RatisCheckpoints;
import io.quorate.statemachine.raft.sync.RoomRefusal;
import io.quorate.statemachine.shard.transport.PeerEvents;
import io.quorate.statemachine.store.health.TransferBackoff;
import io.quorate.topology.Peer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.Timestamp;

/**
 * The leader's side of the transfers to one follower. It invites the follower to fetch a checkpoint, and then has Ratis install that. A
 * follower that refuses the invitation, or whose leader is being removed, gets a {@link CheckpointPush}. Failed attempts are paced by a {@link
 * TransferBackoff}.
 *
 * <p>Owned by the sender's thread, which sends heartbeats while the follower fetches; {@link #problem} is for any thread.
 */
final class CheckpointTransfers {
    private static final long NONE = -1;
    private static final String REMOTE_CAUSE =
            "the peer did not accept it; check the peer's disk, and both nodes' logs";

    private final Senders.Sender sender;
    private final FollowerInfo follower;
    private final RaftContext shard;
    private final CheckpointService service;
    private final TransferBackoff backoff;

    /** The index of the checkpoint that Ratis was given, until the outcome has been evaluated. */
    private long startedIndex = NONE;

    private Optional<CompletableFuture<Reply>> invited = Optional.empty();
    private boolean mustPush;
    private Optional<CheckpointPush> push = Optional.empty();
    private Timestamp answerAtLastFailure;

    CheckpointTransfers(Senders.Sender sender, RaftContext shard) {
        this.sender = sender;
        this.follower = sender.getFollower();
        this.shard = shard;
        this.service = shard.checkpoints();
        this.backoff = new TransferBackoff(follower.getId().toString());
        this.answerAtLastFailure = follower.getLastRpcResponseTime();
    }

    /** Starts sending a witness its position, which needs no permit; returns nothing during the pause after a failure. */
    Optional<SnapshotInfo> startPosition(SnapshotInfo newest) {
        return RatisCheckpoints.maySend(newest) && backoff.isDue(System.nanoTime()) ? start(newest) : Optional.empty();
    }

    /** Takes the next step without blocking, and returns the snapshot that Ratis is to send now, if any. */
    Optional<SnapshotInfo> advance(SnapshotInfo newest) {
        // A follower checks what it fetches, so only known damage stops that. The question makes a damaged leader
        // resign.
        if (!backoff.isDue(System.nanoTime())
                || service.isDamaged(shard.descriptor().groupId()) && !RatisCheckpoints.maySend(newest)) {
            return Optional.empty();
        }
        if (invited.filter(CompletableFuture::isDone).isPresent()) {
            Optional<SnapshotInfo> fetched = takeReply().flatMap(reply -> evaluate(reply, newest));
            if (fetched.isPresent()) {
                return fetched;
            }
        }
        if (invited.isEmpty() && !mustPush && answers()) {
            invite(newest);
        }
        if (mustPush && RatisCheckpoints.maySend(newest)) {
            push = service.tryToPush(shard.state()).map(permit -> new CheckpointPush(permit, service.buffers()));
            return push.flatMap(started -> start(newest));
        }
        return Optional.empty();
    }

    private Optional<SnapshotInfo> start(SnapshotInfo snapshot) {
        startedIndex = snapshot.getIndex();
        return Optional.of(snapshot);
    }

    boolean isInviting() {
        return invited.isPresent();
    }

    private boolean answers() {
        return follower.getLastRpcResponseTime().compareTo(answerAtLastFailure) > 0;
    }

    private void invite(SnapshotInfo newest) {
        RaftView view = shard.view();
        Optional<Peer> self = view.peers().stream()
                .filter(peer -> peer.id().equals(view.self()))
                .findFirst();
        mustPush = self.isEmpty(); // A leader that is being removed has no address in its configuration.
        if (self.isPresent() && backoff.isDue(System.nanoTime())) {
            Invitation invitation = new Invitation(
                    shard.descriptor().groupId(),
                    sender.getServer().getInfo().getCurrentTerm(),
                    view.self(),
                    self.get().address(),
                    minIndex(newest),
                    newest.getTermIndex());
            Peer recorded = RaftView.toPeer(follower.getPeer());
            CompletableFuture<Reply> reply =
                    service.invite(shard.node().addresses().locate(recorded).address(), invitation);
            reply.whenComplete(
                    (answer, failure) -> sender.getEventAwaitForSignal().signal());
            invited = Optional.of(reply);
        }
    }

    /** Ratis needs the checkpoint's last entry in the log, unless the checkpoint is the newest. */
    private long minIndex(SnapshotInfo newest) {
        long start = sender.getRaftLog().getStartIndex();
        long refused = sender.stream().roomRefusal().map(RoomRefusal::index).orElse(NONE);
        return start < 0 || shard.senders().unreadable().has(start)
                ? newest.getIndex()
                : Math.min(Math.max(start, refused), newest.getIndex());
    }

    private Optional<Reply> takeReply() {
        CompletableFuture<Reply> reply = invited.orElseThrow();
        invited = Optional.empty();
        try {
            return Optional.of(reply.join());
        } catch (CompletionException e) {
            if (PeerEvents.isConnectionLoss(Status.fromThrowable(e))) {
                failed("the peer cannot be reached: " + e.getCause().getMessage());
            } else {
                mustPush = true;
            }
            return Optional.empty();
        }
    }

    private Optional<SnapshotInfo> evaluate(Reply reply, SnapshotInfo newest) {
        if (reply.state() == Invitation.State.FAILED) {
            failed(reply.cause());
            return Optional.empty();
        }
        if (reply.index() < minIndex(newest)) {
            return Optional.empty();
        }
        if (reply.sizeBytes() > 0) { // It may come from an earlier leader, and this one must keep the log after it.
            shard.state().checkpoints().sending(reply.index(), reply.sizeBytes());
        }
        if (reply.state() == Invitation.State.FETCHING) {
            return Optional.empty();
        }
        TermIndex entry = TermIndex.valueOf(reply.term(), reply.index());
        mustPush = !entry.equals(sender.getPrevious(entry.getIndex() + 1));
        return mustPush ? Optional.empty() : start(new FileListSnapshotInfo(List.of(), entry));
    }

    /** Returns the push that has just started; without one, the follower has fetched the snapshot. */
    Optional<CheckpointPush> push() {
        return push;
    }

    /** Evaluates what Ratis has just sent, if anything, and frees its permit. */
    void finish() {
        if (startedIndex == NONE) {
            return;
        }
        if (follower.getSnapshotIndex() >= startedIndex) {
            backoff.reset();
        } else {
            failed(push.flatMap(CheckpointPush::readFailure).orElse(REMOTE_CAUSE));
        }
        push.ifPresent(CheckpointPush::close);
        push = Optional.empty();
        mustPush = false;
        startedIndex = NONE;
    }

    private void failed(String cause) {
        backoff.failed(System.nanoTime(), answers(), cause);
        answerAtLastFailure = follower.getLastRpcResponseTime();
    }

    /** The follower needs no checkpoint. */
    void notNeeded() {
        backoff.reset();
        invited = Optional.empty();
        mustPush = false;
    }

    Optional<String> problem() {
        return backoff.problem();
    }
}
