package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.raft.compat.QuietSender;
import io.quorate.statemachine.raft.compat.StickySignal;
import io.quorate.statemachine.raft.group.RaftView;
import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Led;
import io.quorate.statemachine.raft.heartbeat.SharedHeartbeats;
import io.quorate.statemachine.shard.address.AddressBook;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardId;
import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;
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

    private static final class PromptAppender extends CheckpointAppender
            implements SharedHeartbeats.Follower, EntryStream.Owner {
        /** Between two of Ratis' own heartbeats: they keep its connection alive, and tell what all members have committed. */
        private static final long OWN_MILLIS = 30_000;
        /** A quiet follower's sender sleeps for as long; it is woken where it is needed earlier. */
        private static final long SLEEP_MILLIS = 5_000;

        /** After so long without an acknowledgement, and none to come, the last entry is sent again. */
        private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

        /** A request of this size is not made cheaper by more entries; and who is far behind gets no others, so is never held back. */
        private static final int LARGE_BYTES = 256 << 10;

        private static final long CROWDED_POLL_MILLIS = 100;

        /** The most that one may have. */
        private final long requestBytes;

        private final Senders senders;
        private final EntryStream stream;
        private final QuietSender quietSender;
        private final CommitNotices notices;
        private final RemovalDelay removal;
        private final ForgottenEntries forgotten;
        private final AwaitForSignal signal;
        private final SharedHeartbeats heartbeats;
        private final Led led;
        private final Peer recorded;
        private final AddressBook addresses;
        private final HeartbeatSpacing spacing;
        /** Ratis has one time for all answers: this is it where the last one was to a shared heartbeat. */
        private volatile Timestamp shared;
        /** The last answer that was not. */
        private volatile Timestamp own;
        /** The last answer that refused a request, or null. The follower is not quiet before it has given another answer. */
        private volatile Timestamp refusal;
        /** When the follower was last seen to be quiet. */
        private volatile long quietNanos = System.nanoTime();

        /** Nothing is held back beyond it, and the sender does not sleep past it. */
        private volatile long heldUntilNanos = System.nanoTime();
        /** The sender's thread will wake by itself when the hold ends. */
        private volatile boolean wakesAfterHold;
        /** The last entry that was sent, perhaps by a sender that failed before this one, and when. Guarded by the stream. */
        private long sentIndex = getRaftLog().getNextIndex() - 1;

        private long sentNanos = System.nanoTime();
        /** As last seen; guarded by this. */
        private Thrift.Progress progress = new Thrift.Progress(-1, System.nanoTime());

        PromptAppender(
                RaftServer.Division division, LeaderState leader, FollowerInfo follower, SharedHeartbeats heartbeats) {
            super(division, leader, follower);
            RaftContext shard = ((RaftContext.Source) division.getStateMachine()).context();
            this.senders = shard.senders();
            this.stream = new EntryStream(this, senders, shard.node().entryTransport());
            this.quietSender = new QuietSender(this, wanted -> nextAfterRefusal(RaftLog.INVALID_LOG_INDEX, wanted));
            this.notices = new CommitNotices(senders.delayNanos());
            this.removal = new RemovalDelay(
                    division, follower.getId(), senders, shard.node().times().late());
            this.requestBytes = RaftServerConfigKeys.Log.Appender.bufferByteLimit(
                            division.getRaftServer().getProperties())
                    .getSize();
            this.signal = QuietSender.signal(this);
            this.heartbeats = heartbeats;
            this.led = new Led(
                    division.getGroup().getGroupId().getUuid(),
                    division.getInfo().getCurrentTerm());
            this.recorded = RaftView.toPeer(follower.getPeer());
            this.addresses = shard.node().addresses();
            this.forgotten = ForgottenEntries.of(shard, recorded);
            boolean metadata = shard.state().descriptor().shard().equals(ShardId.METADATA);
            this.spacing = new HeartbeatSpacing(
                    metadata ? () -> 0 : heartbeats::spacingMillis,
                    heartbeats::slowSpacingMillis,
                    () -> shard.node().nodes().isGone(address()));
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
            stream.unregisterMetrics();
            return super.stopAsync();
        }

        @Override
        public void run() throws IOException {
            try {
                quietSender.run(super::run);
            } finally {
                finishTransfer();
                stream.endCall();
            }
        }

        @Override
        public EntryStream stream() {
            return stream;
        }

        @Override
        public boolean hasPendingDataRequests() {
            return stream.hasPending();
        }

        @Override
        public boolean shouldSendAppendEntries() {
            return hasAppendEntries() && !stream.isFull() || getHeartbeatWaitTimeMs() <= 0;
        }

        @Override
        public void rewind(long firstIndex) {
            getFollower().computeNextIndex(getNextIndexForError(firstIndex));
        }

        @Override
        public long nextAfterRefusal(long firstIndex, long wantedIndex) {
            return getNextIndexForInconsistency(firstIndex, wantedIndex);
        }

        /** Ratis calls it at each reply and each commit, too, most often for nothing: a switch of threads each time. */
        @Override
        public void notifyLogAppender() {
            try {
                matchWhatANewcomerHasCommitted();
                matchAFullyCommittedLog();
                progress(); // notes when a reply came
                if (shouldSendAppendEntries() && !holdsEntries() && !sendsOnlyHeartbeats() && !sendDirectly()) {
                    super.notifyLogAppender();
                }
            } catch (RuntimeException e) {
                if (getRaftLog().isOpened()) { // Otherwise the group was closed while a reply was handled.
                    throw e;
                }
            }
        }

        /** Sends a lone small entry, which is in memory, on the calling thread. Returns false if the sender's thread is still needed. */
        private boolean sendDirectly() {
            if (!lacksOnlyTheLastEntry() || Thread.holdsLock(getServer())) {
                return false;
            }
            synchronized (stream) {
                long next = getFollower().getNextIndex();
                if (!lacksOnlyTheLastEntry()) {
                    return false;
                }
                try {
                    LogEntryProto entry = getRaftLog().get(next);
                    TermIndex previous = getPrevious(next);
                    if (entry == null
                            || previous == null
                            || !entry.hasStateMachineLogEntry()
                            || entry.getSerializedSize() >= LARGE_BYTES
                            || removal.withholds(next)) {
                        return false;
                    }
                    send(getLeaderState()
                            .newAppendEntriesRequestProto(
                                    getFollower(), List.of(entry), previous, stream.nextCallId()));
                } catch (RaftLogIOException | IllegalStateException e) {
                    LogAppender.LOG.debug("{}: entry {} is left to the sender's thread", this, next, e);
                    return false;
                }
            }
            return (wakesAfterHold || senders.delayNanos() == 0) && !shouldSendAppendEntries();
        }

        private boolean lacksOnlyTheLastEntry() {
            return stream.isAccepted()
                    && !stream.hasPending()
                    && !stream.isFull()
                    && getFollower().getNextIndex() == getRaftLog().getNextIndex() - 1;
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
            refusal = ownAnswer();
            stream.refused();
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
            return notices.toldIndex() < Math.min(committed, getFollower().getNextIndex() - 1)
                    && !mayHold()
                    && !hasPendingDataRequests()
                    && !hasAppendEntries();
        }

        @Override
        public long getHeartbeatWaitTimeMs() {
            return owesCommit() ? 0 : millisToHeartbeat();
        }

        private long millisToHeartbeat() {
            long ratis = super.getHeartbeatWaitTimeMs(); // It is zero if a heartbeat was asked for.
            long wait = Math.min(ratis, pacedHeartbeatWaitMillis());
            long least = ratis == 0 ? 0 : spacing.millis(this::awaitsAnswer);
            return least == 0
                    ? wait
                    : Math.max(
                            wait,
                            least - getFollower().getLastHeartbeatSendTime().elapsedTimeMs());
        }

        private boolean awaitsAnswer() {
            return getFollower().getLastHeartbeatSendTime().compareTo(ownAnswer()) > 0;
        }

        /** Ratis' rule, with the node's pace in place of the election timeout. */
        private long pacedHeartbeatWaitMillis() {
            long due = heartbeats.dueMillis();
            return Math.max(
                    due - silenceMillis(),
                    due / 2 - getFollower().getLastHeartbeatSendTime().elapsedTimeMs());
        }

        private boolean sendsOnlyHeartbeats() {
            return awaitsCheckpoint() || removal.withholds(getFollower().getNextIndex());
        }

        /** Returns a heartbeat for Ratis to send, or null. Entries and notices of commits go on the {@link EntryStream} instead. */
        @Override
        public AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
                throws RaftLogIOException {
            finishTransfer(); // Ratis sends a heartbeat right after each transfer
            synchronized (stream) {
                findLostEntries();
                if (!heartbeat && !sendsOnlyHeartbeats() && getHeartbeatWaitTimeMs() > 0) {
                    sendEntries();
                    return null;
                }
                long committed = Math.min(
                        getRaftLog().getLastCommittedIndex(), getFollower().getNextIndex() - 1);
                if (notifiedOnStream()) {
                    notices.tell(committed, true, System.nanoTime());
                    return null;
                }
                AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, true);
                if (!hasPendingDataRequests()) { // a heartbeat that may overtake entries tells of no commit
                    notices.tell(committed, true, System.nanoTime());
                }
                return request;
            }
        }

        /** A busy shard owes a notice after each burst of entries, which costs less on the stream than as a heartbeat. */
        private boolean notifiedOnStream() throws RaftLogIOException {
            return owesCommit()
                    && millisToHeartbeat() > 0
                    && stream.notifyOfCommit(super.newAppendEntriesRequest(EntryStream.NOTICE_ID, true));
        }

        private void findLostEntries() {
            synchronized (stream) {
                stream.expire(System.nanoTime(), heartbeats.slowdown());
                stream.openIfWanted();
                repeatWhatIsNotAcknowledged();
            }
        }

        private void sendEntries() throws RaftLogIOException {
            if (stream.isFull()) {
                return;
            }
            long next = getFollower().getNextIndex();
            if (next <= getRaftLog().getLastCommittedIndex()) { // what is newer is in memory
                senders.unreadable().search(getServer(), getFollowerId(), next, requestBytes);
            }
            AppendEntriesRequestProto request =
                    super.newAppendEntriesRequest(stream.nextCallId(), sendsOnlyHeartbeats());
            if (request != null) {
                send(removal.trim(request));
            }
        }

        private void send(AppendEntriesRequestProto request) {
            int entries = request.getEntriesCount();
            if (entries == 0) {
                return;
            }
            boolean small = request.getSerializedSize() < Math.min(LARGE_BYTES, requestBytes / 2);
            sentIndex = request.getEntries(entries - 1).getIndex();
            sentNanos = System.nanoTime();
            heldUntilNanos = sentNanos + (small ? senders.delayNanos() : 0);
            boolean urgent = !mayHold()
                    || notices.toldIndex() < getServer().getRaftConf().getLogEntryIndex();
            long told = notices.tell(request.getLeaderCommit(), urgent, sentNanos);
            stream.send(
                    told == request.getLeaderCommit()
                            ? request
                            : request.toBuilder().setLeaderCommit(told).build());
        }

        /**
         * Where a connection breaks, Ratis (3.3.1) sends again only what the follower lacks, and learns of a match by no heartbeat. An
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

        /** Ratis polls at this interval until its stream is ready, and otherwise every millisecond, which starves the thread that readies it. */
        @Override
        protected TimeDuration getWaitTimeMin() {
            Slowdown slowdown = heartbeats.slowdown();
            return heartbeats.isCrowded() || slowdown.isShort()
                    ? TimeDuration.valueOf(Timeout.SENDER_POLL.of(CROWDED_POLL_MILLIS, slowdown), TimeUnit.MILLISECONDS)
                    : super.getWaitTimeMin();
        }

        @Override
        public AwaitForSignal getEventAwaitForSignal() {
            return signal;
        }

        @Override
        public long getWaitTimeMs() {
            wakesAfterHold = false; // before the hold is read, which a direct send writes before it reads this
            long heldNanos = heldUntilNanos - System.nanoTime(); // first: at its end nobody signals
            long wait = super.getWaitTimeMs();
            if (heldNanos > 0) {
                wakesAfterHold = true;
                long held = TimeUnit.NANOSECONDS.toMillis(heldNanos) + 1;
                return holdsEntries() ? held : Math.min(wait, held);
            }
            if (spacing.holdsRetries()) {
                return Math.max(wait, spacing.millis());
            }
            if (sendsOnlyHeartbeats()) {
                return getHeartbeatWaitTimeMs(); // looks for the checkpoint with each
            }
            if (wait > 0
                    && spacing.millis(this::awaitsAnswer) > 0
                    && !isQuiet()) { // Lost entries must not wait for the next heartbeat.
                findLostEntries();
                return Math.min(super.getWaitTimeMs(), stretched(heartbeats.dueMillis()));
            }

            return wait > 0 && isQuiet() ? Math.max(wait, stretched(SLEEP_MILLIS)) : wait;
        }

        private long stretched(long heartbeatMillis) {
            return Timeout.HEARTBEAT.of(heartbeatMillis, heartbeats.slowdown());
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

        private long ownSilenceMillis() {
            return ownAnswer().elapsedTimeMs();
        }

        @Override
        public boolean isQuiet() {
            boolean quiet = isRunning() && lacksNothing() && ownSilenceMillis() < stretched(OWN_MILLIS);
            if (quiet) {
                quietNanos = System.nanoTime();
            }
            return quiet;
        }

        @Override
        public boolean workedWithin(long millis) {
            long sinceQuiet = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - quietNanos);
            return isRunning()
                    && getServer().getInfo().getCurrentTerm() == led.term()
                    && !getLeaderState().isFollowerBootstrapping(getFollower())
                    && Math.min(sinceQuiet, ownSilenceMillis()) < millis;
        }

        private boolean lacksNothing() {
            FollowerInfo follower = getFollower();
            long next = getRaftLog().getNextIndex();
            return getServer().getInfo().getCurrentTerm() == led.term()
                    && !shouldSendAppendEntries()
                    && !hasPendingDataRequests()
                    && ownAnswer() != refusal
                    && follower.getMatchIndex() == next - 1
                    && follower.getCommitIndex() == next - 1
                    && !getLeaderState().isFollowerBootstrapping(follower);
        }

        @Override
        public void refused() {
            spacing.setCovered(false);
            signal();
        }

        @Override
        public void answered() {
            spacing.setCovered(true);
            own = ownAnswer();
            getFollower().updateLastRpcResponseTime();
            shared = getFollower().getLastRpcResponseTime();
        }

        @Override
        public void signal() {
            matchAFullyCommittedLog();
            if (shouldSendAppendEntries() && !spacing.holdsRetries()) {
                signal.signal();
            }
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
