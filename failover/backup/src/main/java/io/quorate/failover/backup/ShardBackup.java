package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.Protection;
import io.quorate.failover.backup.BackupManifest.SavedFile;
import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.failover.backup.BackupManifest.SavedState;
import io.quorate.statemachine.cluster.admin.DiskRoom;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.HandOverOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.NodeOps;
import io.quorate.statemachine.cluster.protocol.ShardOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.ship.ArchiveTarget;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.node.ops.ProtectionLapses;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchiveDamagedException;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.archive.ArchiveStore;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.merge.MergeQuery;
import io.quorate.wal.merge.MergeRead;
import io.quorate.wal.merge.MergeResult;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects;
import io.quorate.wal.stripe.UserFiles;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Copies one shard's state, and then its striped files, to a path of a backup. */
final class ShardBackup {
    /** No node has this application, so {@code quorate restore} cannot mistake such an archive for one of a {@code kv} shard. */
    private static final String GOSSIP_STATE = "gossip-state";

    private final ClusterAdmin admin;
    private final ClusterCalls calls;
    private final BackupFolder backup;
    private final String path;
    private final BackupReport report;
    private final boolean layered;
    private final BackupBase base;
    private Optional<RouteCut> cut = Optional.empty();

    /**
     * @param layered whether the backup is a scheduled one
     */
    ShardBackup(
            ClusterAdmin admin,
            BackupFolder backup,
            String path,
            BackupReport report,
            boolean layered,
            BackupBase base) {
        this.layered = layered;
        this.base = base;
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.backup = backup;
        this.path = path;
        this.report = report;
    }

    /** Returns the application that the archive of a shard's state names. */
    static String applicationOf(ShardDescriptor shard) {
        return shard.consensus().isMultiMaster() ? GOSSIP_STATE : shard.application();
    }

    /** Takes the state from a cut if that has fixed it. A damaged base then fails the copy, because such a state can be read only once. */
    ShardBackup from(Optional<RouteCut> fixed) {
        cut = fixed;
        return this;
    }

    SavedShard copy(ShardId name) throws IOException {
        ReplicaStatus status = calls.awaitReadyLeader(name, calls.deadline());
        ShardDescriptor shard = status.descriptor().orElseThrow().withPeers(status.peers());
        long replicaBytes = new DiskRoom(calls)
                .spaces()
                .of(status.address(), name)
                .map(NodeOps.Space::copyBytes)
                .orElse(0L);
        if (status.isMultiMaster()) {
            return new SavedShard(
                    shard,
                    false,
                    copyGossipState(shard).map(saved -> saved.ofReplica(replicaBytes)),
                    List.of(),
                    Optional.empty(),
                    List.of(),
                    protectionOf(name, List.of(), List.of()));
        }
        Optional<SavedState> state = copyState(
                        shard, () -> calls.locateLeader(shard).address())
                .map(saved -> withChain(saved, name).ofReplica(replicaBytes));
        StripedObjects.Listing objects = calls.onLeader(
                        LogOps.OBJECTS,
                        new LogOps.ObjectQuery(name, shard.groupId().toString(), Optional.empty(), true))
                .listing();
        List<AdminReplies.SlotInfo> slots = admin.typed().slots(name);
        return new SavedShard(
                shard,
                status.isStandby(),
                state,
                copyFiles(shard, UserFiles.of(objects)),
                objects.tiering(),
                slots.stream().map(AdminReplies.SlotInfo::name).toList(),
                protectionOf(
                        name,
                        archivesOf(name, slots),
                        slots.stream()
                                .filter(slot -> slot.target().isEmpty())
                                .map(AdminReplies.SlotInfo::name)
                                .toList()));
    }

    /** An archive that has ended still counts, until an operator replaces or stops it. */
    private List<String> archivesOf(ShardId shard, List<AdminReplies.SlotInfo> slots) {
        Set<String> places = new LinkedHashSet<>();
        slots.stream()
                .map(AdminReplies.SlotInfo::target)
                .filter(ArchiveTarget::isOne)
                .forEach(target -> places.add(ArchiveTarget.parse(target).place()));
        places.addAll(calls.onMetadata(ProtectionLapses.ENDED, new ProtectionLapses.EndedQuery(shard, true))
                .places());
        places.addAll(calls.onLeader(
                        shard, ProtectionLapses.ENDED, new ProtectionLapses.EndedQuery(shard, false), calls.deadline())
                .places());
        return List.copyOf(places);
    }

