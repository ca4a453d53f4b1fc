package io.quorate.statemachine.node.watch;

import io.quorate.statemachine.cluster.metadata.PossibleLoss;
import io.quorate.statemachine.node.ops.LossRecorder;
import io.quorate.statemachine.node.ops.NoteBoard;
import io.quorate.statemachine.node.ops.NoteBoard.Note;
import io.quorate.statemachine.node.ops.NoteKind;
import io.quorate.statemachine.node.watch.OutboxFile.Entry;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a node's notes to the metadata, and keeps them for as long as they are open there. It also copies the notes that other nodes and
 * commands have stored. A note therefore outlives a restart, the node that wrote it, and a recovery of the metadata.
 *
 * <p>Each entry names the generation of the metadata that has had its note. If that generation lacks the note, it was settled, and the entry
 * is dropped. If a later generation lacks it, a recovery has lost it, and it is delivered again.
 *
 * <p>Thread-safe. The locks are taken in the order {@code sending}, {@code saving}, this; only the first is held during a call, and this is
 * never held while the disk is written.
 */
public final class NoteOutbox implements LossRecorder {
    private static final Logger log = LoggerFactory.getLogger(NoteOutbox.class);

    /** What an outbox needs of its cluster. */
    public interface Metadata extends NoteKind.Leader {
        /** Finds the leader, to which the following calls go, and reads its notes. */
        NoteBoard read();

        /** Returns the newest generation of the metadata that the node knows without a call, or 0 if it serves no shards. */
        long knownGeneration();

        /** Returns whether the node has a replica of the metadata, which keeps the notes as well as a copy would. */
        boolean isReplicatedHere();
    }

    private final NodeId node;
    private final OutboxFile file;
    private final Metadata metadata;
    private final Duration period;
    private final InstantSource clock;
    private final Object sending = new Object();
    private final Object saving = new Object();

    /** By key, in the order of delivery. This and the next two fields are guarded by this. */
    private final Map<String, Entry> entries = new LinkedHashMap<>();

    /** Kept in memory only: if a withdrawal is forgotten, an operator settles a note that needed nothing. */
    private final Map<String, BooleanSupplier> withdrawals = new LinkedHashMap<>();

    private boolean hasNews;

    /** The file's content; empty until it is written in this run. This and the next two fields are guarded by {@link #saving}. */
    private Optional<List<Entry>> saved = Optional.empty();

    private boolean loaded;
    private boolean cannotSave;

    /** This and the next field are guarded by {@link #sending}. */
    private long dueNanos = System.nanoTime();

    private long triedGeneration;
    private volatile boolean failing;

    /** @param period the pause after a failure, and between two readings of the metadata's notes */
    public NoteOutbox(NodeId node, OutboxFile file, Metadata metadata, Duration period, InstantSource clock) {
        this.node = node;
        this.file = file;
        this.metadata = metadata;
        this.period = period;
        this.clock = clock;
    }

    /** Reads the file. Nothing is written before this has succeeded. */
    public void load() throws IOException {
        synchronized (saving) {
            List<Entry> stored = file.read(node, clock.millis());
            synchronized (this) {
                stored.forEach(entry -> entries.put(entry.note().key(), entry));
            }
            loaded = true;
            save();
        }
    }

    /**
     * Writes a note to the disk, in place of any with its name. The next {@link #poll} delivers it.
     *
     * @return false if the outbox is full of undelivered notes, and has not taken this one
     */
    public <T extends Record> boolean post(NoteKind<T> kind, T content) {
        boolean taken = add(new Entry(kind.encode(content), clock.millis(), 0));
        save();
        return taken;
    }

    /** A loss is delivered before this returns, unless the last delivery has failed. */
    @Override
    public void record(PossibleLoss loss) {
        Entry entry = new Entry(NoteKind.LOSS.encode(loss), clock.millis(), 0);
        if (!add(entry)) {
            throw new AdminException(
                    AdminError.FAILED,
                    "a possible loss cannot be stored, because " + NoteBoard.MAX_NOTES + " notes of node " + node
                            + " are waiting for the metadata");
        }
        boolean durable = save();
        if (!durable || !failing) {
            flush();
        }
        if (!durable && !save() && replace(entry, Optional.empty())) {
            throw new AdminException(
                    AdminError.FAILED,
                    "a possible loss can be stored neither in the data directory of node " + node
                            + " nor in the metadata");
        }
    }

