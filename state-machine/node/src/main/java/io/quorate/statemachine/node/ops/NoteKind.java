package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.cluster.metadata.AdminJson;
import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.LossOps;
import io.quorate.statemachine.cluster.protocol.ScrubOps;
import io.quorate.statemachine.node.ops.NoteBoard.Note;
import io.quorate.statemachine.node.ops.ProtectionLapses.EndedArchive;
import io.quorate.statemachine.node.ops.SalvageOperations.Report;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * A kind of note that the metadata keeps until it is settled, and that the nodes' outboxes deliver and copy. Each kind has its own
 * operations, which the leaders of earlier releases serve too.
 *
 * @param prefix begins the notes' keys in the metadata
 * @param name returns the rest of a note's key
 * @param store stores a note; a repetition must change nothing
 * @param delete deletes the note of a name, if there is one
 */
public record NoteKind<T extends Record>(
        String prefix,
        Class<T> type,
        Function<T, String> name,
        BiConsumer<Leader, T> store,
        BiConsumer<Leader, String> delete) {
    public static final NoteKind<PossibleLoss> LOSS = new NoteKind<>(
            LossOps.PREFIX,
            PossibleLoss.class,
            PossibleLoss::id,
            (leader, loss) -> leader.call(LossOps.RECORD, loss),
            (leader, id) -> leader.call(LossOps.CLEAR, new LossOps.Id(id)));

    public static final NoteKind<Report> SET_ASIDE = new NoteKind<>(
            "salvage/",
            Report.class,
            report -> report.replica().id(),
            (leader, report) -> leader.call(SalvageOperations.REPORT, report),
            (leader, id) -> leader.call(SalvageOperations.FORGET, new SalvageOperations.Request(id, 0)));

    public static final NoteKind<EndedArchive> ENDED_ARCHIVE = new NoteKind<>(
            "ended-archive/",
            EndedArchive.class,
            EndedArchive::shard,
            (leader, note) -> leader.call(ProtectionLapses.NOTE, note),
            (leader, shard) -> leader.call(ProtectionLapses.NOTE, new EndedArchive(shard, "")));

    public static final NoteKind<ScrubOps.Outcome> UNREPAIRED_CHUNK = new NoteKind<>(
            ScrubOps.PREFIX,
            ScrubOps.Outcome.class,
            outcome -> outcome.shard().value(),
            (leader, outcome) -> leader.call(ScrubOps.NOTE, outcome),
            (leader, shard) -> leader.call(
                    ScrubOps.NOTE, new ScrubOps.Outcome(new ShardId(shard), new UUID(0, 0), Optional.empty())));

    /** Only the marks of unfinished restores are notes. They end with their restore, and are never withdrawn. */
    public static final NoteKind<BackupOps.Mark> RESTORE = new NoteKind<>(
            RestoreMarks.PREFIX,
            BackupOps.Mark.class,
            mark -> mark.shard().value(),
            RestoreMarks::deliver,
            (leader, shard) -> {
                throw new IllegalStateException("the mark of shard " + shard + " cannot be withdrawn");
            });

    public static final NoteKind<BackupOps.Omissions> OMISSIONS = new NoteKind<>(
            "omitted1/",
            BackupOps.Omissions.class,
            note -> note.shard().value(),
            (leader, note) -> leader.call(BackupOps.OMIT, note),
            (leader, shard) -> leader.call(BackupOps.OMIT, BackupOps.Omissions.none(new ShardId(shard))));

    /** All kinds. If there are more notes than an outbox holds, it copies those of the first kinds. */
    public static final List<NoteKind<?>> ALL =
            List.of(LOSS, SET_ASIDE, ENDED_ARCHIVE, UNREPAIRED_CHUNK, RESTORE, OMISSIONS);

    /** The metadata's leader. A call blocks, and fails with an {@link AdminException}. */
    public interface Leader {
        <Q, R> R call(AdminOperation<Q, R> operation, Q request);
    }

    /** Returns the kind of a key, or nothing if only a later release knows it. */
    public static Optional<NoteKind<?>> of(String key) {
        return ALL.stream().filter(kind -> key.startsWith(kind.prefix)).findFirst();
    }

    public Note encode(T content) {
        return new Note(prefix + name.apply(content), AdminJson.write(content).toString());
    }

    /** Returns a note's content, or nothing if the note is of another kind or cannot be read. */
    public Optional<T> decode(Note note) {
        try {
            return note.key().startsWith(prefix)
                    ? Optional.of(AdminJson.read(Json.parse(note.json()), type))
                    : Optional.empty();
        } catch (IOException | AdminException unreadable) {
            return Optional.empty();
        }
    }

    /** Stores a note that this kind can {@link #decode}. */
    public void send(Leader leader, Note note) {
        store.accept(leader, decode(note).orElseThrow());
    }
}
