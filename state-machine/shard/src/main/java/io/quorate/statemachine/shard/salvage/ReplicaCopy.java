package io.quorate.statemachine.shard.salvage;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.shard.multimaster.CheckpointedStore;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.statemachine.store.apply.EntryMarks;
import io.quorate.statemachine.store.health.DiskGuard;
import io.quorate.statemachine.store.health.ReplicaHealth;
import io.quorate.statemachine.store.own.OwnStores;
import io.quorate.statemachine.store.own.UnreadableSaveException;
import io.quorate.statemachine.store.replica.ApplyFailedException;
import io.quorate.statemachine.store.replica.EntryHeldException;
import io.quorate.statemachine.store.replica.EntryJournal;
import io.quorate.statemachine.store.replica.EntryVerdicts;
import io.quorate.statemachine.store.replica.ExternalState;
import io.quorate.statemachine.store.replica.HeldWrites;
import io.quorate.statemachine.store.replica.LogBeginning;
import io.quorate.statemachine.store.replica.ReplicaStateMachine;
import io.quorate.statemachine.store.replica.StoredChain;
import io.quorate.statemachine.store.replica.outcome.OutcomeCheck;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.apply.SessionLimits;
import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.io.LinkedTrees;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryBatch;
import io.quorate.wal.log.LogVersions;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.UnsupportedVersionException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Copies a closed replica to the {@link SetAsideDirectory}, and replays its log there. The first gap ends the replay, and
 * the entries after it are only listed. The copy keeps the original files. Any failure other than damage ends it.
 * One thread uses an instance, once.
 */
public final class ReplicaCopy {
    /**
     * What a closed replica consists of.
     *
     * @param slots the directory of the entries that it kept for replication slots
     * @param marks the file that names its skipped entries
     */
    public record Parts(ShardDescriptor shard, ClosedGroup log, Path checkpoints, Path slots, Path marks) {}

    private final Parts parts;
    private final StateStoreFactory stores;
    private final Optional<Application> known;
    private long lastLsn;
    private boolean damaged;

    /** The newest checkpoint that is intact. */
    private Optional<Path> checkpoint = Optional.empty();

    private Optional<String> checkpointDamage = Optional.empty();
    private Optional<HeldWrites> held = Optional.empty();
    private String unread = "";

    /** An own state cannot roll back. The replay begins again without an entry that failed, or ends before a batch that cannot be finished. */
    private boolean again;

    private final Set<Lsn> failed = new HashSet<>();
    private long lastIndex = Long.MAX_VALUE;

    public ReplicaCopy(Parts parts, StateStoreFactory stores, Application application) {
        this(parts, stores, Optional.of(application));
    }

    /** Without its application, a replica is kept as its checkpoint and a list of the later entries. */
    public ReplicaCopy(Parts parts, StateStoreFactory stores, Optional<Application> application) {
        this.parts = parts;
        this.stores = stores;
        this.known = application;
    }

    /** Declares the replica damaged. Its files are then kept even if nothing can be read from them. */
    public ReplicaCopy damaged() {
        damaged = true;
        unread = "the replica is damaged, so writes may be missing";
        return this;
    }

    /** Stores what the replica holds with the copy, so that a live replica can later prove to cover it. */
    public ReplicaCopy holding(HeldWrites writes) {
        held = Optional.of(writes);
        return this;
    }

