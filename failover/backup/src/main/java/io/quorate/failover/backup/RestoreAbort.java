package io.quorate.failover.backup;

import io.quorate.failover.procedure.NextStep;
import io.quorate.statemachine.cluster.metadata.ShardInfo;
import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.BackupOps.Mark;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.topology.ShardId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Ends a restore, and removes those of its shards that cannot have taken a write.
 *
 * <p>A shard that awaits its state is removed by a compare-and-set. A loaded one stays, because an operator can promote it
 * while its removal is on its way.
 */
final class RestoreAbort {
    private final ClusterCalls calls;
    private final UUID backup;
    private final List<ShardId> chosen;
    /** The mark of a removed shard stays, so each is withdrawn only once. */
    private final Set<Mark> withdrawn = new HashSet<>();

    /** The shards of a restore, as the metadata has them now. */
    record Survey(List<ShardId> chosen, Map<ShardId, Mark> marks, Map<ShardId, ShardRecord> records) {
        /** Leaves out the marks of other backups, and the shards that this restore has not created. */
        static Survey of(UUID backup, List<ShardId> chosen, List<Mark> allMarks, List<ShardRecord> allRecords) {
            Map<ShardId, Mark> marks = allMarks.stream()
                    .filter(mark -> mark.backup().equals(backup) && chosen.contains(mark.shard()))
                    .collect(Collectors.toMap(Mark::shard, mark -> mark));
            Map<ShardId, ShardRecord> records = new HashMap<>();
            for (ShardRecord record : allRecords) {
                Mark mark = marks.get(record.descriptor().shard());
                if (mark != null
                        && mark.group().equals(record.descriptor().chunkGroupId())
                        && record.state() != ShardInfo.State.REMOVING) {
                    records.put(mark.shard(), record);
                }
            }
            return new Survey(chosen, marks, records);
        }

        /** Returns the marks that have announced a shard which was not created. */
        List<Mark> unused() {
            return marks.values().stream()
                    .filter(mark -> mark.pending().isPresent() && !records.containsKey(mark.shard()))
                    .toList();
        }

        List<ShardId> created() {
            return chosen.stream().filter(records::containsKey).toList();
        }

        Optional<Mark> unloaded() {
            return created().stream()
                    .filter(shard -> records.get(shard).awaitsState())
                    .findFirst()
                    .map(marks::get);
        }
    }

    RestoreAbort(ClusterCalls calls, UUID backup, List<ShardId> chosen) {
        this.calls = calls;
        this.backup = backup;
        this.chosen = chosen;
    }

    <R> NextStep<R> next() {
        Survey survey = Survey.of(
                backup,
                chosen,
                calls.onMetadata(BackupOps.MARKS, AdminOperation.EMPTY).marks(),
                calls.shards(calls.deadline()));
        Optional<Mark> unloaded = survey.unloaded();
        if (unloaded.isPresent()) {
            return new NextStep.Act<>(
                    "removing shard " + unloaded.get().shard(),
                    () -> calls.onMetadata(BackupOps.DISCARD, unloaded.get()));
        }
        Optional<Mark> unused = survey.unused().stream()
                .filter(mark -> !withdrawn.contains(mark))
                .findFirst();
        if (unused.isPresent()) {
            return new NextStep.Act<>("", () -> {
                calls.onMetadata(BackupOps.DISCARD, unused.get());
                withdrawn.add(unused.get());
            });
        }
        return new NextStep.Undone<>(
                survey.created().isEmpty()
                        ? "no shard of the restore is left"
                        : "the restore has stopped, and keeps the shards " + survey.created()
                                + ", which may have taken writes; repeat it to finish them, or remove them");
    }
}
