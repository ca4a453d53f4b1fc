package io.quorate.statemachine.store.replica;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateBatch;
import io.quorate.statemachine.store.StateStore;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Keeps a {@link LogChain} in two rows of {@link Keyspace#SYSTEM}, so that it is part of every checkpoint:
 *
 * <pre>
 * "chain1"        group id, after, the store's index, the newest {@link LogRun}
 * "chain1/older"  the list of earlier runs; written only when an epoch begins
 * </pre>
 *
 * <p>The digit is the format's version. Earlier builds leave the rows as they are, and a recovery carries them into another group. They
 * then name another index or group, and the chain begins again. An instance is owned by the thread that applies.
 */
public final class StoredChain {
    static final int MAX_RUNS = 32;

    private static final Bytes HEAD = Bytes.utf8("chain1");
    private static final Bytes OLDER = Bytes.utf8("chain1/older");

    private record Head(UUID group, long after, long through, LogRun run) {}

    private final UUID group;
    private final List<LogRun> runs;
    private long after;
    private boolean olderChanged = true;

    StoredChain(UUID group, StateStore store) {
        LogChain stored = read(group, store);
        this.group = group;
        this.runs = new ArrayList<>(stored.runs());
        this.after = stored.after();
    }

    /** Reads the chain of a store to which nothing is being written. */
    public static LogChain read(UUID group, StateStore store) {
        long index = store.position().index();
        StateView system = store.view(Keyspace.SYSTEM);
        Optional<Head> head = system.get(HEAD)
                .map(row -> Decoder.decode(
                        "the log's checksum",
                        row,
                        in -> new Head(in.uuid(), in.number(), in.number(), LogRun.read(in))))
                .filter(found -> found.group.equals(group) && found.through == index);
        if (head.isEmpty()) {
            return new LogChain(index, index, List.of());
        }
        List<LogRun> runs = new ArrayList<>(Decoder.<List<LogRun>>decode(
                "the log's older checksums", system.get(OLDER).orElse(Bytes.EMPTY), in -> in.list(LogRun::read)));
        runs.add(head.get().run);
        return new LogChain(head.get().after, index, runs);
    }

    static boolean isKey(Bytes key) {
        return key.equals(HEAD) || key.equals(OLDER);
    }

    void add(long epoch, long index, EntryBatch batch) {
        int newest = runs.size() - 1;
        if (newest >= 0 && runs.get(newest).epoch() == epoch) {
            runs.set(newest, runs.get(newest).then(index, batch));
        } else {
            runs.add(LogRun.of(epoch, index, batch));
            olderChanged = true;
        }
        if (runs.size() > MAX_RUNS) {
            after = runs.remove(0).last();
        }
    }

    LogChain through(long index) {
        return new LogChain(after, index, runs);
    }

    /** Writes both rows, because the copy of a primary's state deletes or replaces them. */
    void rewrite(long index, StateBatch batch) {
        olderChanged = true;
        drain(index, batch);
    }

    void drain(long index, StateBatch batch) {
        int newest = runs.size() - 1;
        if (newest < 0) {
            return;
        }
        Encoder head = new Encoder().uuid(group).number(after).number(index);
        batch.put(Keyspace.SYSTEM, HEAD, LogRun.write(head, runs.get(newest)).toBytes());
        if (olderChanged) {
            batch.put(
                    Keyspace.SYSTEM,
                    OLDER,
                    new Encoder().list(runs.subList(0, newest), LogRun::write).toBytes());
            olderChanged = false;
        }
    }
}
