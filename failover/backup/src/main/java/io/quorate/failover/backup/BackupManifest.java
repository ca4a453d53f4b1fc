package io.quorate.failover.backup;

import io.quorate.failover.procedure.calls.StoredPolicy;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.AdminJson.IfSet;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.node.lineage.SavedFamily;
import io.quorate.topology.ClusterId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.topology.ShardId;
import io.quorate.topology.route.Route;
import io.quorate.wal.io.ChecksumHeader;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.TierPolicy;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * What a backup holds. It is stored as the line {@code QUORATE-BACKUP 1 CRC32C}, followed by this record as JSON. A scheduled
 * backup has version 2, and its paths are relative to the place instead of the backup, because they may lead into earlier backups.
 *
 * @param startedMillis the wall clock of the command; the backup has the writes that were acknowledged before
 * @param zones the zones of the nodes that have one, by node name
 * @param failover empty if the nodes do not run failover
 * @param lineage empty if no shard has had a standby in another cluster, and in backups of release 0.3
 * @param gaps what an incomplete backup may lack; release 0.3 neither writes nor reads it
 * @param schedule that of the cluster; release 0.4 neither writes nor reads it
 * @param succession only in a scheduled backup; likewise
 * @param provenRoutes those whose shards have messages that add up; empty in backups of release 0.8
 */
record BackupManifest(
        UUID id,
        ClusterId cluster,
        long startedMillis,
        List<SavedShard> shards,
        Map<String, Route> routes,
        Map<String, String> zones,
        Optional<StoredPolicy> failover,
        @IfSet List<SavedFamily> lineage,
        @IfSet List<String> gaps,
        @IfSet boolean scheduled,
        Optional<ScheduleDeclaration> schedule,
        Optional<Succession> succession,
        @IfSet List<String> provenRoutes) {
    private static final ChecksumHeader HEADER = new ChecksumHeader("QUORATE-BACKUP 1");
    private static final ChecksumHeader SCHEDULED_HEADER = new ChecksumHeader("QUORATE-BACKUP 2");

    /**
     * Where a scheduled backup stands among those of its cluster.
     *
     * @param series changes when the cluster's metadata has gone back in time, because its shards may have done so too
     * @param sequence counts the commits since the schedule was last set
     */
    record Succession(long series, long sequence) {
        static final Succession NONE = new Succession(0, 0);
    }

    /**
     * A shard with its members at the time of the backup.
     *
     * @param standby whether it is restored as a standby
     * @param state empty if it had no entry
     * @param slots their names, which are kept only to tell the operator
     * @param protection empty if there is nothing to say, and in backups of release 0.4
     */
    record SavedShard(
            ShardDescriptor descriptor,
            boolean standby,
            Optional<SavedState> state,
            List<SavedFile> files,
            Optional<TierPolicy> tiering,
            List<String> slots,
            Optional<Protection> protection) {
        SavedShard(
                ShardDescriptor descriptor,
                boolean standby,
                Optional<SavedState> state,
                List<SavedFile> files,
                Optional<TierPolicy> tiering,
                List<String> slots) {
            this(descriptor, standby, state, files, tiering, slots, Optional.empty());
        }

        ShardId name() {
            return descriptor.shard();
        }

        long sizeBytes() {
            return state.map(SavedState::sizeBytes).orElse(0L)
                    + files.stream().mapToLong(SavedFile::sizeBytes).sum();
        }

        long diskBytes() {
            return state.map(SavedState::diskBytes).orElse(0L);
        }

        SavedShard withoutFiles() {
            return new SavedShard(descriptor, standby, state, List.of(), tiering, slots, protection);
        }

        /** Returns a copy under another name. It takes writes even if this shard did not. */
        SavedShard copiedAs(ShardId other) {
            ShardDescriptor renamed = new ShardDescriptor(
                    descriptor.cluster(),
                    other,
                    descriptor.generation(),
                    descriptor.application(),
                    descriptor.applyVersion(),
                    descriptor.standby(),
                    descriptor.peers(),
                    descriptor.consensus());
            return new SavedShard(renamed, false, state, files, tiering, slots, protection);
        }

        SavedShard withStandby(boolean value) {
            return new SavedShard(descriptor, value, state, files, tiering, slots, protection);
        }
    }

    /**
     * What was declared and reported of a shard, apart from its members.
     *
     * @param voters how many it should have had, if it lacked some; otherwise 0
     * @param archives their locations
     * @param losses those that no operator had acknowledged
     * @param readers the slots that are neither a standby's nor an archive's; empty in backups of release 0.6
     */
    record Protection(
            int voters,
            List<String> archives,
            List<PossibleLoss> losses,
            @IfSet List<String> readers) {
        static final Protection NONE = new Protection(0, List.of(), List.of(), List.of());
    }

    /**
     * A state below a path of the backup. It is layered in a scheduled backup, and otherwise an archive.
     *
     * @param identity that of the archive's manifest; empty for a layered state
     * @param objects how many the archive has; 0 for a layered state, and in backups of release 0.4
     * @param position only for a layered state; empty in backups of release 0.4
     * @param diskBytes the room that a restore needs on each member; 0 if that is unknown, as in backups of release 0.5
     */
    record SavedState(
            String path,
            String identity,
            long sizeBytes,
            Optional<LayeredState> layered,
            @IfSet int objects,
            Optional<ShardExtent.Position> position,
            @IfSet long diskBytes) {
        SavedState(
                String path,
                String identity,
                long sizeBytes,
                Optional<LayeredState> layered,
                int objects,
                Optional<ShardExtent.Position> position) {
            this(path, identity, sizeBytes, layered, objects, position, 0);
        }

        SavedState at(ShardExtent.Position other) {
            return new SavedState(path, identity, sizeBytes, layered, objects, Optional.of(other), diskBytes);
        }

        /** A replica may be smaller than its rows, which it compresses, or larger, by rows that are dead and that no restore brings back. */
        SavedState ofReplica(long replicaBytes) {
            return new SavedState(
                    path, identity, sizeBytes, layered, objects, position, Math.min(sizeBytes, replicaBytes));
        }
    }

    /**
     * A striped file, whose content is in numbered objects below a path of the backup.
     *
     * @param sinceMillis when the backup began that wrote those; 0 in backups of release 0.4
     */
    record SavedFile(
            String name,
            StripeForm form,
            String path,
            long sizeBytes,
            int crc32c,
            @IfSet long sinceMillis) {}

    BackupManifest following(Succession order, Optional<ScheduleDeclaration> declared) {
        return new BackupManifest(
                id,
                cluster,
                startedMillis,
                shards,
                routes,
                zones,
                failover,
                lineage,
                gaps,
                scheduled,
                declared,
                Optional.of(order),
                provenRoutes);
    }

    Bytes encode() {
        String json = AdminJson.write(this).toPrettyString() + "\n";
        return (scheduled ? SCHEDULED_HEADER : HEADER).wrap(json);
    }

    static BackupManifest decode(Bytes stored) throws IOException {
        String text = stored.utf8();
        ChecksumHeader header = SCHEDULED_HEADER.begins(text) ? SCHEDULED_HEADER : HEADER;
        if (!header.begins(text)) {
            throw new IOException(
                    text.startsWith("QENC")
                            ? "it is encrypted; pass --key"
                            : "its manifest is not of version 1 or 2, so it is damaged or a newer build wrote it");
        }
        String json = header.unwrap(text)
                .orElseThrow(() -> new IOException("its manifest is damaged: the checksum does not match"));
        return AdminJson.read(Json.parse(json), BackupManifest.class);
    }
}
