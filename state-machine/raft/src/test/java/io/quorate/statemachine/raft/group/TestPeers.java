package io.quorate.statemachine.raft.group;

import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Peer;
import io.quorate.wal.log.VersionSupport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Peers that answer when the test does. */
public final class TestPeers implements PeerCalls {
    /** A question that was not answered yet. */
    public record Asked(Peer peer, long index, CompletableFuture<LogState> answer) {}

    /** A voter that was asked for the leader and has not answered yet. */
    public record AskedForLeader(Peer peer, long term, CompletableFuture<Boolean> answer) {}

    private final List<Asked> open = new ArrayList<>();
    private final List<AskedForLeader> openForLeader = new ArrayList<>();
    private final Map<Peer, Long> applied = new HashMap<>();

    @Override
    public synchronized CompletableFuture<LogState> logState(Peer peer, UUID group, long index) {
        Asked asked = new Asked(peer, index, new CompletableFuture<>());
        open.add(asked);
        return asked.answer();
    }

    public synchronized List<Asked> open() {
        return List.copyOf(open);
    }

    /** Takes the oldest question. */
    public synchronized Asked take() {
        return open.remove(0);
    }

    @Override
    public CompletableFuture<Long> readIndex(Peer leader, UUID group) {
        throw new AssertionError("nobody asks a leader here");
    }

    @Override
    public CompletableFuture<VersionSupport> versions(Peer peer, UUID group) {
        throw new AssertionError("nobody asks for versions here");
    }

    @Override
    public synchronized CompletableFuture<Boolean> leaderGone(Peer peer, UUID group, long term) {
        AskedForLeader asked = new AskedForLeader(peer, term, new CompletableFuture<>());
        openForLeader.add(asked);
        return asked.answer();
    }

    @Override
    public CompletableFuture<Running> runs(Peer peer, UUID group) {
        throw new AssertionError("nobody asks here whether it runs");
    }

    /** Until this is called for a peer, the question for its applied index fails. */
    public synchronized void setApplied(Peer peer, long index) {
        applied.put(peer, index);
    }

    @Override
    public synchronized CompletableFuture<Long> appliedIndex(Peer peer, UUID group) {
        return applied.containsKey(peer)
                ? CompletableFuture.completedFuture(applied.get(peer))
                : CompletableFuture.failedFuture(new IllegalStateException("no answer"));
    }

    public synchronized List<AskedForLeader> openForLeader() {
        return List.copyOf(openForLeader);
    }
}
