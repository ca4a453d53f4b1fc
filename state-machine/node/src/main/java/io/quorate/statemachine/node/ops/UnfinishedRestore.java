package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.ShardRecord;
import io.quorate.statemachine.cluster.protocol.BackupOps.Mark;
import io.quorate.statemachine.cluster.protocol.BackupOps.Pending;
import io.quorate.statemachine.cluster.protocol.BackupOps.Stage;
import io.quorate.statemachine.cluster.status.NextAction;
import io.quorate.statemachine.cluster.verdict.ClusterFinding;
import io.quorate.statemachine.cluster.verdict.ClusterFinding.Code;
import io.quorate.topology.ShardId;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A restore that has begun and not ended, as the marks and the shards in the metadata show it. It ends when each of its shards is finished or
 * removed. Pure.
 *
 * @param marks those of its unfinished shards
 */
public record UnfinishedRestore(List<Mark> marks) {
    private static final int MAX_NAMED = 10;

    static List<UnfinishedRestore> among(Collection<Mark> marks, Map<ShardId, ShardRecord> records) {
        Map<ShardId, Mark> open = new TreeMap<>();
        // A restore of an archive is marked after it has created its shard, and not at all by release 0.5.
        records.forEach((shard, record) -> {
            if (record.awaitsState()) {
                open.put(
                        shard,
                        new Mark(shard, Mark.NO_BACKUP, record.descriptor().chunkGroupId(), Stage.PLANNED, 0));
            }
        });
        for (Mark mark : marks) {
            Optional<ShardRecord> record = Optional.ofNullable(records.get(mark.shard()));
            if (mark.stage() != Stage.FINISHED && (owns(mark, record) || isYetToCreate(mark, record))) {
                open.put(mark.shard(), mark);
            }
        }
        return open.values().stream()
                .collect(Collectors.groupingBy(UnfinishedRestore::identity, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(UnfinishedRestore::new)
                .toList();
    }

    /** Returns the unfinished marks of the restores that any of these shards is part of. */
    public static List<Mark> marksWith(Collection<ShardId> named, List<Mark> marks, List<ShardRecord> shards) {
        return among(marks, byName(shards)).stream()
                .filter(restore -> !Collections.disjoint(named, restore.shards()))
                .flatMap(restore -> restore.marks().stream())
                .toList();
    }

    private static Map<ShardId, ShardRecord> byName(List<ShardRecord> shards) {
        return shards.stream()
                .collect(Collectors.toMap(record -> record.descriptor().shard(), record -> record));
    }

    /** Returns the copies in a shard's unfinished restore that have their state, and that the restore has not opened. */
    public static List<ShardId> loadedCopies(ShardId shard, List<Mark> marks, List<ShardRecord> shards) {
        Map<ShardId, ShardRecord> records = byName(shards);
        return marksWith(List.of(shard), marks, shards).stream()
                .filter(Mark::isOfUnopenedCopy)
                .filter(mark -> owns(
                        mark, Optional.ofNullable(records.get(mark.shard())).filter(record -> !record.awaitsState())))
                .map(Mark::shard)
                .toList();
    }

    private static List<Object> identity(Mark mark) {
        return List.of(
                mark.backup().equals(Mark.NO_BACKUP) ? mark.shard() : mark.backup(),
                mark.pending().map(Pending::command));
    }

    static boolean owns(Mark mark, Optional<ShardRecord> record) {
        return record.filter(found -> found.descriptor().chunkGroupId().equals(mark.group())
                        && found.state() != ShardRecord.State.REMOVING
                        && found.state() != ShardRecord.State.REMOVED)
                .isPresent();
    }

    static boolean isYetToCreate(Mark mark, Optional<ShardRecord> record) {
        long latest = record.map(
                        found -> found.descriptor().generation().created().value())
                .orElse(0L);
        return mark.pending().filter(pending -> pending.generation() > latest).isPresent();
    }

    boolean needs(Mark mark) {
        return marks.contains(mark)
                || mark.stage() == Stage.FINISHED
                        && !mark.backup().equals(Mark.NO_BACKUP)
                        && mark.backup().equals(marks.get(0).backup());
    }

    List<ShardId> shards() {
        return marks.stream().map(Mark::shard).toList();
    }

    ClusterFinding finding() {
        String first = marks.get(0).shard().value();
        String names = shards().stream().limit(MAX_NAMED).map(ShardId::value).collect(Collectors.joining(", "))
                + (marks.size() > MAX_NAMED ? " and " + (marks.size() - MAX_NAMED) + " more" : "");
        List<NextAction> actions = new ClusterFinding(Code.RESTORE_UNFINISHED, "", first, "")
                .actions().stream()
                        .map(action -> action.command().contains("--resume")
                                ? NextAction.run(command().toArray(String[]::new))
                                        .explained(action.text())
                                : withServer(action))
                        .toList();
        return new ClusterFinding(
                Code.RESTORE_UNFINISHED,
                "",
                marks.size() == 1 ? first : "",
                "the restore of " + (marks.size() == 1 ? "shard " : "shards ") + names + " has not finished",
                actions);
    }

    /** An abort may have to release the hold itself, so it gets the options for S3 with which the command of a backup's restore ends. */
    private NextAction withServer(NextAction action) {
        if (!action.command().contains("--abort") || marks.get(0).backup().equals(Mark.NO_BACKUP)) {
            return action;
        }
        Stream<String> options = command().stream().dropWhile(word -> !word.startsWith("--s3-"));
        return NextAction.run(Stream.concat(action.command().stream(), options).toArray(String[]::new))
                .explained(action.text());
    }

    /** Release 0.5 records no command, so only the operator knows the source. */
    private List<String> command() {
        Mark first = marks.get(0);
        if (first.pending().isPresent()) {
            return first.pending().get().command();
        }
        if (first.backup().equals(Mark.NO_BACKUP)) {
            return List.of("restore", first.shard().value(), "--archive", "{source}", "--resume");
        }
        String only = shards().stream().map(ShardId::value).collect(Collectors.joining(","));
        return List.of("backup", "restore", "{source}", "--number", "{number}", "--only", only);
    }
}
