package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.shard.ShardContext;
import io.quorate.statemachine.shard.log.CommittedLog;
import io.quorate.statemachine.shard.write.TimerFiring;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.topology.Peer;
import io.quorate.wal.log.ReplicaProblem;
import java.util.List;
import java.util.Optional;

/** Chooses the one problem that a replica of a Raft or Paxos shard reports. */
final class WorstProblem {
    private WorstProblem() {}

    static Optional<ReplicaProblem> of(
            ShardContext shard, CommittedLog committed, TimerFiring timers, List<Peer> peers) {
        DiskGuard disk = shard.node().disk();
        return shard.health()
                .failure()
                .or(() -> committed
                        .problem()
                        .or(shard.group()::problem)
                        .or(() -> wrongRole(shard, peers))
                        .map(ReplicaProblem::failed))
                .or(() -> shard.isClosed()
                        ? Optional.of(new ReplicaProblem(ReplicaProblem.Kind.CLOSED, shard.closed()))
                        : Optional.empty())
                .or(() -> disk.isFull() ? Optional.of(ReplicaProblem.diskFull(disk.message())) : Optional.empty())
                .or(() -> shard.state().facts().standing().problem().map(ReplicaProblem::failed))
                .or(() -> shard.group().followerProblem().map(ReplicaProblem::warning))
                .or(shard.health()::noticed)
                .or(() -> shard.health().logDemand().problem().map(ReplicaProblem::warning))
                .or(() -> timers.problem().map(ReplicaProblem::warning));
    }

    private static Optional<String> wrongRole(ShardContext shard, List<Peer> peers) {
        return peers.stream()
                .filter(peer -> peer.id().equals(shard.node().self())
                        && peer.role().holdsData() == shard.state().isWitness())
                .findFirst()
                .map(peer -> "is a " + peer.role()
                        + " for the others, and was not opened as one; remove it and add it again");
    }
}
