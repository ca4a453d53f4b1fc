package io.quorate.statemachine.raft;

import java.io.IOException;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a replica listener or follower as its newest configuration says (Raft thesis, 4.1), before it hears a leader or a candidate. Ratis 3.3.0
 * does not:
 *
 * <ul>
 *   <li>A listener that is given a vote counts from the joint configuration on, and votes only once it has the final one. If the leader ends in
 *       between, nobody may be elected. And on that way it waits, under the division's lock, for a thread that takes this lock ({@code
 *       ServerState.updateConfiguration}).
 *   <li>Who joins as a listener stays a follower, campaigns when it misses its leader, and closes since it is no voter.
 * </ul>
 *
 * <p>Both roles are served by the same thread, so only the role is set, through a private method. Thread-safe.
 */
final class RatisRoles implements ServerInterceptor {
    private static final Logger log = LoggerFactory.getLogger(RatisRoles.class);

    private final Supplier<RaftServer> server;
    private volatile boolean unknown;

    RatisRoles(Supplier<RaftServer> server) {
        this.server = server;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                if (message instanceof AppendEntriesRequestProto append) {
                    align(append.getServerRequest(), append.getEntriesList());
                } else if (message instanceof RequestVoteRequestProto vote) {
                    align(vote.getServerRequest(), List.of());
                }
                super.onMessage(message);
            }
        };
    }

    private void align(RaftRpcRequestProto request, List<LogEntryProto> coming) {
        RaftServer.Division division;
        try {
            division = server.get()
                    .getDivision(RaftGroupId.valueOf(request.getRaftGroupId().getId()));
        } catch (IOException e) {
            return; // no such group, as Ratis is about to answer
        }
        if (!unknown && isMiscast(division, coming)) {
            synchronized (division) { // as Ratis, where it changes roles
                if (isMiscast(division, coming)) {
                    setRole(division, division.getInfo().isListener() ? RaftPeerRole.FOLLOWER : RaftPeerRole.LISTENER);
                }
            }
        }
    }

    private static boolean isMiscast(RaftServer.Division division, List<LogEntryProto> coming) {
        RaftPeerId self = division.getId();
        boolean votes = division.getRaftConf().getPeer(self) != null
                || coming.stream()
                        .flatMap(entry -> entry.getConfigurationEntry().getPeersList().stream())
                        .anyMatch(voter -> voter.getId().equals(self.toByteString()));
        return votes
                ? division.getInfo().isListener()
                : division.getInfo().isFollower()
                        && division.getRaftConf().getPeer(self, RaftPeerRole.LISTENER) != null;
    }

    private void setRole(RaftServer.Division division, RaftPeerRole role) {
        try {
            Method setRole = division.getClass().getDeclaredMethod("setRole", RaftPeerRole.class, Object.class);
            setRole.setAccessible(true);
            setRole.invoke(division, role, "its configuration");
        } catch (ReflectiveOperationException | InaccessibleObjectException e) {
            unknown = true;
            log.warn("Ratis is built otherwise than known: restart this node whenever it has become an observer", e);
        }
    }
}
