package io.quorate.statemachine.node.ops;

import io.quorate.statemachine.cluster.metadata.Document;
import io.quorate.statemachine.cluster.metadata.MetadataShard;
import io.quorate.statemachine.cluster.protocol.AdminOperation;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import tools.jackson.databind.node.ObjectNode;

/**
 * The notes of all {@link NoteKind}s in the metadata, as its leader lists them for the nodes' outboxes. The metadata also remembers the
 * latest notes of each kind that were settled, under {@code settled/PREFIX}, so that a late or repeated delivery does not bring one back.
 *
 * @param generation of the metadata shard, which rises when a recovery may have lost notes
 * @param open at most {@link #MAX_NOTES}
 * @param nowMillis by the leader's wall clock
 */
public record NoteBoard(long generation, List<Note> open, List<Settlement> settled, long nowMillis) {
    public static final AdminOperation<AdminOperation.Empty, NoteBoard> READ = AdminOperation.read(
            "notes.list", AdminOperation.Empty.class, NoteBoard.class, AdminOperation.Access.OPERATOR);

    /** How many notes the leader lists, and an outbox holds. */
    public static final int MAX_NOTES = 1024;

    private static final String SETTLED = "settled/";
    private static final int MAX_SETTLED_OF_A_KIND = 128;

    /** A document of the metadata. It stays text, so that a copy keeps the fields of a later release. */
    public record Note(String key, String json) {
        static Note of(Document<?> document) {
            return new Note(document.key(), document.stored().orElseThrow().utf8());
        }

        UUID digest() {
            return UUID.nameUUIDFromBytes((key + " " + json).getBytes(StandardCharsets.UTF_8));
        }
    }

    /** The deletion of the note with this digest, at a time by the wall clock of the leader that deleted it. */
    public record Settlement(UUID digest, long timeMillis) {
        public static Settlement of(Note note, long timeMillis) {
            return new Settlement(note.digest(), timeMillis);
        }
    }

    record Settlements(List<Settlement> latest) {}

    public NoteBoard {
        open = List.copyOf(open);
        settled = List.copyOf(settled);
    }

    /**
     * Returns whether this very note was settled after it was written. An equal note that was written later reports a new event. The age
     * makes this independent of the writer's clock, and a settlement from a leader whose clock was ahead does not count.
     */
    public boolean hasSettled(Note note, long ageMillis) {
        UUID digest = note.digest();
        return settled.stream()
                .filter(settlement -> settlement.digest.equals(digest))
                .anyMatch(settlement ->
                        settlement.timeMillis <= nowMillis && nowMillis - settlement.timeMillis < ageMillis);
    }

    public static void serve(LocalNode node, NodeOperations operations) {
        operations.serve(READ, request -> read(MetadataNotes.metadataLedBy(node)));
    }

    private static NoteBoard read(MetadataShard metadata) {
        List<Note> open = new ArrayList<>();
        for (NoteKind<?> kind : NoteKind.ALL) {
            (kind == NoteKind.RESTORE
                            ? RestoreMarks.open(metadata)
                            : metadata.documents(kind.prefix(), ObjectNode.class))
                    .forEach(document -> open.add(Note.of(document)));
        }
        return new NoteBoard(
                metadata.generation().value(),
                open.subList(0, Math.min(open.size(), MAX_NOTES)),
                metadata.list(SETTLED, Settlements.class).stream()
                        .flatMap(settled -> settled.latest().stream())
                        .toList(),
                System.currentTimeMillis());
    }

    /** Deletes a note and remembers that, in one transaction. */
    static void settle(MetadataShard metadata, NoteKind<?> kind, Document<?> note) {
        Document<Settlements> stored = metadata.document(SETTLED + kind.prefix(), Settlements.class);
        List<Settlement> all =
                new ArrayList<>(stored.value().map(Settlements::latest).orElse(List.of()));
        all.add(Settlement.of(Note.of(note), System.currentTimeMillis()));
        Settlements latest = new Settlements(all.subList(Math.max(0, all.size() - MAX_SETTLED_OF_A_KIND), all.size()));
        metadata.replaceAll(List.of(note.deleted(), stored.to(latest)));
    }
}
