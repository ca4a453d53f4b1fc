package io.quorate.statemachine.raft.compat;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers requests for a replica that does not exist, is being opened or is being closed. The caller gets what it would get from Ratis,
 * but Ratis would also log each such request as a failure, although every start, stop and new shard causes some. It must be the
 * interceptor next to Ratis' service, inside one that makes a call of AppendEntries safe for several threads. Thread-safe.
 */
public final class AbsentReplicas implements ServerInterceptor {
    private static final Logger log = LoggerFactory.getLogger(AbsentReplicas.class);

    /** A request may be stuck on the disk, and must not keep its replica open. */
    private static final long DRAIN_MILLIS = 1000;

    private final Supplier<RaftServer> server;

    /** A request holds its group's read lock while it is in Ratis. */
    private final Map<RaftGroupId, ReentrantReadWriteLock> locks = new ConcurrentHashMap<>();

    public AbsentReplicas(Supplier<RaftServer> server) {
        this.server = server;
    }

    /** Closes a group after the requests that Ratis is handling, and refuses new ones meanwhile. */
    public void close(RaftGroupId group, Runnable closing) {
        ReentrantReadWriteLock lock = lockOf(group);
        boolean drained = acquire(lock.writeLock(), DRAIN_MILLIS);
        try {
            closing.run();
        } finally {
            locks.remove(group, lock);
            if (drained) {
                lock.writeLock().unlock();
            }
        }
    }

    private ReentrantReadWriteLock lockOf(RaftGroupId group) {
        return locks.computeIfAbsent(group, id -> new ReentrantReadWriteLock());
    }

    /** Unlike {@code tryLock()}, a reader does not overtake a waiting writer here. */
    private static boolean acquire(Lock lock, long millis) {
        try {
            return lock.tryLock(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return lock.tryLock();
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(
                call.getMethodDescriptor().getServiceName())) {
            return next.startCall(call, headers);
        }
        return new Requests<>(call, next.startCall(call, headers));
    }

    /** Lets Ratis handle a request, or returns the reason for which Ratis would refuse it. */
    private Optional<IOException> handle(RaftRpcRequestProto request, boolean isElection, Runnable ratis) {
        RaftGroupId group = RaftGroupId.valueOf(request.getRaftGroupId().getId());
        RaftServer.Division division;
        try {
            division = server.get().getDivision(group);
        } catch (GroupMismatchException e) {
            return Optional.of(e);
        } catch (IOException failedToOpen) {
            ratis.run();
            return Optional.empty();
        }
        Lock open = lockOf(group).readLock();
        if (acquire(open, 0)) {
            try {
                if (isReady(division, isElection)) {
                    ratis.run();
                    return Optional.empty();
                }
            } finally {
                open.unlock();
            }
        }
        return Optional.of(new ServerNotReadyException(division.getMemberId() + " takes no requests: its state is "
                + division.getInfo().getLifeCycleState()));
    }

    private static boolean isReady(RaftServer.Division division, boolean isElection) {
        LifeCycle.State state = division.getInfo().getLifeCycleState();
        return isElection
                ? state == LifeCycle.State.RUNNING
                : LifeCycle.States.STARTING_OR_RUNNING.contains(state) && TransitionVotes.hasOpened(division);
    }

    private final class Requests<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;

        /** Ratis handles the only request of an election's call at the end of that call. */
        private Optional<RaftRpcRequestProto> election = Optional.empty();

        private boolean refused;

        Requests(ServerCall<Q, ?> call, ServerCall.Listener<Q> ratis) {
            super(ratis);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            if (refused) {
                return;
            }
            Runnable ratis = () -> super.onMessage(message);
            if (message instanceof AppendEntriesRequestProto append) {
                RaftRpcRequestProto request = append.getServerRequest();
                Optional<IOException> reason = handle(request, false, ratis);
                if (reason.isPresent() && append.getEntriesCount() == 0) {
                    call.request(1); // Ratis leaves such a heartbeat unanswered, and the call open.
                } else {
                    reason.ifPresent(why -> refuse(request, why));
                }
            } else if (message instanceof InstallSnapshotRequestProto install) {
                RaftRpcRequestProto request = install.getServerRequest();
                handle(request, false, ratis).ifPresent(why -> refuse(request, why));
            } else {
                if (message instanceof RequestVoteRequestProto vote) {
                    election = Optional.of(vote.getServerRequest());
                } else if (message instanceof StartLeaderElectionRequestProto start) {
                    election = Optional.of(start.getServerRequest());
                }
                ratis.run();
            }
        }

        @Override
        public void onHalfClose() {
            if (election.isPresent()) {
                handle(election.get(), true, super::onHalfClose).ifPresent(why -> refuse(election.get(), why));
            } else if (!refused) {
                super.onHalfClose();
            }
        }

        /** The caller has gone. Ratis would only warn of that, and replies that are still due are dropped by the call. */
        @Override
        public void onCancel() {}

        private void refuse(RaftRpcRequestProto request, IOException reason) {
            log.debug("a Raft request is refused: {}", reason.getMessage());
            refused = true;
            StatusRuntimeException failure = GrpcUtil.wrapException(reason, request.getCallId(), false);
            call.close(failure.getStatus(), failure.getTrailers());
        }
    }
}
