package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.app.Application;
import io.quorate.statemachine.shard.compare.ReplicaComparisons;
import io.quorate.statemachine.shard.salvage.ReplicaCopy;
import io.quorate.statemachine.shard.salvage.SetAsideDirectory;
import io.quorate.statemachine.shard.salvage.SetAsideReplica;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.statemachine.store.replica.HeldWrites;
import io.quorate.statemachine.store.replica.HeldWritesReader;
import io.quorate.statemachine.store.replica.LogChain;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.engine.ClosedGroup;
import io.quorate.wal.engine.ConsensusEngine;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.LinkedTrees;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.recovery.LogGap;
import io.quorate.wal.recovery.LogSalvage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and keeps the data of a closed replica, of which the cluster may lack some writes.
 *
 * @param contacts the addresses of the nodes that this one knows
 */
record LastCopies(HostSettings settings, HostDirectory directory, Supplier<List<String>> contacts) {

    private static final Logger log = LoggerFactory.getLogger(LastCopies.class);

    SetAsideDirectory kept() {
        return new SetAsideDirectory(settings.dataDirectory().toAbsolutePath().normalize());
    }

    /** Returns the ids under which damaged replicas of a shard were set aside. */
    List<String> ofDamageIn(ShardDescriptor shard) {
        return kept().list().stream()
                .filter(copy -> copy.stemsFromDamageIn(shard))
                .map(SetAsideReplica::id)
                .toList();
    }

    /** Returns what is left of a closed replica's log. */
    ClosedGroup logOf(ShardDescriptor shard, ConsensusEngine engine) throws IOException {
        if (engine.holds(shard.groupId()) || shard.consensus().isMultiMaster()) {
            return engine.closed(shard);
        }
        Path remains = directory.damagedEngine(shard.consensus().engine());
        return engine.storedIn(shard, remains).orElseGet(() -> new LostLog(remains));
    }

    /**
     * Reads what a closed Raft or Paxos replica holds, from the part of its log that it is not known to have applied.
     *
     * @param running its chain, if it was open until now
     */
    HeldWrites heldBy(ShardDescriptor shard, ConsensusEngine engine, Optional<LogChain> running) throws IOException {
        LogChain marked = ReplicaComparisons.lastApplied(directory.shardFiles(), shard.groupId())
                .map(LogChain::of)
                .orElse(LogChain.EMPTY);
        HeldWritesReader reader =
                new HeldWritesReader(running.orElse(marked), newestIn(directory.checkpointsOf(shard)));
        try {
            ((ClosedGroup.Ordered) logOf(shard, engine)).replay(reader.start(), reader);
        } catch (IOException e) {
            if (DiskErrors.isDiskFull(e)) {
                throw e;
            }
            log.warn("[{}/{}] its closed log cannot be read: {}", directory.self(), shard.shard(), e.toString());
            reader.skipped(new LogGap(LogGap.Kind.DAMAGED, 0, LogGap.UNKNOWN, e.toString(), Bytes.EMPTY));
        }
        return running.isPresent() ? reader.result().with(marked) : reader.result();
    }

    /** Returns what a set-aside copy holds; empty if that cannot be told. Release 0.3 has stored no record of it, so its log is read. */
    Optional<HeldWrites> heldByCopy(ShardDescriptor shard, ConsensusEngine engine, String id) throws IOException {
        Optional<HeldWrites> recorded = kept().heldBy(id);
        Path originals = kept().originalsOf(id);
        Optional<ClosedGroup.Ordered> stored = engine.storedIn(shard, originals.resolve("log"));
        if (recorded.isPresent() || stored.isEmpty()) {
            return recorded;
        }
        try {
            HeldWritesReader reader = new HeldWritesReader(LogChain.EMPTY, newestIn(originals.resolve("checkpoints")));
            stored.get().replay(reader.start(), reader);
            return Optional.of(reader.result()).filter(held -> reader.accountsForCheckpoint());
        } catch (IOException | CorruptFormatException e) {
            log.warn("[{}] the log of the copy {} cannot be read: {}", directory.self(), id, e.toString());
            return Optional.empty();
        }
    }

    private static Optional<HeldWrites.Place> newestIn(Path checkpoints) throws IOException {
        return new CheckpointStorage(checkpoints)
                .newest()
                .map(newest -> new HeldWrites.Place(newest.epoch(), newest.index()));
    }

    /** Copies a closed replica durably; empty if it holds no write. The caller may delete it only if this returns. */
    Optional<SetAsideReplica> keep(ShardDescriptor shard, ConsensusEngine engine, String reason) throws IOException {
        UUID group = shard.groupId();
        ReplicaCopy.Parts parts = new ReplicaCopy.Parts(
                shard,
                logOf(shard, engine),
                directory.checkpointsOf(shard),
                directory.committed(group),
                directory.marks(group));
        ReplicaCopy copy = new ReplicaCopy(parts, settings.stores(), applicationOf(shard));
        if (SetAsideReplica.Cause.of(reason) == SetAsideReplica.Cause.DAMAGE || !engine.holds(group)) {
            copy.damaged();
            if (parts.log() instanceof ClosedGroup.Ordered) {
                copy.holding(heldBy(shard, engine, Optional.empty()));
            }
        }
        Optional<SetAsideReplica> kept = copy.to(kept(), directory.self(), reason, contacts.get());
        if (SetAsideReplica.Cause.of(reason) == SetAsideReplica.Cause.TRANSFER) {
            kept.ifPresent(replica ->
                    log.info("[{}/{}] is set aside as {}: {}", directory.self(), shard.shard(), replica.id(), reason));
            return kept;
        }
        kept.ifPresent(replica -> log.error(
                "[{}/{}] the replica is set aside: {}; 'quorate salvage read {} --save FILE' saves its writes",
                directory.self(),
                shard.shard(),
                reason,
                replica.id()));
        return kept;
    }

    private Optional<Application> applicationOf(ShardDescriptor shard) {
        try {
            return Optional.of(settings.newApplication(shard.application()));
        } catch (IllegalArgumentException unknown) {
            return Optional.empty();
        }
    }

    /** Stands for a log that its engine no longer has. The remains are those of a damaged shared log, which that engine cannot read. */
    private record LostLog(Path remains) implements ClosedGroup.Ordered {
        @Override
        public void copyTo(Path target) throws IOException {
            LinkedTrees.link(remains, target);
        }

        @Override
        public void replay(long afterIndex, LogSalvage.Entries into) throws IOException {
            LogGap.Kind kind = Files.notExists(remains) ? LogGap.Kind.MISSING : LogGap.Kind.DAMAGED;
            into.skipped(new LogGap(kind, afterIndex + 1, LogGap.UNKNOWN, "the whole log", Bytes.EMPTY));
        }
    }
}
