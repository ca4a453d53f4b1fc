package io.quorate.failover.arbiter;

import io.quorate.failover.arbiter.core.GuardStage;
import io.quorate.failover.arbiter.core.GuardTerms;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.ship.ShipTarget;
import io.quorate.statemachine.node.ops.VersionOperations;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.ShardFencing;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.ShardGuard;
import io.quorate.wal.slot.Slot;
import java.util.Optional;
import java.util.OptionalLong;

/** A replica on this node, seen as a primary or a standby. Blocking; failures are {@code AdminException}s. */
record GuardedShard(ManagedShard replica) {
    ShardId name() {
        return replica.descriptor().shard();
    }

    Standing standing() {
        return replica.shipping().standing();
    }

    ShardFencing fencing() {
        return replica.shipping().fencing();
    }

    boolean leads() {
        return replica.status().leads();
    }

    /** Returns the terms that this replica has applied. */
    Optional<GuardTerms> terms() {
        return GuardTerms.of(standing().guard());
    }

    /** Reads the terms linearizably, which a deposed leader cannot. */
    Optional<GuardTerms> confirmedTerms() {
        ArbiterProtocol.await(fencing().catchUp(ArbiterProtocol.POLL_TIMEOUT));
        return terms();
    }

    /**
     * Reads the terms for a lease or a report. A leader that has applied its predecessors' entries has also applied all that anyone has
     * acted on, because only leaders act on terms. It therefore does not wait for the entry that it is applying, which may take minutes.
     */
    Optional<GuardTerms> termsInForce() {
        OptionalLong epoch = fencing().readyEpoch();
        if (epoch.isPresent()) {
            confirmLeader();
            if (epoch.equals(fencing().readyEpoch())) {
                return terms();
            }
        }
        return confirmedTerms();
    }

    void confirmLeader() {
        ArbiterProtocol.await(fencing().confirmLeader(ArbiterProtocol.POLL_TIMEOUT));
    }

    /** Returns true if this leader has applied its predecessors' entries, or does so within the time of a poll. */
    boolean becomesReady() {
        return fencing().readyEpoch().isPresent()
                || ArbiterProtocol.await(
                        fencing().catchUp(ArbiterProtocol.POLL_TIMEOUT).handle((done, failure) -> failure == null));
    }

    /** Changes the guard if it is the expected one. It is no failure if another caller has made the same change. */
    void swap(ShardGuard expected, ShardGuard next) {
        if (expected.equals(next)) {
            return;
        }
        AppendOutcome outcome = ArbiterProtocol.await(
                fencing().change(new ShardGuard.Swap(expected, next), ArbiterProtocol.CHANGE_TIMEOUT));
        if (!standing().guard().equals(next)) {
            VersionOperations.committed(outcome, "the guard of shard " + name() + " was changed");
        }
    }

    /** Returns the guard that a change must expect if the shard has no terms. */
    ShardGuard guardWithoutTerms() {
        return standing().guard().equals(ShardGuard.IN_DOUBT) ? ShardGuard.IN_DOUBT : ShardGuard.ABSENT;
    }

    void advance(GuardTerms terms, GuardStage next) {
        swap(terms.guard(), terms.at(next).guard());
    }

    /** Returns where a slot ships to, if it is active and a standby's. */
    Optional<ShipTarget> activeTarget(String name) {
        return replica.slots().stream()
                .map(SlotStatus::slot)
                .filter(slot -> slot.name().equals(name) && slot.condition() == Slot.Condition.ACTIVE)
                .map(Slot::target)
                .filter(target -> !target.isEmpty() && !ArchiveTarget.isOne(target))
                .map(ShipTarget::parse)
                .findFirst();
    }

    /** Returns why this standby should not fence its primary, since it could not take over. */
    Optional<String> unfitness() {
        return standing().copying()
                ? Optional.of("its copy of the state is incomplete")
                : fencing().appendProblem();
    }
}