    /** Makes the copy durable; empty if the replica never held a write, so that nothing is kept. */
    public Optional<SetAsideReplica> to(SetAsideDirectory target, PeerId self, String reason, List<String> contacts)
            throws IOException {
        Path staging = target.stage();
        try {
            Path original = Files.createDirectory(staging.resolve("original"));
            parts.log().copyTo(original.resolve("log"));
            LinkedTrees.link(parts.checkpoints(), original.resolve("checkpoints"));
            LinkedTrees.link(parts.slots(), original.resolve("slots"));
            LinkedTrees.link(parts.marks(), original.resolve("marks"));
            Files.createDirectory(staging.resolve(SetAsideDirectory.STATE));
            replayWhatIsIntact(staging, parts.shard().isWitness(self));
            if (lastLsn == 0 && unread.isEmpty()) {
                return Optional.empty();
            }
            String id = parts.shard().shard() + "-" + self.node() + "-"
                    + UUID.randomUUID().toString().substring(0, 8);
            SetAsideReplica replica = new SetAsideReplica(
                    id, self.node().value(), SetAsideReplica.Source.of(parts.shard()), lastLsn, reason, unread);
            if (held.isPresent()) {
                SetAsideDirectory.writeHeld(staging, held.get());
            }
            target.publish(staging, new SetAsideDirectory.Manifest(replica, contacts));
            return Optional.of(replica);
        } catch (StateStoreException | UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            DurableFiles.deleteTree(staging);
        }
    }

    private void replayWhatIsIntact(Path staging, boolean witness) throws IOException {
        if (!witness) {
            chooseCheckpoint();
        }
        try {
            do {
                again = false;
                replay(staging, witness);
            } while (again);
        } catch (IOException | RuntimeException e) {
            if (DiskErrors.isDiskFull(e)
                    || !damaged && !DiskErrors.isDamage(e) && !UnreadableSaveException.isCauseOf(e)) {
                throw e;
            }
            unread = String.valueOf(e.getMessage());
            DurableFiles.deleteTree(staging.resolve("live"));
            if (parts.log() instanceof ClosedGroup.Ordered log) {
                try (OutputStream out = entriesIn(staging)) {
                    listUnapplied(log, -1, new SalvageLines(out), witness);
                }
            }
        }
    }

    private static OutputStream entriesIn(Path staging) throws IOException {
        return new BufferedOutputStream(Files.newOutputStream(staging.resolve(SetAsideDirectory.ENTRIES)));
    }

    /** If the record of skipped entries is damaged, they are applied like any other. */
    private EntryVerdicts verdicts() throws IOException {
        try {
            return EntryMarks.open(parts.marks());
        } catch (IOException | CorruptFormatException e) {
            if (!DiskErrors.isDamage(e)) {
                throw e;
            }
            unread = String.valueOf(e.getMessage());
            return EntryVerdicts.NONE;
        }
    }

    private void chooseCheckpoint() throws IOException {
        List<StateCheckpoint> all = new CheckpointStorage(parts.checkpoints()).list();
        for (int i = all.size() - 1; i >= 0 && checkpoint.isEmpty(); i--) {
            try {
                CheckpointStorage.verify(all.get(i).directory(), stores, bytes -> {});
                checkpoint = Optional.of(all.get(i).directory());
            } catch (IOException e) {
                if (!DiskErrors.isDamage(e)) {
                    throw e;
                }
                damaged = true;
                unread = e.getMessage();
                checkpointDamage = Optional.of(unread);
            }
        }
    }

    private void replay(Path staging, boolean witness) throws IOException {
        Path state = staging.resolve(SetAsideDirectory.STATE);
        Path live = staging.resolve("live");
        try (OutputStream out = entriesIn(staging)) {
            if (parts.log() instanceof ClosedGroup.Unordered log) {
                replay(log, state, live);
            } else if (witness) {
                listUnapplied((ClosedGroup.Ordered) parts.log(), -1, new SalvageLines(out), true);
            } else if (known.isEmpty()) {
                unread = "the node lacks its application, so the entries after its checkpoint are only listed";
                linkCheckpoint(state);
                long index = new CheckpointStorage(state)
                        .newest()
                        .map(StateCheckpoint::index)
                        .orElse(-1L);
                listUnapplied((ClosedGroup.Ordered) parts.log(), index, new SalvageLines(out), false);
            } else {
                replay((ClosedGroup.Ordered) parts.log(), state, live, new SalvageLines(out));
            }
        }
        DurableFiles.deleteTree(live);
    }

