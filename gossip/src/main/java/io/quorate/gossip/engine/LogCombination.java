package io.quorate.gossip.engine;

import io.quorate.gossip.replication.CausalSelection;
import io.quorate.gossip.replication.StoredItem;
import io.quorate.gossip.replication.WriteBatch;
import io.quorate.gossip.storage.ReplicaLog;
import io.quorate.topology.PeerId;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.CombinableLog;
import io.quorate.wal.engine.ReplicaRoster;
import io.quorate.wal.io.Directory;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.io.DurableFiles;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.VersionVector;
import io.quorate.wal.segment.LogIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

/**
 * Writes a damaged replica a new log from the intact batches of all replicas. Each log is in causal order, so it takes turns until no log
 * continues. The roster must give the replica a new origin, because another one may still have later writes of the old one.
 *
 * <pre>
 * request  version:1 have:vector
 * answer   known:vector batches:list
 * </pre>
 */
record LogCombination(ShardDescriptor shard, GroupFiles files) implements CombinableLog {
    private static final int VERSION = 1;
    private static final int PAGE_BYTES = 1 << 20;

    private record Page(VersionVector known, List<WriteBatch> batches) {}

    /** Appends in portions, because each append costs an fsync. */
    private static final class Appender implements Consumer<WriteBatch> {
        private final ReplicaLog log;
        private final List<StoredItem> waiting = new ArrayList<>();
        private long bytes;

        Appender(ReplicaLog log) {
            this.log = log;
        }

        @Override
        public void accept(WriteBatch batch) {
            waiting.add(batch);
            bytes += batch.sizeBytes();
            if (bytes >= 4L * PAGE_BYTES) {
                flush();
            }
        }

        void flush() {
            try {
                log.append(waiting);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            waiting.clear();
            bytes = 0;
        }
    }

    @Override
    public Bytes answer(Bytes request) throws IOException {
        CausalSelection selection = new CausalSelection(Decoder.decode("a read of a gossip log", request, in -> {
            in.version(VERSION);
            return VersionVector.readFrom(in);
        }));
        List<WriteBatch> batches = new ArrayList<>();
        long[] bytes = {0};
        try {
            readOwn(selection, batch -> {
                batches.add(batch);
                bytes[0] += batch.sizeBytes();
                if (bytes[0] >= PAGE_BYTES) {
                    throw new CancellationException();
                }
            });
        } catch (CancellationException full) {
            // A log has no other way to stop its reading.
        }
        Encoder out = new Encoder();
        selection.known().writeTo(out);
        return out.list(batches, (to, batch) -> batch.writeTo(to)).toBytes();
    }

    @Override
    public Reach preview(Optional<Bytes> checkpoint, List<Other> others) throws IOException {
        return combine(StoredKeys.vectorOf(checkpoint), others, batch -> {});
    }

    @Override
    public Reach replace(Optional<Bytes> checkpoint, List<Other> others, PeerId self, ReplicaRoster roster)
            throws IOException {
        ReplicaFile file = ReplicaFile.of(self, roster)
                .orElseThrow(() -> new IOException(self + " is not a member of shard " + shard.shard()));
        files.checkUnused(file);
        checkOrigin(file);
        if (Files.notExists(files.log()) && Files.exists(files.replacedLog())) {
            DurableFiles.move(files.replacedLog(), files.log());
        }
        DurableFiles.deleteTree(files.replacedLog());
        DurableFiles.deleteTree(files.combinedLog());
        DurableFiles.createDirectories(files.combinedLog());
        Reach reach = write(file, StoredKeys.vectorOf(checkpoint), others);
        if (Files.exists(files.log())) {
            DurableFiles.move(files.log(), files.replacedLog());
        }
        file.write(files.replica());
        DurableFiles.move(files.combinedLog(), files.log());
        DurableFiles.deleteTree(files.replacedLog());
        return reach;
    }

    private void checkOrigin(ReplicaFile file) throws IOException {
        Optional<ReplicaFile> stored;
        try {
            stored = ReplicaFile.read(files.replica());
        } catch (IOException e) {
            if (!DiskErrors.isPermanentDamage(e)) {
                throw e;
            }
            return;
        }
        if (stored.filter(found -> found.self().joined() >= file.self().joined())
                .isPresent()) {
            throw new IOException("the members of shard " + shard.shard() + " have changed; repeat this");
        }
    }

    private Reach write(ReplicaFile file, VersionVector checkpoint, List<Other> others) throws IOException {
        LogIdentity identity = new LogIdentity(shard.cluster(), shard.shard(), shard.generation());
        try (ReplicaLog log =
                ReplicaLog.open(Directory.onDisk(files.combinedLog()), identity, file.self(), ReplicaLog.LIMITS)) {
            log.append(List.of(new StoredItem.Marker(file.replicas(), true, checkpoint)));
            Appender appender = new Appender(log);
            Reach reach = combine(checkpoint, others, appender);
            appender.flush();
            return reach;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private Reach combine(VersionVector checkpoint, List<Other> others, Consumer<WriteBatch> into) throws IOException {
        CausalSelection selection = new CausalSelection(checkpoint);
        boolean continued = true;
        boolean cut = false;
        while (continued) {
            cut = readOwn(selection, into);
            VersionVector before = selection.taken();
            for (Other other : others) {
                Page page = ask(other, selection.taken());
                selection.heardOf(page.known());
                page.batches().stream().filter(selection::take).forEachOrdered(into);
            }
            continued = !selection.taken().equals(before);
        }
        return new Reach(selection.taken().count(), selection.known().count(), cut);
    }

    private static Page ask(Other other, VersionVector have) throws IOException {
        Encoder request = new Encoder().u8(VERSION);
        have.writeTo(request);
        return Decoder.decode(
                "a page of a gossip log",
                other.ask(request.toBytes()),
                in -> new Page(VersionVector.readFrom(in), in.list(WriteBatch::readFrom)));
    }

    /** Returns true if the log ends in a gap. A crash between the two renames of {@link #replace} leaves it under its other name. */
    private boolean readOwn(CausalSelection selection, Consumer<WriteBatch> into) throws IOException {
        Path log = Files.isDirectory(files.log()) ? files.log() : files.replacedLog();
        if (!Files.isDirectory(log)) {
            return true;
        }
        boolean[] cut = {true};
        try {
            ReplicaLog.readIntact(
                    Directory.onDisk(log),
                    item -> {
                        cut[0] = false;
                        if (item instanceof StoredItem.Marker marker) {
                            selection.heardOf(marker.floor());
                        } else if (item instanceof WriteBatch batch && selection.take(batch)) {
                            into.accept(batch);
                        }
                    },
                    gap -> cut[0] = true);
        } catch (IOException e) {
            if (!DiskErrors.isDamage(e)) {
                throw e;
            }
            return true;
        }
        return cut[0];
    }
}