    private Optional<Protection> protectionOf(ShardId shard, List<String> archives, List<String> readers) {
        int voters = calls.onMetadata(ShardOps.LIST, new ShardOps.Find(Optional.of(shard.value()))).shards().stream()
                .filter(record -> record.descriptor().shard().equals(shard))
                .mapToInt(record -> record.declared().count())
                .sum();
        return Optional.of(new Protection(voters, archives, lossesOf(shard), readers))
                .filter(found -> !found.equals(Protection.NONE));
    }

    /** A shard that was split is in no backup, so its halves carry its losses. Its name is never used again, so this ends. */
    private boolean isOrWasSplitInto(ShardId whole, ShardId shard) {
        return whole.equals(shard)
                || calls.onMetadata(HandOverOps.PLAN, new LogOps.Of(whole)).plan().stream()
                        .filter(plan -> plan.isSplit() && plan.isDone())
                        .flatMap(plan -> plan.successors().stream())
                        .anyMatch(half -> isOrWasSplitInto(half.shard(), shard));
    }

    private List<PossibleLoss> lossesOf(ShardId shard) {
        return calls.onMetadata(LossOps.LIST, AdminOperation.EMPTY).losses().stream()
                .filter(loss -> isOrWasSplitInto(loss.shard(), shard))
                .toList();
    }

    private SavedState withChain(SavedState state, ShardId shard) {
        return state.position()
                .map(position -> state.at(position.with(
                        calls.onLeader(BackupOps.CHAIN, new LogOps.Of(shard)).encoded())))
                .orElse(state);
    }

    private Optional<SavedState> copyState(ShardDescriptor shard, Supplier<String> source) throws IOException {
        if (!layered) {
            return copyArchive(shard, source);
        }
        try {
            return copyLayer(shard.shard(), source, base);
        } catch (ArchiveDamagedException e) {
            if (cut.isPresent()) {
                throw e;
            }
            report.warn("an earlier backup of shard " + shard.shard() + " is damaged, so this one is a full copy: "
                    + e.getMessage());
            backup.below(path).clear();
            return copyLayer(shard.shard(), source, BackupBase.none(base.startedMillis()));
        }
    }

    private Optional<StateDownload> download(ShardId shard, Supplier<String> source) {
        if (cut.isPresent()) {
            return cut.get().download(shard);
        }
        return calls.eventually(
                calls.deadline(), "a copy of shard " + shard, () -> StateDownload.begin(calls, shard, source.get()));
    }

    private Optional<SavedState> copyLayer(ShardId shard, Supplier<String> source, BackupBase earlier)
            throws IOException {
        LayerWriter layer = earlier.writer(backup.content(), path, shard);
        Optional<StateDownload> download = download(shard, source);
        if (download.isEmpty()) {
            return Optional.empty();
        }
        try (StateDownload state = download.get()) {
            long sizeBytes = state.writeTo(layer, report.bytes("copied"));
            return Optional.of(
                    new SavedState(path, "", sizeBytes, Optional.of(layer.finish()), 0, Optional.of(layer.position())));
        }
    }

    private Optional<SavedState> copyArchive(ShardDescriptor shard, Supplier<String> source) throws IOException {
        String statePath = path + "/state";
        Archive archive = Archive.open(backup.below(statePath).content(), shard.shard(), applicationOf(shard));
        Optional<StateDownload> download = download(shard.shard(), source);
        if (download.isEmpty()) {
            return Optional.empty();
        }
        try (StateDownload state = download.get()) {
            long sizeBytes = state.writeTo(archive, report.bytes("copied"));
            int objects = 1
                    + archive.manifest().pieces().stream()
                            .mapToInt(ArchivePiece::objects)
                            .sum();
            return Optional.of(new SavedState(
                    statePath, archive.manifest().identity(), sizeBytes, Optional.empty(), objects, Optional.empty()));
        }
    }

    /** A gossip replica, and writes that it has. */
    private record Source(Peer peer, VersionVector writes) {}

    private Optional<SavedState> copyGossipState(ShardDescriptor shard) throws IOException {
        AtomicReference<Source> used = new AtomicReference<>();
        Optional<SavedState> state = copyState(shard, () -> {
            used.set(completeReplica(shard));
            return used.get().peer().address();
        });
        if (!layered) {
            return state;
        }
        VersionVector after = calls.eventually(
                calls.deadline(),
                "the writes of shard " + shard.shard(),
                () -> applied(shard.shard(), used.get().peer(), VersionVector.EMPTY));
        Optional<UUID> restoredFrom = calls.onMetadata(BackupOps.MARKS, AdminOperation.EMPTY).marks().stream()
                .filter(mark ->
                        mark.shard().equals(shard.shard()) && mark.group().equals(shard.chunkGroupId()))
                .map(BackupOps.Mark::backup)
                .findAny();
        return state.map(
                saved -> saved.at(ShardExtent.Position.between(used.get().writes(), after, restoredFrom)));
    }

