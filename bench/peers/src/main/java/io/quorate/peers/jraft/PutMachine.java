package io.quorate.peers.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.quorate.peers.jraft.FrontConnection.PendingPut;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksDBException;

/** Applies all committed puts in one batch, and then acknowledges them. Without a store, it only acknowledges them. */
final class PutMachine extends StateMachineAdapter {
    private final Optional<PutStore> store;
    private final List<PendingPut> applied = new ArrayList<>();

    PutMachine(Optional<PutStore> store) {
        this.store = store;
    }

    @Override
    public void onApply(Iterator entries) {
        try {
            for (; entries.hasNext(); entries.next()) {
                if (store.isPresent()) {
                    store.get().add(entries.getData().duplicate());
                }
                if (entries.done() instanceof PendingPut put) {
                    applied.add(put);
                }
            }
            if (store.isPresent()) {
                store.get().write();
            }
        } catch (RocksDBException e) {
            JraftServer.halt(e);
        }
        for (int i = 0; i < applied.size(); i++) {
            PendingPut put = applied.get(i);
            put.acknowledge(i + 1 == applied.size() || applied.get(i + 1).connection() != put.connection());
        }
        applied.clear();
    }

    Optional<byte[]> get(byte[] key) {
        return store.flatMap(state -> state.get(key));
    }

    /** Does not hold up apply. The snapshot may therefore contain later puts, which a replay repeats without harm. */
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
