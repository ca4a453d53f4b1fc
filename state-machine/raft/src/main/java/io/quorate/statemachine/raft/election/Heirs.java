package io.quorate.statemachine.raft.election;

import io.quorate.statemachine.raft.replication.RaftContext;
import io.quorate.statemachine.shard.peer.PeerCalls;
import io.quorate.topology.Peer;
import io.quorate.topology.Role;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Hands over the leadership of a replica that appends nothing, without waiting until it could. Thread-safe. */
public record Heirs(RaftContext shard, Campaign campaign) implements LaggingLeader.Replica {
    @Override
    public boolean isElectedButNotReady() {
        return !shard.view().mayAppend();
    }

    @Override
    public long appliedIndex() {
        return shard.state().appliedIndex().value();
    }

    @Override
    public List<Peer> heirs() {
        return shard.view()
                .open()
                .filter(division -> division.getInfo().isLeader())
                .map(division -> Math.max(
                        division.getRaftLog().getFlushIndex(),
                        division.getRaftConf().getLogEntryIndex()))
                .map(last -> shard.view().peers().stream()
                        .filter(peer ->
                                peer.role() == Role.VOTER && shard.senders().matchIndex(peer.id()) >= last)
                        .toList())
                .orElse(List.of());
    }

    @Override
    public CompletableFuture<?> handTo(Peer heir) {
        return shard.node()
                .peers()
                .runs(heir, shard.descriptor().groupId())
                .thenAcceptAsync(
                        running -> {
                            boolean appendsNothing =
                                    shard.state().isWitness() ? shard.view().leads() : isElectedButNotReady();
                            if (running == PeerCalls.Running.RUNS && appendsNothing) {
                                campaign.handTo(heir.id());
                            }
                        },
                        shard.node().executors().workers());
    }
}
