package io.quorate.statemachine.raft;

import io.quorate.statemachine.raft.heartbeat.HeartbeatMessage.Led;
import io.quorate.statemachine.raft.heartbeat.SharedHeartbeats;
import io.quorate.topology.PeerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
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
 * say. Ratis finds this class by its name.
 */
public final class PromptAppenders implements RpcType {
    /** Gives the servers that are built with these parameters what their senders share. */
    static void share(Parameters parameters, SharedHeartbeats heartbeats) {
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

    private static final class PromptAppender extends GrpcLogAppender implements SharedHeartbeats.Follower {
        /** Between two of Ratis' own heartbeats: they keep its connection alive, and tell what all members have committed. */
        private static final long OWN_MILLIS = 30_000;
        /** A quiet follower's sender sleeps for as long; it is woken where it is needed earlier. */
        private static final long SLEEP_MILLIS = 5_000;

        /** Between two looks whether there is a checkpoint. */
        private static final long CHECKPOINT_MILLIS = 100;

        private final RatisStateMachineAdapter machine;
        private final AwaitForSignal signal;
        private final SharedHeartbeats heartbeats;
        private final Led led;
        private final String address;
        /** Ratis has one time for all answers: this is it where the last one was to a shared heartbeat. */
        private volatile Timestamp shared;
        /** The last answer that was not. */
        private volatile Timestamp own;

        PromptAppender(
                RaftServer.Division division, LeaderState leader, FollowerInfo follower, SharedHeartbeats heartbeats) {
            super(division, leader, follower);
            this.machine = (RatisStateMachineAdapter) division.getStateMachine();
            this.signal = new StickySignal(this, Duration.ZERO);
            this.heartbeats = heartbeats;
            this.led = new Led(
                    division.getGroup().getGroupId().getUuid(),
                    division.getInfo().getCurrentTerm());
            this.address = follower.getPeer().getAddress();
            this.own = follower.getLastRpcResponseTime();
            this.shared = own;
        }

        @Override
        public void start() {
            heartbeats.add(this);
            super.start();
            if (!isRunning()) { // stopped by a group that was closed as it came to lead, before it was added
                heartbeats.remove(this);
            }
        }

        @Override
        public CompletableFuture<LifeCycle.State> stopAsync() {
            heartbeats.remove(this);
            return super.stopAsync();
        }

        /** Ratis calls it at each reply and each commit, too, most often for nothing: a switch of threads each time. */
        @Override
        public void notifyLogAppender() {
            if (shouldSendAppendEntries()) {
                super.notifyLogAppender();
            }
        }

        private boolean lacksUnreadable() {
            return machine.events().isUnreadable(getFollower().getNextIndex());
        }

        /** See {@link UnreadableLog}. */
        @Override
        public SnapshotInfo shouldInstallSnapshot() {
            SnapshotInfo needed = super.shouldInstallSnapshot();
            if (needed != null || !lacksUnreadable()) {
                return needed;
            }
            SnapshotInfo latest = machine.getLatestSnapshot();
            return latest == null || machine.events().isUnreadable(latest.getIndex() + 1) ? null : latest;
        }

        @Override
        public AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
                throws RaftLogIOException {
            long next = getFollower().getNextIndex();
            try {
                return super.newAppendEntriesRequest(callId, heartbeat || lacksUnreadable());
            } catch (RaftLogIOException e) {
                boolean purged = getRaftLog().getTermIndex(next) == null;
                if (LogDamage.isCauseOf(e) && !purged && isRunning()) {
                    machine.events()
                            .logUnreadable(PeerId.parse(getFollower().getId().toString()), next, e);
                }
                throw e; // Ratis begins anew with this follower
            }
        }

        @Override
        public AwaitForSignal getEventAwaitForSignal() {
            return signal;
        }

        @Override
        public long getWaitTimeMs() {
            long wait = super.getWaitTimeMs();
            if (lacksUnreadable()) {
                return Math.max(wait, CHECKPOINT_MILLIS);
            }
            return wait > 0 && isQuiet() ? Math.max(wait, SLEEP_MILLIS) : wait;
        }

        @Override
        public String address() {
            return address;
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