    @Override
    public void withdraw(String id) {
        withdraw(NoteKind.LOSS, id, () -> true);
    }

    /**
     * Drops a note, and has the metadata delete it. It does not block.
     *
     * @param isCurrent is asked before each attempt, because a late withdrawal could delete a newer note of the same name
     */
    public synchronized void withdraw(NoteKind<?> kind, String name, BooleanSupplier isCurrent) {
        String key = kind.prefix() + name;
        entries.remove(key);
        withdrawals.put(key, isCurrent);
        if (withdrawals.size() > NoteBoard.MAX_NOTES) {
            withdrawals.remove(withdrawals.keySet().iterator().next());
        }
        hasNews = true;
    }

    /** Returns all notes of a kind, including the copies. */
    public <T extends Record> List<T> held(NoteKind<T> kind) {
        return owed(kind, Long.MAX_VALUE);
    }

    /** Returns the notes of a kind that the metadata may not have. */
    public <T extends Record> List<T> undelivered(NoteKind<T> kind) {
        return owed(kind, metadata.knownGeneration());
    }

    /** Returns the notes of a kind that this node has written itself, and has not delivered. */
    <T extends Record> List<T> unsent(NoteKind<T> kind) {
        return owed(kind, 0);
    }

    private <T extends Record> List<T> owed(NoteKind<T> kind, long generation) {
        return entries().stream()
                .filter(entry -> isOwed(entry, generation))
                .flatMap(entry -> kind.decode(entry.note()).stream())
                .toList();
    }

    /** Runs {@link #flush} if there is news, or if the period has passed. */
    public void poll() {
        synchronized (sending) {
            if (takeNews() || metadata.knownGeneration() != triedGeneration || System.nanoTime() - dueNanos >= 0) {
                flush();
            }
        }
    }

    /** Delivers what the metadata lacks, and updates the copies. Blocking; a failure is logged, and left to a later {@link #poll}. */
    public void flush() {
        synchronized (sending) {
            takeNews();
            triedGeneration = metadata.knownGeneration();
            boolean owes = owes(triedGeneration);
            try {
                if (owes || triedGeneration > 0 && (!entries().isEmpty() || !metadata.isReplicatedHere())) {
                    exchange();
                }
                failing = false;
            } catch (AdminException e) {
                if (owes) {
                    log.info("[{}] cannot deliver its notes to the metadata yet: {}", node, e.getMessage());
                }
                failing = owes;
            }
            dueNanos = System.nanoTime() + period.toNanos();
            save();
        }
    }

    private void exchange() {
        long readMillis = clock.millis();
        NoteBoard board = metadata.read();
        long generation = board.generation();
        if (generation < triedGeneration || entries().stream().anyMatch(entry -> entry.storedIn() > generation)) {
            throw new AdminException(
                    AdminError.BEHIND, "the leader that answers has metadata that a recovery has replaced");
        }
        copy(board, readMillis);
        for (Entry entry : entries()) {
            // A node that serves nothing may have missed settlements, so it delivers only its own news.
            if (isOwed(entry, triedGeneration > 0 ? generation : 0) && holds(entry)) {
                deliver(entry, generation);
            }
        }
        withdrawals().forEach(this::delete);
    }

    /** Drops the notes that were settled, and copies those that are open. */
    private synchronized void copy(NoteBoard board, long readMillis) {
        Map<String, Note> open = new HashMap<>();
        board.open().forEach(note -> open.put(note.key(), note));
        entries.values()
                .removeIf(entry -> entry.storedIn() == board.generation()
                        && !open.containsKey(entry.note().key()));
        for (Note note : board.open()) {
            Entry held = entries.get(note.key());
            boolean wanted = held == null
                    ? entries.size() < NoteBoard.MAX_NOTES && !withdrawals.containsKey(note.key())
                    : held.storedIn() > 0
                            && !(held.storedIn() == board.generation()
                                    && held.note().equals(note));
            if (wanted) {
                entries.put(note.key(), new Entry(note, clock.millis(), board.generation()));
            }
        }
        entries.values()
                .removeIf(entry -> entry.storedIn() < board.generation()
                        && board.hasSettled(entry.note(), readMillis - entry.sinceMillis()));
    }

