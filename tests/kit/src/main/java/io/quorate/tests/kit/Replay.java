package io.quorate.tests.kit;

import io.quorate.statemachine.app.Application;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.Bytes;
import java.util.List;

/** Takes one replica through a history that a leader has written. */
final class Replay implements AutoCloseable {
    private final History history;
    private final DrivenReplica replica;
    private Application instance;

    Replay(Subject subject, History history) {
        this(subject, history, subject.newInstance());
    }

    Replay(Subject subject, History history, Application instance) {
        this.history = history;
        this.instance = instance;
        this.replica = subject.open(instance, history.firstVersion());
    }

    DrivenReplica replica() {
        return replica;
    }

    int nextBatch() {
        return replica.nextIndex();
    }

    boolean hasNext() {
        return nextBatch() < history.size();
    }

    /** Makes the same calls of the application for the next batch as the leader did. */
    Observation nextAsLeader() {
        History.Step step = history.steps().get(nextBatch());
        for (Bytes command : step.checked()) {
            DrivenLeader.objection(replica, command);
        }
        return commit(apply(), step.asked());
    }

    /** Applies the next batch without committing it. */
    List<AppendOutcome> apply() {
        return BrokenRule.applying(
                replica, () -> replica.apply(history.steps().get(nextBatch()).batch()));
    }

    /** Applies and commits all batches up to this one, and returns the replica. */
    DrivenReplica through(int batch) {
        while (nextBatch() <= batch) {
            apply();
        }
        replica.commit();
        return replica;
    }

    Observation commit(List<AppendOutcome> outcomes, List<Bytes> queries) {
        replica.commit();
        return Observation.of(replica, outcomes, queries);
    }

    /** @param published false for a checkpoint that a crash has interrupted before its last step */
    void checkpoint(boolean published) {
        BrokenRule.saving(instance, () -> {
            replica.checkpoint(published);
            return replica;
        });
    }

    /** Opens the last checkpoint with another instance. The history goes on from there. */
    void crash(Application next) {
        instance = next;
        BrokenRule.saving(next, () -> {
            replica.reopen(next);
            return replica;
        });
    }

    @Override
    public void close() {
        replica.close();
    }
}
