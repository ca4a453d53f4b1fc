package io.quorate.tests.cluster;

import io.quorate.topology.Consensus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.CodeInjectionForTesting;

/**
 * Cuts peers of this process off from all others, in both directions: what would arrive is refused. Those that are cut off reach
 * each other. There is one at a time, since Ratis knows one injection per point. While there is one, heartbeats are not shared
 * ({@link #HEARTBEATS}): those of each shard pass here, or not. A Paxos shard is affected only if it was created with {@link #engine}.
 */
public final class Partition implements AutoCloseable {
    private static final String APPEND = "RaftServerImpl.appendEntries";
    private static final String VOTE = "RaftServerImpl.requestVote";
    private static final String INSTALL = "RaftServerImpl.installSnapshot";

    private static final AtomicBoolean THERE = new AtomicBoolean();

    /** To stand before the services of each node. */
    static final ServerInterceptor HEARTBEATS = refusing("quorate.Peer/Heartbeat", THERE);

    static final ServerInterceptor CONTROL_STREAMS = new ControlStreamCut(THERE::get);

    private static volatile Optional<Partition> current = Optional.empty();

    private final Set<String> isolated = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> last = new ConcurrentHashMap<>();
    private final Map<String, Integer> asked = new ConcurrentHashMap<>();
    private volatile boolean withholdsShares;

    public Partition() {
        THERE.set(true);
        CodeInjectionForTesting.put(INSTALL, this::check);
        CodeInjectionForTesting.put(VOTE, (local, remote, arguments) -> {
            check(local, remote);
            asked.merge(local.toString(), 1, Integer::sum);
            return false;
        });
        CodeInjectionForTesting.put(APPEND, (local, remote, arguments) -> {
            check(local, remote);
            checkEntries(local.toString(), (AppendEntriesRequestProto) arguments[1]);
            return false;
        });
        current = Optional.of(this);
    }

    /** Returns the {@link SuiteEngine} in a form that a partition can cut. */
    public static Consensus engine() {
        return SuiteEngine.consensus().equals(SuiteEngine.PAXOS) ? PartitionedPaxos.ENGINE : SuiteEngine.consensus();
    }

    static Optional<Partition> current() {
        return current;
    }

    boolean separates(Object one, Object other) {
        return isolated.contains(String.valueOf(one)) != isolated.contains(String.valueOf(other));
    }

    /** Returns the last index that a peer may be given. */
    long lastIndexFor(Object peer) {
        return last.getOrDefault(peer.toString(), Long.MAX_VALUE);
    }

    /** Refuses the calls of one method while a flag is set. */
    public static ServerInterceptor refusing(String method, AtomicBoolean refuses) {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                if (refuses.get()
                        && call.getMethodDescriptor().getFullMethodName().equals(method)) {
                    call.close(Status.UNAVAILABLE.withDescription("partition"), new Metadata());
                    return new ServerCall.Listener<>() {};
                }
                return next.startCall(call, headers);
            }
        };
    }

    private boolean check(Object local, Object remote, Object... arguments) {
        if (separates(local, remote)) {
            throw new IllegalStateException("partition between " + local + " and " + remote);
        }
        return false;
    }

    private void checkEntries(String local, AppendEntriesRequestProto request) {
        int count = request.getEntriesCount();
        if (count > 0 && request.getEntries(count - 1).getIndex() > lastIndexFor(local)) {
            throw new IllegalStateException("no entry behind " + last.get(local) + " comes to " + local);
        }
    }

    /** @param peer its Raft id */
    public void isolate(String peer) {
        isolated.add(peer);
    }

    public boolean isIsolated(String peer) {
        return isolated.contains(peer);
    }

    /** From now on a peer hears of its leader, but is given no entry behind this index. */
    public void withholdBehind(String peer, long index) {
        last.put(peer, index);
    }

    /** From now on a Paxos replica that has one share of a coded entry is not given the others. */
    public void withholdMissingShares() {
        withholdsShares = true;
    }

    boolean withholdsShares() {
        return withholdsShares;
    }

    /** How often a peer was asked for its vote, before each election and in it, by others that reached it. */
    public int votesAskedOf(String peer) {
        return asked.getOrDefault(peer, 0);
    }

    public void heal() {
        isolated.clear();
        last.clear();
        withholdsShares = false;
    }

    @Override
    public void close() {
        THERE.set(false);
        current = Optional.empty();
        List.of(APPEND, VOTE, INSTALL).forEach(CodeInjectionForTesting::remove);
    }
}
