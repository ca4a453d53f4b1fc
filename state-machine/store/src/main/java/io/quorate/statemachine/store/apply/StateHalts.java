package io.quorate.statemachine.store.apply;

import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.own.UnreadableSaveException;
import io.quorate.statemachine.store.replica.outcome.OutcomeDiffersException;
import io.quorate.wal.log.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Halts a replica for a fault of its whole state, and not of one entry.
 *
 * @param name the replica's name for the log
 * @param told tells the group that the replica has halted
 */
record StateHalts(AppliedState state, ReplicaHealth health, Supplier<String> name, Runnable told) {
    private static final Logger log = LoggerFactory.getLogger(ReplicaDriver.class);

    void at(OutcomeDiffersException difference) {
        state.reader().refuseBecause(Optional.of(difference.getMessage()));
        health.park(new Lsn(state.appliedLsn().value()), state.appliedIndex().value() + 1, difference);
        log.error("[{}] halted: {}", name.get(), health.problem().orElseThrow());
        told.run();
    }

    void refuseIfUnreadable(Path checkpoint, boolean mayRelease) throws IOException {
        try {
            state.checkOpens(checkpoint, mayRelease);
        } catch (UnreadableSaveException e) {
            IOException refusal = new IOException("a received checkpoint cannot be opened: " + e.getMessage(), e);
            if (!health.isParked()) {
                log.error("[{}] halted: {}", name.get(), refusal.getMessage(), e);
            }
            health.park(
                    new Lsn(state.appliedLsn().value()), state.appliedIndex().value() + 1, refusal);
            told.run();
            throw refusal;
        }
    }

    /** The old state is closed and the received one did not open. Another checkpoint or a restart mends that. */
    void withoutState(Position at, Exception cause) {
        state.reader().refuseBecause(Optional.of("a received checkpoint cannot be opened: " + cause));
        health.park(at.lsn(), at.index() + 1, cause);
        log.error("[{}] halted: a received checkpoint cannot be opened", name.get(), cause);
        told.run();
    }

    /** Nothing is applied after a checkpoint that was not opened; a restart opens it. */
    boolean asClosing() {
        Position at = state.position();
        health.park(
                at.lsn(), at.index() + 1, new IOException("it closes while a query reads what a snapshot replaces"));
        return true;
    }

    boolean ifUnusable() {
        Optional<RuntimeException> unusable = state.unusable();
        unusable.ifPresent(e -> {
            health.park(state.position().lsn(), state.position().index() + 1, e);
            log.error("[{}] halted: {}", name.get(), e.getMessage());
        });
        return unusable.isPresent();
    }
}