    private void linkCheckpoint(Path state) throws IOException {
        if (checkpoint.isPresent()) {
            LinkedTrees.link(checkpoint.get(), state.resolve(checkpoint.get().getFileName()));
        }
    }

    private void replay(ClosedGroup.Unordered log, Path state, Path live) throws IOException {
        linkCheckpoint(state);
        try (CheckpointedStore store = new CheckpointedStore(
                stores,
                live,
                state,
                new DiskGuard(state, 0),
                new ReplicaHealth(parts.shard().consensus()))) {
            store.restore();
            try {
                lastLsn = log.replay(store);
            } catch (IOException | CorruptFormatException e) {
                unread = String.valueOf(e.getMessage());
            }
            store.checkpoint();
        }
    }

    private void replay(ClosedGroup.Ordered log, Path state, Path live, SalvageLines lines) throws IOException {
        ShardDescriptor shard = parts.shard();
        Application application = known.orElseThrow();
        try (StateStore store = OwnStores.of(stores, application, shard).open(live, checkpoint)) {
            ReplicaStateMachine machine = new ReplicaStateMachine(
                    store,
                    new RecordingApplication(
                            OwnStores.bind(application, store), lines, failed, store instanceof ExternalState),
                    SessionLimits.FEATURE_LEVEL_1,
                    new LogBeginning(new LogVersions(1, shard.applyVersion()), shard.groupId(), shard.standby()),
                    verdicts(),
                    EntryJournal.NONE);
            machine.checkWith(OutcomeCheck.acceptingAll());
            held = held.map(writes -> writes.with(StoredChain.read(shard.groupId(), store)));
            int failures = failed.size();
            try {
                log.replay(
                        machine.position().index(), (epoch, index, payload) -> apply(machine, epoch, index, payload));
            } catch (IOException | CorruptFormatException | EntryHeldException | UnsupportedVersionException e) {
                unread = String.valueOf(e.getMessage());
                again = store instanceof ExternalState && machine.position().index() < lastIndex;
                lastIndex = machine.position().index();
            } catch (ApplyFailedException e) {
                again = store instanceof ExternalState && failed.size() > failures;
                if (!again) {
                    throw new IOException(e.getMessage(), e);
                }
            }
            if (again) {
                return;
            }
            Position end = store.position();
            if (!unread.isEmpty()) {
                listUnapplied(log, end.index(), lines, false);
            }
            lastLsn = end.lsn().value();
            if (end.index() >= 0) {
                store.checkpoint(state.resolve(CheckpointStorage.nameOf(end.term(), end.index())));
            }
        }
    }

    /** Each batch is stored by itself, so that a failure does not make the state machine apply, and record, earlier ones again. */
    private void apply(ReplicaStateMachine machine, long epoch, long index, Bytes payload) {
        if (index > lastIndex) {
            return;
        }
        if (index > machine.position().index() + 1) {
            throw new CorruptFormatException("the log lacks the entries from index "
                    + (machine.position().index() + 1) + " to " + (index - 1));
        }
        if (payload.isEmpty()) {
            machine.skip(epoch, index);
        } else {
            machine.apply(epoch, index, EntryBatch.decode(payload));
        }
        machine.commit();
    }

    /** A witness has no state to apply these entries to, and a damaged replica has none for those after a gap. */
    private void listUnapplied(ClosedGroup.Ordered log, long afterIndex, SalvageLines lines, boolean witness) {
        UnappliedEntries entries = new UnappliedEntries(lines, afterIndex, witness);
        try {
            log.replay(afterIndex, entries);
        } catch (IOException | CorruptFormatException e) {
            unread = String.valueOf(e.getMessage());
        }
        lastLsn += entries.count();
        if (!entries.describeSkipped().isEmpty()) {
            unread = entries.describeSkipped()
                    + checkpointDamage.map(what -> ", and " + what).orElse("");
        }
    }
}
