package io.quorate.bench.peers.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.quorate.bench.peers.jraft.FrontConnection.PendingPut;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksDBException;

/** Applies all committed commands in one batch, and then acknowledges them. Without a store, it only acknowledges them. */
final class BatchMachine extends StateMachineAdapter {
    private static final int MAX_BATCH_COMMANDS = 4096;

    private final Optional<RocksStore> store;
    private final List<PendingPut> applied = new ArrayList<>();

    BatchMachine(Optional<RocksStore> store) {
        this.store = store;
    }

    @Override
    public void onApply(Iterator entries) {
        try {
            for (long count = 1; entries.hasNext(); entries.next(), count++) {
                if (store.isPresent()) {
                    store.get().add(entries.getIndex(), entries.getData().duplicate());
                    if (count % MAX_BATCH_COMMANDS == 0) {
                        store.get().write();
                    }
                }
                if (entries.done() instanceof PendingPut put) {
                    applied.add(put);
                }
            }
            if (store.isPresent()) {
                store.get().write();
            }
        } catch (RocksDBException | RuntimeException e) {
            JraftServer.halt(e);
        }
        for (int i = 0; i < applied.size(); i++) {
            PendingPut put = applied.get(i);
            put.acknowledge(i + 1 == applied.size() || applied.get(i + 1).connection() != put.connection());
        }
        applied.clear();
    }

    Optional<byte[]> query(byte[] query) {
        return store.flatMap(state -> state.query(query));
    }

    /** Does not hold up apply. The snapshot may therefore contain later commands, whose replay the store must tolerate. */
    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        new Thread(() -> save(writer, done), "snapshot").start();
    }

    private void save(SnapshotWriter writer, Closure done) {
        try {
            if (store.isPresent()) {
                store.get().save(Path.of(writer.getPath())).forEach(writer::addFile);
            }
            done.run(Status.OK());
        } catch (IOException | RocksDBException e) {
            JraftServer.halt(e);
        }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        try {
            if (store.isPresent()) {
                store.get()
                        .load(reader.listFiles().stream()
                                .map(Path.of(reader.getPath())::resolve)
                                .toList());
            }
        } catch (IOException | RocksDBException e) {
            JraftServer.halt(e);
        }
        return true;
    }

    @Override
    public void onError(RaftException failure) {
        JraftServer.halt(failure);
    }
}
