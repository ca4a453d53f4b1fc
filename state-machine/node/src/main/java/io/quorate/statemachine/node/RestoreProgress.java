package io.quorate.statemachine.node;

import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.BackupOps.Mark;
import io.quorate.statemachine.cluster.protocol.BackupOps.Stage;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.node.ops.LineageOperations;
import io.quorate.statemachine.node.ops.UnfinishedRestore;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.Consensus;
import io.quorate.topology.Generation;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.wal.ship.LogHistory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;

/** Tells the metadata that a shard is being restored from an archive, a snapshot or files, so that the status reports it. Blocking. */
public final class RestoreProgress {
    /** The caller may manage only some shards, or the restore of a backup has its own mark on the shard. */
    private static final Set<AdminError> UNMARKED = Set.of(AdminError.PERMISSION_DENIED, AdminError.EXISTS);

    private RestoreProgress() {}

    /** Returns the options of {@code quorate restore} that import an application's files. */
    public static List<String> ofFiles(Path directory, String application, int version) {
        return List.of(
                "--files",
                directory.toAbsolutePath().toString(),
                "--application",
                application,
                "--apply-version",
                Integer.toString(version));
    }

    /** @param source the options of {@code quorate restore} that say what is restored */
    static void begin(ClusterCalls calls, ShardDescriptor shard, List<String> source, LogHistory original) {
        List<String> command = new ArrayList<>(List.of("restore", shard.shard().value()));
        command.addAll(source);
        Consensus engine = shard.consensus();
        if (!engine.equals(Consensus.RAFT)) {
            command.addAll(List.of("--consensus", engine.engine()));
        }
        Optional.ofNullable(engine.options().get(Consensus.CODING))
                .ifPresent(shares -> command.addAll(List.of("--coding", shares)));
        command.add("--resume");
        store(calls, markOf(shard).continuedBy(command, shard.generation(), !hadThisName(original, shard)));
    }

    /** Returns whether a log was written by an earlier shard of this name in this cluster. */
    static boolean hadThisName(LogHistory original, ShardDescriptor shard) {
        return LongStream.range(1, shard.generation().created().value())
                .mapToObj(earlier -> ShardDescriptor.groupId(shard.cluster(), shard.shard(), new Generation(earlier)))
                .anyMatch(group -> original.lives().stream()
                        .anyMatch(timeline -> timeline.group().equals(group)));
    }

    static void end(ClusterCalls calls, ShardDescriptor shard) {
        store(calls, markOf(shard).at(Stage.FINISHED));
    }

    private static Mark markOf(ShardDescriptor shard) {
        return new Mark(shard.shard(), Mark.NO_BACKUP, shard.chunkGroupId(), Stage.PLANNED, 0);
    }

    private static void store(ClusterCalls calls, Mark mark) {
        try {
            calls.onMetadata(BackupOps.ADVANCE, mark);
        } catch (AdminException e) {
            if (!UNMARKED.contains(e.kind())) {
                throw e;
            }
        }
    }

    /** Gives up the unfinished restore of a shard, from a backup or any other source, as {@link BackupOps#ABANDON} does. */
    public static BackupOps.Abandoned abort(ClusterAdmin admin, ShardId shard) {
        separateCopies(admin.calls(), shard);
        return admin.calls().onMetadata(BackupOps.ABANDON, new BackupOps.Abandon(shard));
    }

    /** Stores what a restore has left out of a shard. An empty note ends the finding. */
    public static void note(ClusterAdmin admin, BackupOps.Omissions omissions) {
        admin.calls().onMetadata(BackupOps.OMIT, omissions);
    }

    /** An operator promotes a kept shard as any standby. That must not make a copy the successor of its original. */
    private static void separateCopies(ClusterCalls calls, ShardId shard) {
        List<Mark> marks =
                calls.onMetadata(BackupOps.MARKS, AdminOperation.EMPTY).marks();
        for (ShardId copy : UnfinishedRestore.loadedCopies(shard, marks, calls.shards(calls.deadline()))) {
            try {
                calls.onLeader(
                        copy,
                        LineageOperations.SEPARATE,
                        new LineageOperations.Copy(copy, Optional.empty()),
                        calls.deadline());
            } catch (AdminException e) {
                throw new AdminException(
                        e.error(),
                        "shard " + copy
                                + " cannot be made an independent copy, so the restore is not aborted; repeat this once the shard has a leader, or remove it: "
                                + e.getMessage(),
                        e);
            }
        }
    }
}
