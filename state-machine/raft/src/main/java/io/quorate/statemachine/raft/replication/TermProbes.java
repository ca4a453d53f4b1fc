package io.quorate.statemachine.raft.replication;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.ProtoUtils;

/**
 * Answers a leader's question for this replica's term on an {@link EntryStream}. The question is an AppendEntries request with no entries,
 * no previous entry and no commit index, so a node without this class answers it through Ratis, as a heartbeat.
 *
 * <p>This class answers on the thread that received the request, and takes no lock of the group or its log. It also leaves the election
 * timeout running, so that reads do not keep a leader in office whose senders are stuck. Thread-safe.
 */
public final class TermProbes implements ServerInterceptor {
    private static final String METHOD =
            RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName();

    private final Supplier<RaftServer> server;

    public TermProbes(Supplier<RaftServer> server) {
        this.server = server;
    }

    static AppendEntriesRequestProto request(RaftGroupMemberId leader, long term, RaftPeerId follower, long callId) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.getPeerId().toByteString())
                        .setReplyId(follower.toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(leader.getGroupId()))
                        .setCallId(callId))
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .setInitializing(true) // Otherwise Ratis would end a newcomer's starting state.
                .build();
    }

    /** Ratis' own requests always list the leader's commit index. */
    public static boolean isProbe(Object message) {
        return message instanceof AppendEntriesRequestProto append
                && append.getEntriesCount() == 0
                && append.getCommitInfosCount() == 0
                && append.getLeaderCommit() == RaftLog.INVALID_LOG_INDEX;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!call.getMethodDescriptor().getFullMethodName().equals(METHOD)) {
            return next.startCall(call, headers);
        }
        SharedCall<Q, A> shared = new SharedCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(shared, headers)) {
            @Override
            public void onMessage(Q message) {
                Optional<AppendEntriesReplyProto> reply =
                        isProbe(message) ? answer((AppendEntriesRequestProto) message) : Optional.empty();
                if (reply.isPresent()) {
                    shared.reply(reply.get());
                    call.request(1); // Ratis' service does so after each request that it takes.
                } else {
                    super.onMessage(message);
                }
            }
        };
    }

    /** Returns empty if the group does not run here. Ratis then answers or refuses. */
    private Optional<AppendEntriesReplyProto> answer(AppendEntriesRequestProto probe) {
        RaftRpcRequestProto request = probe.getServerRequest();
        RaftServer.Division division;
        try {
            division = server.get()
                    .getDivision(RaftGroupId.valueOf(request.getRaftGroupId().getId()));
        } catch (IOException noSuchGroup) {
            return Optional.empty();
        }
        DivisionInfo info = division.getInfo();
        if (!info.getLifeCycleState().isRunning()) {
            return Optional.empty();
        }
        long term = info.getCurrentTerm();
        boolean recognized = term <= probe.getLeaderTerm();
        return Optional.of(AppendEntriesReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(request.getRequestorId())
                        .setReplyId(division.getId().toByteString())
                        .setRaftGroupId(request.getRaftGroupId())
                        .setCallId(request.getCallId())
                        .setSuccess(recognized))
                .setTerm(term)
                .setResult(recognized ? AppendResult.SUCCESS : AppendResult.NOT_LEADER)
                .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                .setIsHearbeat(true)
                .build());
    }

    /** Lets Ratis' threads and the receiving thread reply on one call, which is not thread-safe. */
    private static final class SharedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private boolean headersSent;
        private boolean closed;

        SharedCall(ServerCall<Q, A> call) {
            super(call);
        }

        @SuppressWarnings("unchecked") // The call is one of AppendEntries.
        synchronized void reply(AppendEntriesReplyProto reply) {
            if (!headersSent) {
                sendHeaders(new Metadata());
            }
            sendMessage((A) reply);
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!headersSent && !closed) {
                headersSent = true;
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!closed) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }
    }
}