    private void deliver(Entry entry, long generation) {
        Note note = entry.note();
        Optional<NoteKind<?>> kind =
                NoteKind.of(note.key()).filter(known -> known.decode(note).isPresent());
        if (kind.isEmpty()) {
            return; // It is a copy of a later release's note, which the nodes of that release deliver.
        }
        try {
            kind.get().send(metadata, note);
            replace(entry, Optional.of(new Entry(note, entry.sinceMillis(), generation)));
        } catch (AdminException e) {
            replace(entry, Optional.of(entry));
            endRoundOrLog(note.key(), e);
        }
    }

    private void delete(String key, BooleanSupplier isCurrent) {
        NoteKind<?> kind = NoteKind.of(key).orElseThrow();
        try {
            if (isCurrent.getAsBoolean()) {
                kind.delete().accept(metadata, key.substring(kind.prefix().length()));
            }
        } catch (AdminException e) {
            endRoundOrLog(key, e);
            return;
        }
        synchronized (this) {
            withdrawals.remove(key, isCurrent);
        }
    }

    /** A failure that passes would meet the other notes too, each after a timeout. A refusal concerns only one note. */
    private void endRoundOrLog(String key, AdminException failure) {
        if (failure.kind().mayPass()) {
            throw failure;
        }
        log.info("[{}] the metadata does not take the change of note {} yet: {}", node, key, failure.getMessage());
    }

    private static boolean isOwed(Entry entry, long generation) {
        return entry.storedIn() == 0 || entry.storedIn() < generation;
    }

    private synchronized boolean owes(long generation) {
        return !withdrawals.isEmpty() || entries.values().stream().anyMatch(entry -> isOwed(entry, generation));
    }

    /** A full outbox gives up the copy of a note that the metadata has. */
    private synchronized boolean add(Entry entry) {
        String key = entry.note().key();
        if (entries.size() >= NoteBoard.MAX_NOTES && !entries.containsKey(key)) {
            Optional<Entry> copy = entries.values().stream()
                    .filter(held -> held.storedIn() > 0)
                    .findFirst();
            if (copy.isEmpty()) {
                return false;
            }
            entries.remove(copy.get().note().key());
        }
        withdrawals.remove(key);
        entries.put(key, entry);
        hasNews = true;
        return true;
    }

    /** Replaces an entry unless it has changed meanwhile, and returns whether it did. The new one is the last in the order. */
    private synchronized boolean replace(Entry expected, Optional<Entry> next) {
        boolean unchanged = entries.remove(expected.note().key(), expected);
        next.filter(any -> unchanged)
                .ifPresent(entry -> entries.put(entry.note().key(), entry));
        return unchanged;
    }

    private synchronized boolean holds(Entry entry) {
        return entry.equals(entries.get(entry.note().key()));
    }

    private synchronized boolean takeNews() {
        boolean had = hasNews;
        hasNews = false;
        return had;
    }

    private synchronized List<Entry> entries() {
        return new ArrayList<>(entries.values());
    }

    private synchronized Map<String, BooleanSupplier> withdrawals() {
        return new LinkedHashMap<>(withdrawals);
    }

    /** Writes the entries if they have changed, and returns whether they are on the disk. */
    private boolean save() {
        synchronized (saving) {
            List<Entry> now = entries();
            if (!loaded || saved.equals(Optional.of(now))) {
                return loaded;
            }
            try {
                saved = Optional.empty();
                file.write(now);
                saved = Optional.of(now);
            } catch (IOException e) {
                if (!cannotSave) {
                    log.warn("[{}] cannot write its outbox, and keeps trying: {}", node, e.toString());
                }
            }
            cannotSave = saved.isEmpty();
            return !cannotSave;
        }
    }
}
