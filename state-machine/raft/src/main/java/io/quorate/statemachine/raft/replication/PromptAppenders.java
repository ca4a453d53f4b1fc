package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.raft.compat.StickySignal;
import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.group.Witnesses;
import io.quorate.statemachine.raft.group.Witnesses.Sending;
import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Led;
import io.quorate.statemachine.raft.heartbeat.SharedHeartbeats;
import io.quorate.statemachine.raft.storage.RatisCheckpoints;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.topology.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;

/**
 * Ratis' gRPC, with senders to followers that miss no new entry (one that is told of it while it looks whether there is any would sleep
 * until its next heartbeat, see {@link StickySignal}), and that leave heartbeats to {@link SharedHeartbeats} while there is nothing else to
 * say. What no commit waits for they hold back for a moment ({@link io.quorate.statemachine.raft.RatisSettings#sendDelay}), but not until the next heartbeat, as Ratis
 * does with word of a commit. Ratis finds this class by its name.
 */
public final class PromptAppenders implements RpcType {
    /** Gives the servers that are built with these parameters what their senders share. */
    public static void share(Parameters parameters, SharedHeartbeats heartbeats) {
        parameters.put(PromptAppenders.class.getName(), heartbeats, SharedHeartbeats.class);
    }

    @Override
    public String name() {
        return PromptAppenders.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        SharedHeartbeats heartbeats = parameters.getNonNull(PromptAppenders.class.getName(), SharedHeartbeats.class);
        return new GrpcFactory(parameters) {
            @Override
            public LogAppender newLogAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
                return new PromptAppender(division, leader, follower, heartbeats);
            }
        };
    }

    private static final class PromptAppender extends GrpcLogAppender
            implements SharedHeartbeats.Follower, Senders.Sender {
        /** Between two of Ratis' own heartbeats: they keep its connection alive, and tell what all members have committed. */
        private static final long OWN_MILLIS = 30_000;
        /** A quiet follower's sender sleeps for as long; it is woken where it is needed earlier. */
        private static final long SLEEP_MILLIS = 5_000;

        /** After so long without an acknowledgement, and none to come, the last entry is sent again. */
        private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

        /** A request of this size is not made cheaper by more entries; and who is far behind gets no others, so is never held back. */
        private static final int LARGE_BYTES = 256 << 10;

        /** The most that one may have. */
        private final long requestBytes;

        private final Senders senders;
        private final CheckpointTransfers transfers;
        private final RemovalDelay removal;
        private final ForgottenEntries forgotten = new ForgottenEntries();
        private final Witnesses witnesses;
        private final boolean fromWitness;
        private final boolean toWitness;
        private final AwaitForSignal signal;
        private final SharedHeartbeats heartbeats;
        private final Led led;
        private final Peer recorded;
        private final AddressBook addresses;
        /** Ratis has one time for all answers: this is it where the last one was to a shared heartbeat. */
        private volatile Timestamp shared;
        /** The last answer that was not. */
        private volatile Timestamp own;
        /** Nothing is held back beyond it, and the sender does not sleep past it. */
        private volatile long heldUntilNanos = System.nanoTime();
        /** The follower was sent word of commits up to this index. Where that is lost, the next heartbeat has it again. */
        private volatile long toldIndex = -1;
        /** The follower needs a checkpoint, and may not be sent one now: see {@link Witnesses#inPlaceOf} and {@link io.quorate.statemachine.shard.health.TransferBackoff}. */
        private volatile boolean withheld;
        /** The last entry that was sent, perhaps by a sender that failed before this one, and when. Used by the sender's thread alone. */
        private long sentIndex = getRaftLog().getNextIndex() - 1;

        private long sentNanos = System.nanoTime();
        /** As last seen; guarded by this. */
        private Thrift.Progress progress = new Thrift.Progress(-1, System.nanoTime());

        PromptAppender(
                RaftServer.Division division, LeaderState leader, FollowerInfo follower, SharedHeartbeats heartbeats) {
            super(division, leader, follower);
            RaftContext shard = ((RaftContext.Source) division.getStateMachine()).context();
            this.senders = shard.senders();
            this.transfers = new CheckpointTransfers(follower);
            this.removal = new RemovalDelay(division, follower.getId(), senders);
            this.witnesses = shard.witnesses();
            this.fromWitness = shard.state().isWitness();
            this.toWitness = RaftView.isWitness(follower.getPeer());
            this.requestBytes = RaftServerConfigKeys.Log.Appender.bufferByteLimit(
                            division.getRaftServer().getProperties())
                    .getSize();
            this.signal = new StickySignal(this, Duration.ZERO);
            this.heartbeats = heartbeats;
            this.led = new Led(
                    division.getGroup().getGroupId().getUuid(),
                    division.getInfo().getCurrentTerm());
            this.recorded = RaftView.toPeer(follower.getPeer());
            this.addresses = shard.node().addresses();
            this.own = follower.getLastRpcResponseTime();
            this.shared = own;
        }

        @Override
        public void start() {
            heartbeats.add(this);
            senders.add(this);
            super.start();
            if (!isRunning()) { // stopped by a group that was closed as it came to lead, before it was added
                heartbeats.remove(this);
                senders.remove(this);
            }
        }

        @Override
        public CompletableFuture<LifeCycle.State> stopAsync() {
            heartbeats.remove(this);
            senders.remove(this);
            return super.stopAsync();
        }

        /** Ratis calls it at each reply and each commit, too, most often for nothing: a switch of threads each time. */
        @Override
        public void notifyLogAppender() {
            matchWhatANewcomerHasCommitted();
            matchAFullyCommittedLog();
            progress(); // notes when a reply came
            if (shouldSendAppendEntries() && !holdsEntries() && !sendsOnlyHeartbeats()) {
                super.notifyLogAppender();
            }
        }

        /** Ratis learns of a match by new entries only: in an idle shard it would never let in who has them all already. */
        private void matchWhatANewcomerHasCommitted() {
            FollowerInfo follower = getFollower();
            if (getLeaderState().isFollowerBootstrapping(follower)) {
                follower.updateMatchIndex(Math.min(follower.getCommitIndex(), follower.getNextIndex() - 1));
            }
        }

        /**
         * A follower refuses an entry that it has committed, so a lost acknowledgement of the last entry cannot be repeated. Without the
         * match, an idle shard could not be handed to that follower.
         */
        private void matchAFullyCommittedLog() {
            FollowerInfo follower = getFollower();
            long committed = follower.getCommitIndex();
            if (committed > follower.getMatchIndex()
                    && committed == follower.getNextIndex() - 1
                    && committed == getRaftLog().getLastCommittedIndex()
                    && !hasPendingDataRequests()) {
                follower.updateMatchIndex(committed);
            }
        }

        @Override
        public synchronized Thrift.Progress progress() {
            long matched = getFollower().getMatchIndex();
            if (matched != progress.matchIndex()) {
                progress = new Thrift.Progress(matched, System.nanoTime());
            }
            return progress;
        }

        @Override
        protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
            forgotten.refused(getFollower(), replyNextIndex);
            return super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex);
        }

        private boolean mayHold() {
            return System.nanoTime() - heldUntilNanos < 0 && !senders.isHurried();
        }

        private boolean holdsEntries() {
            return mayHold() && senders.isSpare(this);
        }

        /** A follower applies, and answers reads, only what it knows to be committed. */
        private boolean owesCommit() {
            long committed = getRaftLog().getLastCommittedIndex();
            return toldIndex < Math.min(committed, getFollower().getNextIndex() - 1)
                    && !mayHold()
                    && !hasPendingDataRequests()
                    && !hasAppendEntries();
        }

        @Override
        public long getHeartbeatWaitTimeMs() {
            return owesCommit() ? 0 : super.getHeartbeatWaitTimeMs();
        }

        private boolean lacksUnreadable() {
            return senders.unreadable().has(getFollower().getNextIndex());
        }

        private boolean sendsOnlyHeartbeats() {
            return withheld
                    || lacksUnreadable()
                    || removal.withholds(getFollower().getNextIndex());
        }

        @Override
        public Optional<String> problem() {
            return transfers.problem();
        }

        @Override
        public SnapshotInfo shouldInstallSnapshot() {
            SnapshotInfo checkpoint = checkpointToSend();
            if (checkpoint == null) {
                transfers.notNeeded();
                return null;
            }
            withheld = !RatisCheckpoints.maySend(checkpoint) || !transfers.tryStart(checkpoint.getIndex());
            return withheld ? null : checkpoint;
        }

        private SnapshotInfo checkpointToSend() {
            SnapshotInfo needed = neededCheckpoint();
            if (needed == null || !fromWitness && !toWitness) {
                withheld = false;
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
        public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(
                String requestId, SnapshotInfo snapshot) {
            return toWitness
                    ? List.of(newInstallSnapshotNotificationRequest(snapshot.getTermIndex()).toBuilder()
                            .setSnapshotChunk(Witnesses.sent(requestId, snapshot.getTermIndex()))
                            .build())
                    : transfers.watch(() -> new ChunkBuffers(
                            super.newInstallSnapshotRequests(requestId, snapshot)
                                    .iterator(),
                            GrpcConfigKeys.Server.installSnapshotRequestElementLimit(
                                    getServer().getRaftServer().getProperties())));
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

        @Override
        public AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
                throws RaftLogIOException {
            transfers.finish(); // Ratis sends a heartbeat right after each transfer
            repeatWhatIsNotAcknowledged();
            long next = getFollower().getNextIndex();
            long committed = getRaftLog().getLastCommittedIndex();
            boolean pending = hasPendingDataRequests(); // a heartbeat that may overtake entries tells of no commit
            if (!heartbeat && next <= committed && !lacksUnreadable()) { // what is newer is in memory
                senders.unreadable().search(getServer(), getFollowerId(), next, requestBytes);
            }
            AppendEntriesRequestProto request =
                    super.newAppendEntriesRequest(callId, heartbeat || sendsOnlyHeartbeats());
            if (request == null) { // Ratis' word for nothing to send
                return null;
            }
            request = removal.trim(request);
            int entries = request.getEntriesCount();
            if (entries > 0) {
                boolean small = request.getSerializedSize() < Math.min(LARGE_BYTES, requestBytes / 2);
                sentIndex = request.getEntries(entries - 1).getIndex();
                sentNanos = System.nanoTime();
                heldUntilNanos = sentNanos + (small ? senders.delayNanos() : 0);
            }
            if (entries > 0 || !pending) {
                toldIndex = Math.min(committed, next - 1 + entries);
            }
            return request;
        }

        /**
         * Where a connection breaks, Ratis (3.3.0) sends again only what the follower lacks, and learns of a match by no heartbeat. An
         * acknowledgement that is lost is so made up for only by that of a later entry; and behind the first of a term there is none until that is
         * committed.
         */
        private void repeatWhatIsNotAcknowledged() {
            FollowerInfo follower = getFollower();
            boolean lost =
                    sentIndex > Math.max(follower.getMatchIndex(), getRaftLog().getLastCommittedIndex())
                            && !hasPendingDataRequests()
                            && (!hasAppendEntries() || removal.withholds(follower.getNextIndex()))
                            && System.nanoTime() - sentNanos > AGAIN_NANOS;
            if (lost) {
                follower.computeNextIndex(next -> Math.min(next, sentIndex));
            }
        }

        @Override
        public AwaitForSignal getEventAwaitForSignal() {
            return signal;
        }

        @Override
        public long getWaitTimeMs() {
            long heldNanos = heldUntilNanos - System.nanoTime(); // first: at its end nobody signals
            long wait = super.getWaitTimeMs();
            if (heldNanos > 0) {
                long held = TimeUnit.NANOSECONDS.toMillis(heldNanos) + 1;
                return holdsEntries() ? held : Math.min(wait, held);
            }
            if (sendsOnlyHeartbeats()) {
                return getHeartbeatWaitTimeMs(); // looks for the checkpoint with each
            }
            return wait > 0 && isQuiet() ? Math.max(wait, SLEEP_MILLIS) : wait;
        }

        @Override
        public String address() {
            return addresses.locate(recorded).address();
        }

        @Override
        public Led led() {
            return led;
        }

        @Override
        public long silenceMillis() {
            return getFollower().getLastRpcResponseTime().elapsedTimeMs();
        }

        private Timestamp ownAnswer() {
            Timestamp last = getFollower().getLastRpcResponseTime();
            return last == shared ? own : last;
        }

        @Override
        public long ownSilenceMillis() {
            return ownAnswer().elapsedTimeMs();
        }

        @Override
        public boolean isQuiet() {
            return isRunning() && lacksNothing() && ownSilenceMillis() < OWN_MILLIS;
        }

        private boolean lacksNothing() {
            FollowerInfo follower = getFollower();
            long next = getRaftLog().getNextIndex();
            return getServer().getInfo().getCurrentTerm() == led.term()
                    && !shouldSendAppendEntries()
                    && !hasPendingDataRequests()
                    && follower.getMatchIndex() == next - 1
                    && follower.getCommitIndex() == next - 1
                    && !getLeaderState().isFollowerBootstrapping(follower);
        }

        @Override
        public void answered() {
            own = ownAnswer();
            getFollower().updateLastRpcResponseTime();
            shared = getFollower().getLastRpcResponseTime();
        }

        @Override
        public void wake() {
            if (isRunning() && lacksNothing()) {
                triggerHeartbeat();
            } else {
                notifyLogAppender();
            }
        }
    }
}