    /** Returns a gossip replica, once that has all writes that the others have now. */
    private Source completeReplica(ShardDescriptor shard) {
        Map<Peer, VersionVector> vectors = new HashMap<>();
        List<String> silent = new ArrayList<>();
        for (Peer peer : shard.peers()) {
            try {
                vectors.put(peer, applied(shard.shard(), peer, VersionVector.EMPTY));
            } catch (AdminException e) {
                Attempts.rethrowIfDenied(e);
                silent.add(e.getMessage());
            }
        }
        Peer furthest = vectors.keySet().stream()
                .max(Comparator.comparingLong(peer -> vectors.get(peer).count()))
                .orElseThrow(() -> new AdminException(AdminError.BEHIND, String.join("; ", silent)));
        VersionVector all = vectors.values().stream().reduce(VersionVector.EMPTY, VersionVector::join);
        calls.eventually(
                calls.deadline(), "the writes of shard " + shard.shard(), () -> applied(shard.shard(), furthest, all));
        silent.forEach(why -> report.lacks("the backup lacks any writes that reached only " + why));
        return new Source(furthest, all);
    }

    private VersionVector applied(ShardId shard, Peer peer, VersionVector atLeast) {
        Bytes query = new MergeRead(atLeast, new MergeQuery.Get(Bytes.utf8("?"))).encode();
        try {
            return ((MergeResult.Found) MergeResult.decode(
                            calls.call(peer, LogOps.QUERY, new LogOps.Query(shard, query, Lsn.ZERO, 0))
                                    .answer()))
                    .applied();
        } catch (AdminException e) {
            Attempts.rethrowIfDenied(e);
            throw new AdminException(
                    AdminError.BEHIND,
                    "the replica of " + shard + " on " + peer.id().node() + ": " + e.getMessage(),
                    e);
        }
    }

    private List<SavedFile> copyFiles(ShardDescriptor descriptor, List<String> names) throws IOException {
        ShardId shard = descriptor.shard();
        Map<String, SavedFile> known = base.filesOf(descriptor);
        List<SavedFile> files = new ArrayList<>();
        if (!names.isEmpty()) {
            try (ClusterObjects objects = admin.objects(shard)) {
                for (String name : names) {
                    report.progressOfFile("copying", shard, name);
                    copyNewest(objects.store(), name, Optional.ofNullable(known.get(name)))
                            .ifPresent(files::add);
                }
            }
        }
        return files;
    }

    /** The file may be replaced or deleted while it is read. */
    private Optional<SavedFile> copyNewest(StripedStore store, String name, Optional<SavedFile> known)
            throws IOException {
        Optional<StripedObject> file = store.find(name);
        if (file.isPresent() && known.isPresent() && isCopy(known.get(), file.get())) {
            return known;
        }
        while (file.isPresent()) {
            try (InputStream content = store.read(file.get())) {
                return Optional.of(copyFile(file.get(), content));
            } catch (IOException e) {
                Lsn failed = file.get().version();
                file = store.find(name);
                if (file.filter(now -> now.version().equals(failed)).isPresent()) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isCopy(SavedFile saved, StripedObject file) {
        return saved.path().endsWith(folderOf(file)) && saved.equals(savedAt(saved.path(), file, saved.sinceMillis()));
    }

    private static String folderOf(StripedObject file) {
        return "/file-" + file.version().value();
    }

    private static SavedFile savedAt(String filePath, StripedObject file, long sinceMillis) {
        return new SavedFile(file.name(), file.form(), filePath, file.length(), file.crc32c(), sinceMillis);
    }

    private SavedFile copyFile(StripedObject file, InputStream content) throws IOException {
        String filePath = path + folderOf(file);
        ArchiveStore objects = backup.below(filePath).content();
        LongConsumer progress = report.bytes("copied");
        for (long number = 0; ; number++) {
            // A store may keep what it is given, so each object has a buffer of its own.
            byte[] buffer = new byte
                    [(int) Math.min(
                            BackupFolder.OBJECT_BYTES,
                            Math.max(0, file.length() - number * BackupFolder.OBJECT_BYTES) + 1)];
            int length = content.readNBytes(buffer, 0, buffer.length);
            if (length == 0) {
                return savedAt(filePath, file, base.startedMillis());
            }
            if (!objects.putIfAbsent(Long.toString(number), Bytes.wrap(buffer, 0, length))) {
                throw new IOException("another command writes to " + objects);
            }
            progress.accept(number * BackupFolder.OBJECT_BYTES + length);
        }
    }
}
