package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.client.concurrent.PeriodicWork;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.shard.lifecycle.DifferingReplicas;
import io.quorate.statemachine.shard.lifecycle.ShardHost;
import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.replica.outcome.OutcomeDiffersException;
import io.quorate.wal.log.Lsn;
import java.util.HashSet;
import java.util.Set;

/**
 * Records a possible loss for each replica whose outcomes may have been acknowledged, while its shard has gone on with others. The replica's own
 * finding would end as soon as a repair or the failover replaces it.
 */
public final class DisputedOutcomes {
    private static final long CHECK_MILLIS = 2000;

    private final ShardHost host;
    private final LossRecorder losses;

    /** An acknowledged loss is not recorded again. One check runs at a time. */
    private final Set<String> recorded = new HashSet<>();

    private DisputedOutcomes(ShardHost host, LossRecorder losses) {
        this.host = host;
        this.losses = losses;
    }

    /** Checks the host's replicas until it is closed. A halted replica is never idle. */
    public static void watch(ShardHost host, LossRecorder losses) {
        PeriodicWork.handOff(
                host.executors().scheduler(),
                host.executors().workers(),
                "the check for disputed outcomes",
                new DisputedOutcomes(host, losses)::check,
                CHECK_MILLIS);
    }

    private void check() {
        for (ManagedShard replica : host.served().active()) {
            new DifferingReplicas(host)
                    .of(replica.descriptor().groupId())
                    .filter(OutcomeDiffersException::isDisputed)
                    .map(found -> LossOps.ofOutcomes(
                            replica.descriptor(), new Lsn(found.firstLsn()), System.currentTimeMillis()))
                    .filter(loss -> !recorded.contains(loss.id()))
                    .ifPresent(this::record);
        }
    }

    private void record(PossibleLoss loss) {
        losses.record(loss);
        recorded.add(loss.id());
    }
}
