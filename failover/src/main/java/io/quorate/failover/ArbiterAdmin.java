package io.quorate.failover;

import static io.quorate.statemachine.cluster.protocol.AdminOperation.EMPTY;

import io.quorate.failover.arbiter.ArbiterProtocol;
import io.quorate.failover.arbiter.core.GuardStage;
import io.quorate.failover.procedure.calls.ArbiterCalls;
import io.quorate.statemachine.cluster.protocol.HandOverPlan;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.topology.api.Stable;
import io.quorate.wal.log.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Manages the arbiters of one cluster's shards. The nodes of all three sites must run {@link Failover}. Methods block, fail with an
 * {@code AdminException}, and may be repeated after any failure.
 */
@Stable
public final class ArbiterAdmin {
    private final ClusterAdmin admin;
    private final ClusterCalls calls;

    private ArbiterAdmin(ClusterAdmin admin) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
    }

    /** Uses the connections and the timeout of {@code admin}, for as long as that is open. */
    public static ArbiterAdmin of(ClusterAdmin admin) {
        return new ArbiterAdmin(admin);
    }

    /**
     * Gives a primary and its attached standby an arbiter, in place of any earlier one. All three sites must answer.
     *
     * @return the status once it has no problems, or at the timeout
     */
    public ArbiterStatus set(ShardId primary, ArbiterSettings settings) {
        HandOverPlan.Arbiter arbiter = new HandOverPlan.Arbiter(
                settings.addresses(),
                settings.shard(),
                settings.slot(),
                settings.promoteAfter().toMillis());
        return new ArbiterCalls(calls).set(primary, arbiter, () -> status(primary), ArbiterStatus::problems);
    }

    /** Returns the state of a primary or a standby; empty if it has no arbiter. */
    public Optional<ArbiterStatus> status(ShardId shard) {
        ArbiterProtocol.Status answer = calls.onLeader(ArbiterProtocol.STATUS, new ArbiterCalls.Query(shard, true));
        return answer.stage()
                .map(stage -> new ArbiterStatus(
                        state(stage, answer),
                        new ArbiterSettings(
                                answer.addresses().orElseThrow(),
                                answer.arbiterShard().orElseThrow(),
                                answer.slot().orElseThrow(),
                                answer.promoteAfterMillis().orElseThrow()),
                        answer.silenceMillis().orElse(Duration.ZERO),
                        answer.lagEntries().orElse(0L),
                        answer.problems().orElse(List.of())));
    }

    /** Removes the arbiter, at either side; the other side follows. A primary needs an answer from its standby or from its arbiter. */
    public void remove(ShardId shard) {
        calls.onLeader(ArbiterCalls.REMOVE, new ArbiterCalls.Remove(shard, false));
    }

    /** As {@link #remove}, but a primary needs no answer. If its standby was or will be promoted, both sides take writes. */
    public void forceRemove(ShardId shard) {
        calls.onLeader(ArbiterCalls.REMOVE, new ArbiterCalls.Remove(shard, true));
    }

    /**
     * Promotes a standby now. If it has an arbiter, that must answer, and the primary is fenced first. A promotion that has the arbiter's
     * vote continues even if this call fails.
     *
     * @return the last entry that the shard has of its old primary
     */
    public Lsn promote(ShardId standby) {
        long deadline = calls.deadline();
        calls.onLeader(standby, ArbiterProtocol.TAKE_OVER, new LogOps.Of(standby), deadline);
        calls.eventually(deadline, "the end of the primary's lease", () -> {
            if (status(standby)
                    .filter(status -> status.state() == ArbiterStatus.State.PROMOTING)
                    .isPresent()) {
                throw new AdminException(
                        AdminError.INDETERMINATE,
                        "standby " + standby + " will be promoted once its primary's lease has ended");
            }
            return EMPTY;
        });
        return new Lsn(admin.typed().promoteStandby(standby).lsn() - 1);
    }

    private static ArbiterStatus.State state(GuardStage stage, ArbiterProtocol.Status answer) {
        if (stage != GuardStage.PRIMARY) {
            return stage == GuardStage.WATCHING ? ArbiterStatus.State.WATCHING : ArbiterStatus.State.PROMOTING;
        }
        if (answer.standby().orElse(false)) {
            return ArbiterStatus.State.DEMOTED;
        }
        return answer.fenced().orElse(false) ? ArbiterStatus.State.FENCED : ArbiterStatus.State.LEASED;
    }
}
