package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.cluster.ship.StandbyShippers;
import io.quorate.statemachine.node.lineage.HostedView;
import io.quorate.statemachine.node.lineage.LineageKeeper;
import io.quorate.statemachine.node.lineage.core.Successor;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.statemachine.store.hosted.LogFork;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.ship.Compression;
import java.util.Optional;

/** Both sides of the call that finds where a former primary's log left that of its successor. Blocking. */
public final class ForkOperations {

    private ForkOperations() {}

    /** Answers {@code {shard}} with {@code common} and {@code doubt?}, on the former primary's leader. */
    static LogOps.Fork answer(ManagedShard shard, StandbyShippers shippers, Optional<LineageKeeper> lineage) {
        VersionOperations.checkLeads(shard);
        if (hasYielded(shard, lineage)) {
            return new LogOps.Fork(
                    Lsn.ZERO, Optional.of("it was demoted, and no promotion tells where they part"), false);
        }
        Optional<Successor> successor = successorOf(shard, lineage);
        Lsn promotion = shard.shipping()
                .standing()
                .fork()
                .orElseThrow(() -> noSuccessor(shard.descriptor().shard()));
        try {
            LogFork fork = shippers.findFork(shard, promotion, successor.map(ForkOperations::targetOf));
            boolean removed = successor.filter(it -> !it.intact()).isPresent();
            return successor
                    .filter(it -> it.common().compareTo(fork.common()) < 0)
                    .map(it -> new LogOps.Fork(
                            it.common(), Optional.of(it.side() + " has left this log on another timeline"), removed))
                    .orElse(new LogOps.Fork(fork.common(), fork.doubt(), removed));
        } catch (ReadUnavailableException e) {
            throw new AdminException(AdminError.NOT_LEADER, e.getMessage(), e);
        }
    }

    /** Answers on the former primary's leader. */
    static LogOps.Held held(ManagedShard shard, Lsn last, StandbyShippers shippers, Optional<LineageKeeper> lineage) {
        VersionOperations.checkLeads(shard);
        if (last.equals(Lsn.ZERO) && hasYielded(shard, lineage)) {
            boolean proven = lineage.orElseThrow().hasWritableRival(new HostedView(shard));
            return new LogOps.Held(proven, proven ? "" : "no other side answers that it takes writes", false);
        }
        Optional<Successor> successor = successorOf(shard, lineage);
        try {
            Optional<String> objection = shippers.checkSuccessor(shard, last, successor.map(ForkOperations::targetOf));
            return new LogOps.Held(
                    objection.isEmpty(),
                    objection.orElse(""),
                    successor.filter(Successor::removed).isPresent());
        } catch (ReadUnavailableException e) {
            throw new AdminException(AdminError.NOT_LEADER, e.getMessage(), e);
        }
    }

    /** Such a shard saves all that it has, so the other side need not prove that it holds any entry. */
    private static boolean hasYielded(ManagedShard shard, Optional<LineageKeeper> lineage) {
        return lineage.filter(keeper -> keeper.hasYielded(new HostedView(shard)))
                .isPresent();
    }

    private static Optional<Successor> successorOf(ManagedShard shard, Optional<LineageKeeper> lineage) {
        return lineage.flatMap(
                keeper -> keeper.neighborsOf(new HostedView(shard)).successor());
    }

    private static ShipTarget targetOf(Successor successor) {
        return new ShipTarget(
                successor.addresses(), Optional.of(successor.side().shard()), Compression.NONE);
    }

    public static LogFork ask(ClusterCalls calls, ShardId shard) {
        LogOps.Fork fork = calls.onLeader(LogOps.FORK, new LogOps.Of(shard));
        return new LogFork(fork.common(), fork.doubt(), fork.successorRemoved());
    }

    private static AdminException noSuccessor(ShardId shard) {
        return new AdminException(
                AdminError.REFUSED, "no standby took the place of shard " + shard + " as far as it knows");
    }
}
