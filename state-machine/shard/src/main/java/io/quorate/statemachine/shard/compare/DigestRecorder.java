package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.shard.period.Bookmark;
import io.quorate.statemachine.store.apply.AppliedState;
import io.quorate.statemachine.store.apply.StatePins;
import io.quorate.statemachine.store.replica.outcome.RecordedState;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.UnsupportedVersionException;
import io.quorate.wal.ship.OutcomeDigest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the digest of an own state while it changes, so that a replay after a kill can be compared with it. The outcomes of an own state
 * do not cover its writes. One thread calls {@link #recordIfDue}, and the digests run on the replica's lane for them.
 */
final class DigestRecorder {
    private static final Logger log = LoggerFactory.getLogger(DigestRecorder.class);

    /** Digests take at most one part in this many of the time, because writes may wait for them. */
    private static final int REST_FACTOR = 200;

    /** The rest after a larger state's digest would outlast the next save, from which a replay begins. */
    private static final long MAX_SAVE_BYTES = 16 << 20;

    /** A pin that is made in the middle of a batch gets its snapshot at the end of that batch. */
    private static final long BATCH_WAIT_NANOS = 50_000_000;

    private static final long POLL_NANOS = 200_000;

    private final ComparedReplica replica;
    private final AppliedState state;
    private final Bookmark file;

    private CompletableFuture<Void> recording = CompletableFuture.completedFuture(null);
    private volatile long dueNanos = System.nanoTime();
    private volatile long triedLsn;

    /** Must be called before the state is opened. */
    DigestRecorder(ComparedReplica replica, AppliedState state, Bookmark file) {
        this.replica = replica;
        this.state = state;
        this.file = file;
        try {
            Optional.of(file.read())
                    .filter(bytes -> !bytes.isEmpty())
                    .map(RecordedState::decode)
                    .filter(recorded ->
                            recorded.buildVersion() == state.application().version())
                    .ifPresent(state.outcomes()::expect);
        } catch (UnsupportedVersionException e) {
            log.info(
                    "[{}] the replay is not compared with a digest of a later release: {}",
                    replica.name(),
                    e.getMessage());
        }
    }

    void recordIfDue(long nowNanos) {
        if (recording.isDone() && nowNanos - dueNanos >= 0 && state.outcomes().mayRecordAfter(triedLsn)) {
            recording = CompletableFuture.runAsync(this::recordAndRest, replica.ownScans);
        }
    }

    private void recordAndRest() {
        long began = System.nanoTime();
        try {
            if (state.checkpoints().newestBytes() <= MAX_SAVE_BYTES
                    && replica.pins
                            .ownState()
                            .filter(own -> own.backoff().allows(began) && !own.isBeingQueried())
                            .isPresent()) {
                record(began + BATCH_WAIT_NANOS);
            }
        } catch (RuntimeException e) {
            log.debug("[{}] the digest of its state is not recorded: {}", replica.name(), e.toString());
        }
        long ended = System.nanoTime();
        dueNanos = ended + REST_FACTOR * (ended - began);
    }

    private void record(long deadlineNanos) {
        try (StatePins.Pin pin = replica.pins.at(0)) {
            while (pin.position().isEmpty() && deadlineNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(POLL_NANOS);
            }
            pin.position().ifPresent(position -> {
                triedLsn = position.lsn().value();
                for (OutcomeDigest after : state.outcomes().between(triedLsn, triedLsn)) {
                    pin.scan(Bytes.EMPTY, Optional.empty(), (key, digest) -> write(after, digest), bytes -> {});
                }
            });
        }
    }

    private boolean write(OutcomeDigest after, Bytes digest) {
        if (!replica.health.isClosing()) {
            file.write(new RecordedState(after, state.application().version(), digest).encode());
        }
        return false;
    }
}
