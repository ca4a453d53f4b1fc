package io.quorate.failover.backup;

import io.quorate.failover.backup.BackupManifest.SavedFile;
import io.quorate.failover.backup.BackupManifest.SavedShard;
import io.quorate.failover.backup.BackupManifest.SavedState;
import io.quorate.statemachine.cluster.protocol.AdminReplies;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.Attempts;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.cluster.status.ReplicaStatus;
import io.quorate.statemachine.node.ClusterAdmin;
import io.quorate.statemachine.node.ClusterObjects;
import io.quorate.statemachine.node.NodeModules;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Peer;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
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
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    ShardBackup(ClusterAdmin admin, BackupFolder backup, String path, BackupReport report) {
        this.admin = admin;
        this.calls = NodeModules.calls(admin);
        this.backup = backup;
        this.path = path;
        this.report = report;
    }

    SavedShard copy(ShardId name) throws IOException {
        ReplicaStatus status = calls.awaitReadyLeader(name, calls.deadline());
        ShardDescriptor shard = status.descriptor().orElseThrow().withPeers(status.peers());
        if (status.isMultiMaster()) {
            Optional<SavedState> state = copyState(name, GOSSIP_STATE, () -> completeReplica(shard));
            return new SavedShard(shard, false, state, List.of(), Optional.empty(), List.of());
        }
        Optional<SavedState> state = copyState(
                name, shard.application(), () -> calls.locateLeader(shard).address());
        StripedObjects.Listing objects = calls.onLeader(
                        LogOps.OBJECTS,
                        new LogOps.ObjectQuery(name, shard.groupId().toString(), Optional.empty(), true))
                .listing();
        List<String> slots = admin.typed().slots(name).stream()
                .map(AdminReplies.SlotInfo::name)
                .toList();
        return new SavedShard(
                shard, status.isStandby(), state, copyFiles(name, UserFiles.of(objects)), objects.tiering(), slots);
    }

    private Optional<SavedState> copyState(ShardId shard, String application, Supplier<String> source)
            throws IOException {
        String statePath = path + "/state";
        Archive archive = Archive.open(backup.below(statePath).content(), shard, application);
        Optional<StateDownload> download = calls.eventually(
                calls.deadline(), "a copy of shard " + shard, () -> StateDownload.begin(calls, shard, source.get()));
        if (download.isEmpty()) {
            return Optional.empty();
        }
        try (StateDownload state = download.get()) {
            long sizeBytes = state.writeTo(archive, report.bytes("copied"));
            return Optional.of(new SavedState(statePath, archive.manifest().identity(), sizeBytes));
        }
    }

    /** Returns the address of a gossip replica, once that has all writes that the others have now. */
    private String completeReplica(ShardDescriptor shard) {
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
                .orElseThrow(() -> new AdminException("BEHIND", String.join("; ", silent)));
        VersionVector all = vectors.values().stream().reduce(VersionVector.EMPTY, VersionVector::join);
        calls.eventually(
                calls.deadline(), "the writes of shard " + shard.shard(), () -> applied(shard.shard(), furthest, all));
        silent.forEach(why -> report.lacks("the backup lacks any writes that reached only " + why));
        return furthest.address();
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
                    "BEHIND", "the replica of " + shard + " on " + peer.id().node() + ": " + e.getMessage(), e);
        }
    }

    private List<SavedFile> copyFiles(ShardId shard, List<String> names) throws IOException {
        List<SavedFile> files = new ArrayList<>();
        if (!names.isEmpty()) {
            try (ClusterObjects objects = admin.objects(shard)) {
                for (String name : names) {
                    report.progress("copying striped file " + shard + ":" + name);
                    copyNewest(objects.store(), name).ifPresent(files::add);
                }
            }
        }
        return files;
    }

    /** The file may be replaced or deleted while it is read. */
    private Optional<SavedFile> copyNewest(StripedStore store, String name) throws IOException {
        Optional<StripedObject> file = store.find(name);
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

    private SavedFile copyFile(StripedObject file, InputStream content) throws IOException {
        String filePath = path + "/file-" + file.version().value();
        ArchiveStore objects = backup.below(filePath).content();
        LongConsumer progress = report.bytes("copied");
        byte[] buffer = new byte[(int) Math.min(BackupFolder.OBJECT_BYTES, file.length() + 1)];
        for (long number = 0; ; number++) {
            int length = content.readNBytes(buffer, 0, buffer.length);
            if (length == 0) {
                return new SavedFile(file.name(), file.form(), filePath, file.length(), file.crc32c());
            }
            if (!objects.putIfAbsent(Long.toString(number), Bytes.wrap(buffer, 0, length))) {
                throw new IOException("another command writes to " + objects);
            }
            progress.accept(number * buffer.length + length);
        }
    }
}
