package io.quorate.statemachine.shard.salvage;

import io.quorate.statemachine.app.StateView;
import io.quorate.statemachine.kv.KvApplication;
import io.quorate.statemachine.kv.KvQuery;
import io.quorate.statemachine.kv.KvResult;
import io.quorate.statemachine.shard.BundledEngines;
import io.quorate.statemachine.shard.multimaster.CheckpointedStore;
import io.quorate.statemachine.store.Keyspace;
import io.quorate.statemachine.store.StateStore;
import io.quorate.statemachine.store.StateStoreException;
import io.quorate.statemachine.store.StateStoreFactory;
import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.topology.Consensus;
import io.quorate.wal.engine.EngineProvider;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.files.FileCheckpoint;
import io.quorate.wal.files.FileList;
import io.quorate.wal.files.FileRows;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Writes out a replica that was set aside. It needs neither the shard's application nor its merge function. */
record SalvageExport(SetAsideReplica.Source shard, Path directory) {
    void write(StateStoreFactory stores, Path live, OutputStream out) throws IOException {
        Optional<Path> checkpoint = new CheckpointStorage(directory.resolve(SetAsideDirectory.STATE))
                .newest()
                .map(StateCheckpoint::directory);
        if (checkpoint.filter(FileCheckpoint::isIn).isPresent()) {
            writeFiles(checkpoint.get(), new SalvageLines(out));
            Files.copy(directory.resolve(SetAsideDirectory.ENTRIES), out);
            return;
        }
        try (StateStore store = stores.open(live, checkpoint)) {
            if (shard.engine().equals(Consensus.GOSSIP.engine())) {
                provider().export(CheckpointedStore.viewOf(store), out);
            } else {
                writeKeys(store.view(Keyspace.USER), new SalvageLines(out));
                Files.copy(directory.resolve(SetAsideDirectory.ENTRIES), out);
            }
        } catch (StateStoreException | UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private EngineProvider provider() throws IOException {
        return BundledEngines.withListed().stream()
                .filter(provider -> provider.name().equals(shard.engine()))
                .findFirst()
                .orElseThrow(() -> new IOException("engine '" + shard.engine() + "' is not on the class path"));
    }

    private void writeKeys(StateView state, SalvageLines lines) {
        if (!shard.application().equals(KvApplication.NAME)) {
            state.scan(Bytes.EMPTY, Optional.empty(), (key, value) -> {
                lines.key(OptionalLong.empty(), key, value);
                return true;
            });
            return;
        }
        Optional<KvQuery.Range> rest = Optional.of(KvQuery.prefix(Bytes.EMPTY));
        while (rest.isPresent()) {
            KvResult.Page page = (KvResult.Page)
                    KvResult.decode(new KvApplication().query(rest.get().encode(), state));
            page.entries().forEach(entry -> lines.key(OptionalLong.of(entry.version()), entry.key(), entry.value()));
            rest = page.next().map(rest.get()::continueAt);
        }
    }

    private static void writeFiles(Path checkpoint, SalvageLines lines) throws IOException {
        try {
            FileCheckpoint saved = FileCheckpoint.verified(checkpoint);
            List<FileList.Item> items = saved.files().items();
            items.stream()
                    .filter(item -> item.sizeBytes() <= 0)
                    .forEach(item -> lines.file(item.path() + (item.isDirectory() ? "/" : ""), 0, Bytes.EMPTY));
            FileRows.read(saved.files(), saved::place, (file, offset, content) -> {
                lines.file(items.get(file).path(), offset, content);
                return true;
            });
        } catch (CorruptFormatException | UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
