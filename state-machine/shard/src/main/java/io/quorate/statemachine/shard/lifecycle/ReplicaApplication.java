package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.app.MigrationStage;
import io.quorate.statemachine.shard.write.ShardAppends;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.hosted.RequestTotals;
import io.quorate.statemachine.store.hosted.ShardApplication;
import io.quorate.statemachine.store.replica.NamedKeys;
import io.quorate.wal.log.Lsn;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The {@link ShardApplication} of one replica. */
record ReplicaApplication(AppliedState state, ShardAppends appends) implements ShardApplication {
    @Override
    public Application instance() {
        return state.application();
    }

    @Override
    public boolean leads() {
        return appends.isCurrent() && !state.facts().standing().standby();
    }

    @Override
    public int featureLevel() {
        return state.facts().versions().featureLevel();
    }

    @Override
    public Optional<MigrationStage> migration() {
        return leads() ? Optional.of(state.facts().migration()) : Optional.empty();
    }

    @Override
    public Optional<Inspectable.Report> inspection() {
        return leads() ? state.reader().inspection() : Optional.empty();
    }

    @Override
    public List<RequestTotals> requestTotals() {
        return appends.requests().totals();
    }

    @Override
    public List<String> failingRequests(long nowNanos) {
        return Stream.of(
                        appends.requests().failing(nowNanos).stream(),
                        appends.failingCheck(nowNanos).stream(),
                        state.reader().failing(nowNanos).stream())
                .flatMap(problems -> problems)
                .toList();
    }

    @Override
    public List<String> upgradeObjections(int from, int to) {
        return state.reader().upgradeObjections(from, to);
    }

    @Override
    public boolean namesKeys() {
        return NamedKeys.areNamedBy(instance());
    }

    @Override
    public Optional<Integer> oldestNeededVersion() {
        return state.isWitness() ? Optional.empty() : Optional.of(state.oldestNeededVersion());
    }

    @Override
    public int applyVersionAfter(Lsn lsn) {
        return state.applyVersionAfter(lsn);
    }
}
