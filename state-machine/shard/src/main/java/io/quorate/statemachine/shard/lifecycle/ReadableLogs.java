package io.quorate.statemachine.shard.lifecycle;

import io.quorate.statemachine.store.apply.CheckpointStorage;
import io.quorate.statemachine.store.apply.EntryMarks;
import io.quorate.topology.ShardDescriptor;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.engine.StateCheckpoint;
import io.quorate.wal.io.DiskErrors;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.recovery.CombinedLog;
import io.quorate.wal.recovery.LogGap;
import io.quorate.wal.recovery.LogSalvage;
import io.quorate.wal.recovery.ReadableLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Reads the intact entries of open and damaged replicas, here and on other nodes, for a shard that is rebuilt from all of them. Thread-safe.
 *
 * <pre>
 * request  version:1 group:uuid epoch:number first:number last:number
 * answer   payloads:list(bytes), from the first one on
 * </pre>
 */
final class ReadableLogs implements PeerTransport.Receiver {

    private static final int VERSION = 1;
    private static final int PAGE_BYTES = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Reads past every gap. */
    @FunctionalInterface
    private interface IntactOnly extends LogSalvage.Entries {
        @Override
        default void skipped(LogGap gap) {}
    }

    private final HostResources host;
    private final ShardLives lives;
    private final PeerTransport transport;

    ReadableLogs(HostResources host, ShardLives lives) {
        this.host = host;
        this.lives = lives;
        this.transport = host.transportOf("salvage");
        transport.serve(this);
    }

    /** Reads all of this node's replica; empty if it has none of that generation. */
    Optional<ReadableLog> describe(ShardDescriptor shard) throws IOException {
        OfferedShards.checkStored(host.settings(), shard);
        lives.adopt(shard);
        Optional<ShardDescriptor> stored = lives.table()
                .fileOf(shard.groupId())
                .filter(ShardFile::isStored)
                .map(ShardFile::descriptor);
        if (stored.isEmpty()) {
            return Optional.empty();
        }
        List<CombinedLog.Span> spans = new ArrayList<>();
        read(shard.groupId(), -1, (epoch, index, payload) -> {
            int newest = spans.size() - 1;
            if (newest >= 0
                    && spans.get(newest).epoch() == epoch
                    && spans.get(newest).last() == index - 1) {
                spans.set(newest, new CombinedLog.Span(epoch, spans.get(newest).first(), index));
            } else {
                spans.add(new CombinedLog.Span(epoch, index, index));
            }
        });
        return Optional.of(new ReadableLog(
                lives.table().stateOf(shard).has(ReplicaState.Mark.QUARANTINED), startOf(stored.get()), spans));
    }

    private Optional<ReadableLog.Start> startOf(ShardDescriptor shard) throws IOException {
        if (shard.isWitness(host.self())) {
            return Optional.empty();
        }
        try {
            EntryMarks.open(host.directory().marks(shard.groupId()));
        } catch (IOException | CorruptFormatException e) {
            if (!DiskErrors.isDamage(e)) {
                throw e;
            }
            return Optional.empty();
        }
        return Optional.of(intactCheckpoint(shard)
                .map(found -> new ReadableLog.Start(found.epoch(), found.index()))
                .orElse(new ReadableLog.Start(0, -1)));
    }

    Optional<StateCheckpoint> intactCheckpoint(ShardDescriptor shard) throws IOException {
        List<StateCheckpoint> all = new CheckpointStorage(host.directory().checkpointsOf(shard)).list();
        for (int i = all.size() - 1; i >= 0; i--) {
            try {
                CheckpointStorage.verify(all.get(i).directory(), host.storesOf(shard), bytes -> {});
                return Optional.of(all.get(i));
            } catch (IOException e) {
                if (!DiskErrors.isDamage(e)) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    /** An open replica may deliver earlier entries first. */
    private void read(UUID group, long afterIndex, IntactOnly into) throws IOException {
        lives.readLog(group, afterIndex, into);
    }

    /** Delivers a combined log, whose pieces name the addresses of their nodes. */
    void fetch(UUID group, CombinedLog log, LogSalvage.Entries into) throws IOException {
        for (CombinedLog.Piece piece : log.pieces()) {
            CombinedLog.Span span = piece.span();
            long index = span.first();
            while (index <= span.last()) {
                List<Bytes> page = fetch(piece.log(), group, new CombinedLog.Span(span.epoch(), index, span.last()));
                if (page.isEmpty()) {
                    throw new IOException("entry " + index + " can no longer be read at " + piece.log());
                }
                for (Bytes payload : page) {
                    into.accept(span.epoch(), index++, payload);
                }
            }
        }
    }

    private List<Bytes> fetch(String address, UUID group, CombinedLog.Span span) throws IOException {
        Encoder request = new Encoder().u8(VERSION).uuid(group).number(span.epoch());
        try {
            return Decoder.decode(
                    "a page of a replica's log",
                    transport
                            .call(
                                    address,
                                    request.number(span.first())
                                            .number(span.last())
                                            .toBytes(),
                                    TIMEOUT)
                            .join(),
                    in -> in.list(Decoder::bytes));
        } catch (CompletionException e) {
            throw new IOException(
                    "the log at " + address + " cannot be read: " + e.getCause().getMessage(), e);
        }
    }

    @Override
    public void receive(Bytes message) {
        throw new CorruptFormatException("the salvage protocol has only calls");
    }

    @Override
    public CompletableFuture<Bytes> answer(Bytes request) {
        Map.Entry<UUID, CombinedLog.Span> wanted = Decoder.decode("a read of a replica's log", request, in -> {
            in.version(VERSION);
            return Map.entry(in.uuid(), new CombinedLog.Span(in.number(), in.number(), in.number()));
        });
        return CompletableFuture.supplyAsync(
                () -> page(wanted.getKey(), wanted.getValue()), host.executors().readers());
    }

    private Bytes page(UUID group, CombinedLog.Span span) {
        List<Bytes> payloads = new ArrayList<>();
        long[] bytes = {0};
        try {
            read(group, span.first() - 1, (epoch, index, payload) -> {
                if (index > span.last() || bytes[0] >= PAGE_BYTES) {
                    throw new CancellationException();
                }
                if (epoch == span.epoch() && index == span.first() + payloads.size()) {
                    payloads.add(payload);
                    bytes[0] += payload.length() + 1;
                }
            });
        } catch (CancellationException full) {
            // A log has no other way to stop its reading.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Encoder().list(payloads, Encoder::bytes).toBytes();
    }
}
