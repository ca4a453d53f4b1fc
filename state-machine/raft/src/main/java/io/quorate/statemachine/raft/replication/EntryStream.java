package io.quorate.statemachine.raft.replication;

import io.quorate.statemachine.raft.compat.RatisDialer;
import io.quorate.statemachine.raft.sync.RoomRefusal;
import io.quorate.statemachine.shard.transport.PeerEvents;
import io.quorate.topology.PeerId;
import io.quorate.wal.resource.Slowdown;
import io.quorate.wal.resource.Timeout;
import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.metrics.GrpcServerMetrics;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries a leader's entries to one follower, as a call of Ratis' own AppendEntries method. Unlike Ratis' stream, it can move to frames,
 * any thread can send on it without blocking, and it starts no timer for a request. Heartbeats and checkpoints stay with Ratis.
 * The stream also carries notices of commits and the {@linkplain TermProbes probes} of reads, and reports the replies to the reads.
 *
 * <p>Thread-safe. A sender holds this object's monitor from reading the follower's next index until {@link #send} returns. The owner is
 * called without that monitor, except for {@link Owner#rewind} and {@link Owner#nextAfterRefusal}. A sender may read the disk
 * under that monitor, so probes and their replies never take it.
 */
final class EntryStream {
    private static final Logger log = LoggerFactory.getLogger(EntryStream.class);

    /** Replies are requested in bulk, because each request to gRPC wakes its event loop. */
    private static final int REPLIES_PER_GRANT = 256;

    /** A follower that owes so many replies to probes gets no more. */
    private static final int MAX_PROBES = 4;

    /** The call id of all notices of commits, which no other request has. */
    static final long NOTICE_ID = -2;

    /** The sender that decides what goes on the stream. */
    interface Owner extends LogAppender {
        /** The follower failed on the request that starts at this index. */
        void rewind(long firstIndex);

        /** Returns where to continue after a request did not fit the follower's log. */
        long nextAfterRefusal(long firstIndex, long wantedIndex);
    }

    private record Request(long firstIndex, long sentNanos, Timekeeper.Context latency) {}

    private final Owner owner;
    private final FollowerInfo follower;
    private final String followerId;
    private final PeerId peer;
    private final long term;
    private final Senders senders;
    private final ClientInterceptor transport;
    private final GrpcServerMetrics metrics;
    private final int maxPending;
    private final long timeoutNanos;
    private final ReplyDeadline deadline = new ReplyDeadline();

    /** Unanswered requests by call id. Changed only under the monitor. */
    private final Map<Long, Request> pending = new ConcurrentHashMap<>();

    private volatile Optional<Call> current = Optional.empty();

    /** Whether reads have asked for a call while none was open. */
    private volatile boolean wanted;

    /** Whether a failure was logged since the follower last accepted entries. */
    private final AtomicBoolean failing = new AtomicBoolean();

    private volatile Optional<RoomRefusal> roomRefusal = Optional.empty();

    EntryStream(Owner owner, Senders senders, ClientInterceptor transport) {
        this.owner = owner;
        this.follower = owner.getFollower();
        this.followerId = follower.getId().toString();
        this.peer = PeerId.parse(followerId);
        this.term = owner.getServer().getInfo().getCurrentTerm();
        this.senders = senders;
        this.transport = transport;
        RaftProperties properties = owner.getServer().getRaftServer().getProperties();
        this.maxPending = GrpcConfigKeys.Server.leaderOutstandingAppendsMax(properties);
        this.timeoutNanos = RaftServerConfigKeys.Rpc.requestTimeout(properties).toLong(TimeUnit.NANOSECONDS);
        this.metrics = new GrpcServerMetrics(owner.getServer().getMemberId().toString());
        metrics.addPendingRequestsCount(followerId, pending::size);
    }

    /** Returns the follower's last refusal for lack of room, until it has that entry. */
    Optional<RoomRefusal> roomRefusal() {
        return roomRefusal.filter(last -> follower.getMatchIndex() < last.index());
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    /** Returns whether the follower accepted the last request that it answered on the open call. */
    boolean isAccepted() {
        Optional<Call> open = current;
        return open.isPresent() && open.get().accepted;
    }

    /** Returns whether the next request must wait. Requests go one at a time until the follower accepts one. */
    boolean isFull() {
        Optional<Call> open = current;
        return open.isPresent()
                && (pending.size() >= (open.get().accepted ? maxPending : 1)
                        || !open.get().call.isReady());
    }

    PeerId peer() {
        return peer;
    }

    long nextCallId() {
        return senders.takeRequestId();
    }

    /** Asks the follower for its term. Returns false if no call is open, or if it is congested. */
    boolean probe() {
        Optional<Call> open = current;
        return open.isPresent() && owner.isRunning() && open.get().probe();
    }

    /** Sends a request that has the {@link #NOTICE_ID} and no entries, for its commit index. Returns false if the stream does not take it. */
    synchronized boolean notifyOfCommit(AppendEntriesRequestProto notice) {
        boolean takes = isAccepted() && !isFull() && owner.isRunning();
        if (takes) {
            current.get().send(notice);
        }
        return takes;
    }

    /** Makes the sender's thread open a call, unless one is open. */
    void openSoon() {
        if (current.isEmpty() && !wanted) {
            wanted = true;
            owner.triggerHeartbeat();
        }
    }

    synchronized void openIfWanted() {
        if (wanted && current.isEmpty() && owner.isRunning()) {
            open();
        }
        wanted = false;
    }

    /** Sends a request that has entries, and moves the follower's next index past them. */
    synchronized void send(AppendEntriesRequestProto request) {
        if (!owner.isRunning()) {
            return; // The request may have been read from a log that another leader has changed.
        }
        if (current.isEmpty() && !open()) {
            return;
        }
        long first = request.getEntries(0).getIndex();
        metrics.onRequestCreate(false);
        Timekeeper.Context latency =
                metrics.getGrpcLogAppenderLatencyTimer(followerId, false).time();
        pending.put(request.getServerRequest().getCallId(), new Request(first, System.nanoTime(), latency));
        follower.updateNextIndex(first + request.getEntriesCount());
        follower.updateLastRpcSendTime(false);
        deadline.sent(System.nanoTime());
        current.get().send(request);
    }

    private boolean open() {
        try {
            Call opened = new Call(RatisDialer.channel(owner.getServer().getRaftServer(), follower.getId()));
            opened.call.start(opened, new Metadata());
            opened.call.request(2 * REPLIES_PER_GRANT);
            current = Optional.of(opened);
            deadline.opened();
            return true;
        } catch (IOException e) {
            log.debug("{}: the connection is being closed", follower.getName(), e);
            follower.getErrorState().updateErrorCount(true);
            return false;
        }
    }

    /** Stops waiting for overdue replies. The next heartbeat then finds out what the follower has. */
    synchronized void expire(long nowNanos, Slowdown slowdown) {
        for (Iterator<Request> requests = pending.values().iterator(); requests.hasNext(); ) {
            Request request = requests.next();
            if (nowNanos - request.sentNanos() > Timeout.PEER_REPLY.of(timeoutNanos, slowdown)) {
                requests.remove();
                request.latency().stop();
                metrics.onRequestTimeout(followerId, false);
                follower.getErrorState().updateErrorCount(true);
                log.debug("{}: no reply in time to the entries from {}", follower.getName(), request.firstIndex());
            }
        }
        if (current.isPresent() && deadline.expire(nowNanos)) {
            Call stalled = current.get();
            current = Optional.empty();
            pending.clear();
            stalled.cancel();
        } else if (current.isPresent() && deadline.isIdle(nowNanos, current.get().probedNanos)) {
            endCall(); // This frees the socket of an idle shard.
        }
    }

    /** The follower's log does not fit, so the requests in flight will be refused as well. */
    synchronized void refused() {
        pending.clear();
        current.ifPresent(open -> open.accepted = false);
    }

    /** What was sent is still delivered. */
    synchronized void endCall() {
        current.ifPresent(Call::halfClose);
        current = Optional.empty();
        pending.clear();
    }

    void unregisterMetrics() {
        metrics.unregister();
    }

    /** One call. Its events are ignored once it is no longer the current one. Its monitor orders what is sent, and is taken last. */
    private final class Call extends ClientCall.Listener<AppendEntriesReplyProto> {
        private final ManagedChannel channel;
        private final ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> call;
        private volatile boolean accepted;
        private final AtomicInteger unansweredProbes = new AtomicInteger();
        private volatile long probedNanos = System.nanoTime();
        private boolean ended;

        /** Only the callbacks use it. */
        private long replies;

        Call(ManagedChannel channel) {
            this.channel = channel;
            this.call = transport.interceptCall(
                    RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), CallOptions.DEFAULT, channel);
        }

        synchronized void send(AppendEntriesRequestProto request) {
            call.sendMessage(request);
        }

        synchronized boolean probe() {
            if (ended || unansweredProbes.get() >= MAX_PROBES || !call.isReady()) {
                return false;
            }
            unansweredProbes.incrementAndGet();
            probedNanos = System.nanoTime();
            call.sendMessage(TermProbes.request(owner.getServer().getMemberId(), term, follower.getId(), nextCallId()));
            return true;
        }

        synchronized void halfClose() {
            ended = true;
            call.halfClose();
        }

        synchronized void cancel() {
            ended = true;
            call.cancel("the follower does not reply", null);
        }

        private boolean isCurrent() {
            return current.isPresent() && current.get() == this;
        }

        @Override
        public void onReady() {
            if (owner.isRunning()) {
                owner.notifyLogAppender();
            }
        }

        @Override
        public void onMessage(AppendEntriesReplyProto reply) {
            if (++replies % REPLIES_PER_GRANT == 0) {
                call.request(REPLIES_PER_GRANT);
            }
            if (reply.getServerReply().getCallId() == NOTICE_ID) {
                onNoticeReply(reply);
                return;
            } else if (reply.getIsHearbeat()) {
                unansweredProbes.decrementAndGet();
            } else {
                onEntriesReply(reply);
            }
            RaftRpcReplyProto header = reply.getServerReply();
            if (header.getReplyId().equals(follower.getId().toByteString())) {
                senders.replies().replied(peer, header.getCallId(), reply.getTerm());
            }
        }

        /** A notice that is lost or refused changes nothing here. The follower is then not quiet, so it gets heartbeats. */
        private void onNoticeReply(AppendEntriesReplyProto reply) {
            if (reply.getResult() == AppendResult.SUCCESS && isCurrent() && owner.isRunning()) {
                owner.getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
            }
        }

        private void onEntriesReply(AppendEntriesReplyProto reply) {
            boolean matched;
            synchronized (EntryStream.this) {
                if (!isCurrent() || !owner.isRunning()) {
                    return;
                }
                matched = account(reply);
            }
            if (matched) {
                owner.getLeaderState().onFollowerSuccessAppendEntries(follower);
            }
            if (reply.getResult() == AppendResult.SUCCESS) {
                owner.getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
            } else if (reply.getResult() == AppendResult.NOT_LEADER && owner.onFollowerTerm(reply.getTerm())) {
                return;
            }
            owner.notifyLogAppender();
        }

        /** Returns whether the match index has risen. */
        private boolean account(AppendEntriesReplyProto reply) {
            Request request = pending.remove(reply.getServerReply().getCallId());
            if (request != null) {
                request.latency().stop();
            }
            deadline.replied(System.nanoTime(), request != null);
            accepted = reply.getResult() == AppendResult.SUCCESS;
            follower.updateLastRpcResponseTime();
            follower.getErrorState().updateErrorCount(!accepted);
            if (accepted) {
                failing.lazySet(false);
                metrics.onRequestSuccess(followerId, false);
                follower.updateNextIndex(reply.getMatchIndex() + 1);
                return follower.updateMatchIndex(reply.getMatchIndex());
            }
            if (reply.getResult() == AppendResult.INCONSISTENCY) {
                metrics.onRequestInconsistency(followerId);
                long first = request == null ? RaftLog.INVALID_LOG_INDEX : request.firstIndex();
                follower.setNextIndex(owner.nextAfterRefusal(first, reply.getNextIndex()));
            } else {
                metrics.onRequestNotLeader(followerId);
            }
            return false;
        }

        /** Unless the follower names a request that failed, the next index stays, so that a node that is down causes no log reads. */
        @Override
        public void onClose(Status status, Metadata trailers) {
            synchronized (EntryStream.this) {
                if (!isCurrent() || !owner.isRunning()) {
                    return;
                }
                roomRefusal = RoomRefusal.in(trailers);
                Request failed = pending.get(GrpcUtil.getCallId(status.asRuntimeException(trailers)));
                if (failed != null) {
                    owner.rewind(failed.firstIndex());
                }
                current = Optional.empty();
                pending.clear();
            }
            metrics.onRequestRetry();
            follower.getErrorState().updateErrorCount(true);
            IOException cause = GrpcUtil.unwrapIOException(status.asRuntimeException(trailers));
            if (PeerEvents.isConnectionLoss(status)
                    || cause instanceof ServerNotReadyException
                    || cause instanceof GroupMismatchException) {
                log.debug("{}: the stream of entries ended: {}", follower.getName(), status);
            } else if (!failing.getAndSet(true)) {
                LogAppender.LOG.warn(
                        "{}: sending entries failed: {} {}",
                        follower.getName(),
                        status.getCode(),
                        status.getDescription());
            }
            channel.resetConnectBackoff();
            owner.notifyLogAppender();
        }
    }
}
