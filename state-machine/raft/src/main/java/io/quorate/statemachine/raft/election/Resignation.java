package io.quorate.statemachine.raft.election;

import io.quorate.statemachine.raft.group.GroupView;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Peer;
import io.quorate.wal.engine.GroupClosedException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Asks a leader whose heartbeats are late whether it still leads. One that has stepped down, halted or closed its group just stops
 * sending, and its node's connections stay up. Its followers need not wait for the election timeout, which is long only to outlast pauses.
 *
 * <p>The node's timer owns {@link #ask}, and any thread may call {@link #isKnown}.
 */
public final class Resignation {
    private final GroupView view;
    private final UUID group;
    private final PeerCalls peers;
    private final AtomicLong resignedTerm = new AtomicLong(-1);
    private CompletableFuture<?> asking = CompletableFuture.completedFuture(null);

    public Resignation(GroupView view, UUID group, PeerCalls peers) {
        this.view = view;
        this.group = group;
        this.peers = peers;
    }

    /**
     * Does nothing while an earlier question is open.
     *
     * @param resigned gets the leader's address, at most once in a term; it must not block
     */
    public void ask(Consumer<String> resigned) {
        long term;
        try {
            term = view.term();
        } catch (GroupClosedException closed) {
            return;
        }
        Peer leader = view.leader().orElse(null);
        if (leader == null || !asking.isDone() || resignedTerm.get() == term) {
            return;
        }
        asking = peers.leaderGone(leader, group, term)
                .exceptionallyCompose(
                        failure -> peers.runs(leader, group).thenApply(state -> state == PeerCalls.Running.WILL_NOT))
                .thenAccept(gone -> {
                    if (gone) {
                        resignedTerm.set(term);
                        resigned.accept(leader.address());
                    }
                });
    }

    /** Returns true if the leader of the current term has said that it no longer leads. */
    public boolean isKnown() {
        return resignedTerm.get() == view.term();
    }
}
