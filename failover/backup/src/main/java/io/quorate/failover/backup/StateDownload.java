package io.quorate.failover.backup;

import io.quorate.statemachine.cluster.protocol.BackupOps;
import io.quorate.statemachine.cluster.protocol.LogOps;
import io.quorate.statemachine.cluster.rpc.ClusterCalls;
import io.quorate.statemachine.service.AdminError;
import io.quorate.statemachine.service.AdminException;
import io.quorate.topology.ShardId;
import io.quorate.wal.archive.Archive;
import io.quorate.wal.archive.ArchivePiece;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.ship.ShippedState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Streams a state from one replica into an archive. A second thread stores each object while the next one arrives. */
final class StateDownload implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StateDownload.class);

    private final ClusterCalls calls;
    private final ShardId shard;
    private final String address;
    private final LogOps.Snapshot id;
    private final ExecutorService writer;
    private CompletableFuture<Void> writing = CompletableFuture.completedFuture(null);
    /** Comes with the last record. */
    private Optional<ShippedState.Copy> copy = Optional.empty();

    StateDownload(ClusterCalls calls, ShardId shard, String address, LogOps.Snapshot id) {
        this.calls = calls;
        this.shard = shard;
        this.address = address;
        this.id = id;
        this.writer = calls.threads().pool("backup-writer", 1, Stop.FINISH);
    }

    /** Returns nothing if the shard has no state yet. */
    static Optional<StateDownload> begin(ClusterCalls calls, ShardId shard, String address) {
        Optional<Boolean> smallPages = calls.localPort(address).map(port -> true);
        return calls.call(address, BackupOps.BEGIN, new BackupOps.Begin(shard, smallPages))
                .copy()
                .map(id -> new StateDownload(calls, shard, address, id));
    }

    /** Returns the number of bytes. */
    long writeTo(Archive archive, LongConsumer progress) throws IOException {
        // Encryption authenticates this name, so no object of another copy can take the place of one of these.
        Archive.PieceWriter piece = archive.begin(ArchivePiece.Kind.STATE, Long.toHexString(id.id()));
        long sizeBytes = 0;
        while (copy.isEmpty()) {
            List<Bytes> object = new ArrayList<>();
            long endBytes = sizeBytes + BackupFolder.OBJECT_BYTES;
            while (copy.isEmpty() && sizeBytes < endBytes) {
                Bytes page = nextPage();
                if (!page.isEmpty()) {
                    object.add(page);
                }
                sizeBytes += page.length();
                progress.accept(sizeBytes);
            }
            awaitWritten();
            writing = CompletableFuture.runAsync(() -> put(piece, object), writer);
        }
        awaitWritten();
        if (!piece.finish(contentOf(copy.get()))) {
            throw new IOException("another command has written the copy of shard " + shard);
        }
        return sizeBytes;
    }

    /** Passes each part to a writer of layers, and returns the number of bytes that arrived. */
    long writeTo(LayerWriter layer, LongConsumer progress) throws IOException {
        long sizeBytes = 0;
        while (copy.isEmpty()) {
            Bytes page = nextPage();
            for (int at = 0; at < page.length(); ) {
                LogRecord record = LogRecord.decode(page, at);
                layer.add(ShippedState.decode(record.payload()));
                at += record.length();
            }
            sizeBytes += page.length();
            progress.accept(sizeBytes);
        }
        return sizeBytes;
    }

    static Archive.Content contentOf(ShippedState.Copy state) {
        long millis = state.clusterTimeMillis();
        return new Archive.Content(state.lsn(), state.lsn(), millis, millis, state.history());
    }

    /** A page is empty while the node prepares its state. No call is repeated, because the node gives each page only once. */
    private Bytes nextPage() {
        try {
            Bytes page = calls.fetch(address, BackupOps.READ, id);
            for (int at = 0; at < page.length(); ) {
                LogRecord record = LogRecord.decode(page, at);
                if (ShippedState.isLast(record.payload())) {
                    copy = Optional.of(ShippedState.decode(record.payload()).copy());
                }
                at += record.length();
            }
            return page;
        } catch (AdminException | CorruptFormatException e) {
            throw new AdminException(
                    AdminError.FAILED, "the copy of shard " + shard + " broke off: " + e.getMessage(), e);
        }
    }

    private static void put(Archive.PieceWriter piece, List<Bytes> object) {
        try {
            piece.put(object);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private void awaitWritten() throws IOException {
        try {
            writing.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw e;
        }
    }

    @Override
    public void close() {
        writer.shutdown();
        writing.exceptionally(reportedOrUnneeded -> null).join();
        // An aborted backup must free the copy as well, because a node gives out only a few at once.
        boolean interrupted = Thread.interrupted();
        try {
            if (copy.isEmpty()) {
                calls.call(address, LogOps.END_SNAPSHOT, id);
            }
        } catch (AdminException e) {
            log.debug("[{}] the node ends the copy after its own timeout", shard, e);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
