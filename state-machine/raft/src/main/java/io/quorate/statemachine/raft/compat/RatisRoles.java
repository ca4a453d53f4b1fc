package io.quorate.statemachine.raft.compat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Makes a replica listener or follower as its newest configuration says (Raft thesis, 4.1). Ratis 3.3.1
 * does not:
 *
 * <ul>
 *   <li>A listener that is given a vote counts from the joint configuration on, and votes only once it has the final one. If the leader ends in
 *       between, nobody may be elected. And on that way it waits, under the division's lock, for a thread that takes this lock ({@code
 *       ServerState.updateConfiguration}).
 *   <li>Who joins as a listener stays a follower, campaigns when it misses its leader, and closes since it is no voter.
 *   <li>A listener votes against whoever asks. A lone voter that crashed while it gave it a vote would never lead again, as it does where
 *       nobody answers.
 * </ul>
 *
 * <p>Both roles are served by the same thread, so only the role is set, through a private method. Thread-safe; it stands behind the gate
 * through which a group's entries and snapshots pass one after the other.
 */
public final class RatisRoles implements ServerInterceptor {
    private static final PrivateMember SET_ROLE =
            PrivateMember.method("void", "RaftServerImpl", "setRole", "RaftPeerRole", "Object");

    static final List<Requirement> REQUIRED = List.of(SET_ROLE);

    private final Supplier<RaftServer> server;

    public RatisRoles(Supplier<RaftServer> server) {
        this.server = server;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private Optional<RequestVoteRequestProto> vote = Optional.empty();
            private boolean refused;

            @Override
            public void onMessage(Q message) {
                Runnable handle = () -> super.onMessage(message);
                if (message instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0) {
                    around(append.getServerRequest(), append.getEntriesList(), handle);
                } else if (message instanceof InstallSnapshotRequestProto install) {
                    refuseWhileOpening(install.getServerRequest());
                    if (!refused) {
                        around(install.getServerRequest(), List.of(), handle);
                    }
                } else if (message instanceof RequestVoteRequestProto request) {
                    vote = Optional.of(request); // decided at the end of the call, when the gate is held
                    handle.run();
                } else {
                    handle.run();
                }
            }

            /** Ratis would make the replica a follower, and the opening would fail when it does the same. */
            private void refuseWhileOpening(RaftRpcRequestProto request) {
                if (!refused && !find(request).map(TransitionVotes::hasOpened).orElse(true)) {
                    refused = true;
                    call.close(Status.UNAVAILABLE.withDescription("the replica is being opened"), new Metadata());
                }
            }

            @Override
            public void onHalfClose() {
                if (!refused && (vote.isEmpty() || !answer(call, vote.get()))) {
                    super.onHalfClose();
                }
            }
        };
    }

    /** Returns false if the request is left to Ratis. */
    private <A> boolean answer(ServerCall<?, A> call, RequestVoteRequestProto vote) {
        Optional<RequestVoteReplyProto> reply =
                find(vote.getServerRequest()).flatMap(division -> new TransitionVotes(division, vote).decide());
        if (reply.isPresent()) {
            call.sendHeaders(new Metadata());
            call.sendMessage(call.getMethodDescriptor()
                    .parseResponse(reply.get().toByteString().newInput()));
            call.close(Status.OK, new Metadata());
            return true;
        }
        if (isListener(vote.getServerRequest())) {
            call.close(Status.UNAVAILABLE.withDescription("an observer, for all it knows"), new Metadata());
            return true;
        }
        return false;
    }

    private Optional<RaftServer.Division> find(RaftRpcRequestProto request) {
        try {
            return Optional.of(server.get()
                    .getDivision(RaftGroupId.valueOf(request.getRaftGroupId().getId())));
        } catch (IOException e) {
            return Optional.empty(); // no such group, as Ratis is about to answer
        }
    }

    private boolean isListener(RaftRpcRequestProto request) {
        return find(request).filter(division -> division.getInfo().isListener()).isPresent();
    }

    private void around(RaftRpcRequestProto request, List<LogEntryProto> coming, Runnable handle) {
        Optional<RaftServer.Division> found = find(request);
        boolean listened =
                found.filter(division -> division.getInfo().isListener()).isPresent();
        found.ifPresent(division -> align(division, coming, listened));
        try {
            handle.run();
        } finally {
            found.ifPresent(division -> align(division, List.of(), listened));
        }
    }

    private void align(RaftServer.Division division, List<LogEntryProto> coming, boolean listened) {
        if (isMiscast(division, coming, listened)) {
            synchronized (division) { // as Ratis, where it changes roles
                if (isMiscast(division, coming, listened)) {
                    setRole(division, division.getInfo().isListener() ? RaftPeerRole.FOLLOWER : RaftPeerRole.LISTENER);
                }
            }
        }
    }

    /** @param listened before the request, which Ratis may have refused */
    private static boolean isMiscast(RaftServer.Division division, List<LogEntryProto> coming, boolean listened) {
        RaftPeerId self = division.getId();
        boolean votes = division.getRaftConf().getPeer(self) != null
                || coming.stream()
                        .flatMap(entry -> entry.getConfigurationEntry().getPeersList().stream())
                        .anyMatch(voter -> voter.getId().equals(self.toByteString()));
        return votes
                ? division.getInfo().isListener()
                : division.getInfo().isFollower()
                        && (listened || division.getRaftConf().getPeer(self, RaftPeerRole.LISTENER) != null);
    }

    private static void setRole(RaftServer.Division division, RaftPeerRole role) {
        SET_ROLE.invoke(division, role, "its configuration");
    }
}
