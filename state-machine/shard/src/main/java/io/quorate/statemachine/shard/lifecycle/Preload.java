package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.client.concurrent.SharedUse;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateDigest;
import io.quorate.statemachine.store.StateSnapshot;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StateCopy;
import io.quorate.statemachine.store.replica.outcome.OutcomeDiffersException;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.FollowedLog.Standing;
import io.quorate.wal.ship.ShipAnswer;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that one member makes before its shard is founded: it applies what a standby would be sent, by the same code, with no consensus
 * and no log. Nothing of it is durable before {@link #seal}. Thread-safe; records and seals one at a time, and each blocks.
 */
final class Preload {
    private static final Logger log = LoggerFactory.getLogger(Preload.class);

    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(5);

    /** An upper estimate of what a store holds in memory while it is loaded. */
    static final long MAX_UNWRITTEN_BYTES = 128 << 20;

    /** A restore that has sent nothing for this long has probably ended. */
    private static final long CLAIM_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

    private final SharedUse use = new SharedUse();
    private final AtomicBoolean storeOpen = new AtomicBoolean(true);
    private final ShardDescriptor descriptor;
    private final StateStore store;
    private final ReplicaStateMachine replica;
    /** Stands in for that of a Raft log, and stays above that of a seal. */
    private long index = FirstState.INDEX;

    private long receivedBytes;

    /** Guarded by the table's lock. */
    private Optional<String> claimedFor = Optional.empty();

    private volatile long usedAtNanos;
    private volatile boolean working;

    /** Why it takes nothing any more. */
    private volatile Optional<String> ended = Optional.empty();

    /** @param store empty; closed with this */
    Preload(ShardDescriptor descriptor, Application application, StateStore store) {
        this.descriptor = descriptor;
        this.store = store;
        this.replica = new ReplicaStateMachine(
                store,
                application,
                SessionLimits.FEATURE_LEVEL_1,
                new LogBeginning(new LogVersions(1, descriptor.applyVersion()), descriptor.groupId(), true),
                EntryVerdicts.NONE,
                EntryJournal.NONE);
    }

    ShardDescriptor descriptor() {
        return descriptor;
    }

    synchronized LogVersions versions() {
        return replica.versions();
    }

    boolean hasEnded() {
        return ended.isPresent();
    }

    /** As {@link PreloadTable#claim}. It does not wait for a record that is being applied. */
    boolean claim(String source, long nowNanos) {
        boolean active = working || nowNanos - usedAtNanos < CLAIM_TIMEOUT_NANOS;
        if (active && claimedFor.filter(other -> !other.equals(source)).isPresent()) {
            return false;
        }
        usedAtNanos = nowNanos;
        claimedFor = Optional.of(source);
        return true;
    }

    private void endWork() {
        usedAtNanos = System.nanoTime();
        working = false;
        use.exit();
    }

    /** Answers as a standby does, but before anything is on disk. What cannot be applied ends it. */
    synchronized ShipAnswer take(LogRecord record) {
        if (record.kind() != EntryKind.SHIPPED && record.kind() != EntryKind.STATE) {
            return ShipAnswer.refused(RejectReason.INVALID, "a record of kind " + record.kind() + " is not shipped");
        }
        if (ended.isEmpty() && use.enter()) {
            try {
                working = true;
                receivedBytes += record.length();
                return answer(apply(record));
            } catch (OutcomeDiffersException e) {
                ended = Optional.of("shard " + descriptor.shard() + " cannot be restored: " + e.getMessage()
                        + ". Restore it with the build that answered. If that was a later one, first restore with --to-lsn "
                        + (e.firstLsn() - 1)
                        + " --pause, then deploy it, and repeat with --resume. If it is gone, pass --accept");
            } catch (RuntimeException | Error e) { // as a replica, which parks
                log.error("[{}] cannot be preloaded", descriptor.shard(), e);
                ended = Optional.of("shard " + descriptor.shard() + " cannot be preloaded: " + e.getMessage());
            } finally {
                endWork();
            }
        }
        return ShipAnswer.refused(RejectReason.INVALID, ended.get());
    }

    /** Estimates how much the store has still to write to the disk. */
    synchronized long unwrittenBytes() {
        if (ended.isPresent() || !use.enter()) {
            return 0;
        }
        try {
            return Math.min(MAX_UNWRITTEN_BYTES, Math.max(0, receivedBytes - store.diskBytes()));
        } finally {
            use.exit();
        }
    }

    /** Closes it as {@link #close} does, and gives this reason to later senders. */
    boolean giveUp(String reason) {
        ended = ended.or(() -> Optional.of(reason));
        return close();
    }

    private AppendOutcome apply(LogRecord record) {
        if (record.kind() == EntryKind.STATE) {
            StateCopy.checkReceived(ShippedState.decode(record.payload()));
        }
        EntryBatch batch = new EntryBatch(descriptor.cluster(), descriptor.generation(), 0, List.of(record));
        AppendOutcome outcome = replica.apply(FirstState.TERM, ++index, batch).get(0);
        replica.commit();
        if (record.kind() == EntryKind.STATE && !replica.standing().copying()) {
            replica.checkVersions(); // Otherwise the shard would be created, and then halt.
        }
        return outcome;
    }

    private ShipAnswer answer(AppendOutcome outcome) {
        Optional<Rejected> refusal = outcome instanceof Rejected rejected ? Optional.of(rejected) : Optional.empty();
        Standing now = replica.standing();
        return new ShipAnswer(
                refusal.map(Rejected::reason),
                refusal.map(Rejected::message).orElse(""),
                "",
                replica.position().lsn(),
                0,
                now.copying(),
                now.history());
    }

    /**
     * Makes what it has durable, in place of what an earlier seal did. It may be sent more afterwards.
     *
     * @return its fingerprint
     */
    synchronized String seal(FirstState into) throws IOException {
        if (ended.isPresent() || !use.enter()) {
            throw new IOException(ended.orElseThrow());
        }
        try {
            working = true;
            return sealInto(into);
        } finally {
            endWork();
        }
    }

    private String sealInto(FirstState into) throws IOException {
        if (replica.standing().copying()) {
            throw new IOException("shard " + descriptor.shard() + " has only a part of a state");
        }
        Position at = replica.position();
        store.write(
                new StateBatch(), new Position(at.lsn(), FirstState.TERM, FirstState.INDEX, at.clusterTimeMillis()));
        String fingerprint = fingerprint();
        // A gossip replica's later checkpoints all have term 0, and must count as newer than this one.
        into.write(store, fingerprint, descriptor.consensus().isMultiMaster() ? 0 : FirstState.TERM);
        return fingerprint;
    }

    /**
     * All but the application's data, which follow from it as on any replica: the log's history and the checksum of its last entry, the state
     * that was copied first, versions, skipped entries, and writer sessions.
     */
    private String fingerprint() {
        try (StateSnapshot state = store.snapshot()) {
            Position at = state.position();
            return at.lsn().value() + "/" + at.clusterTimeMillis() + "/"
                    + StateDigest.of(state, Keyspace.SYSTEM).sha256().substring(0, 32) + "/"
                    + StateDigest.of(state, Keyspace.SESSIONS).sha256().substring(0, 32);
        }
    }

    /** False if what is under way has not ended within seconds: the store is closed behind that. May be repeated. */
    boolean close() {
        ended = ended.or(() -> Optional.of("shard " + descriptor.shard() + " is not being preloaded here any more"));
        return use.close(CLOSE_PATIENCE, this::closeStore);
    }

    private void closeStore() {
        if (storeOpen.getAndSet(false)) {
            store.close();
        }
    }
}
