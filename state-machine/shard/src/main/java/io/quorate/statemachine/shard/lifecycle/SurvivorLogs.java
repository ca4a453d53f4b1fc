package io.quorate.statemachine.shard.lifecycle;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.GroupClosedException;
import io.quorate.wal.engine.PeerTransport;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.recovery.LogExtent;
import io.quorate.wal.recovery.SurvivingLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * Reads the logs of other survivors in pages, and answers their reads.
 *
 * <pre>
 * request  version:1 group:uuid from:number
 * answer   first:number last:number lastEpoch:number committed:number records:list(bytes)
 * </pre>
 */
final class SurvivorLogs implements PeerTransport.Receiver {
    private static final int VERSION = 1;
    private static final int PAGE_BYTES = 1 << 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private record Page(LogExtent extent, long from, List<Bytes> records) {}

    private final PeerTransport transport;
    private final ServedReplicas served;
    private final Executor readers;

    SurvivorLogs(PeerTransport transport, ServedReplicas served, Executor readers) {
        this.transport = transport;
        this.served = served;
        this.readers = readers;
    }

    /** Returns the log of a group on the node at an address. */
    SurvivingLog at(String address, UUID group) throws IOException {
        Page empty = fetch(address, group, -1);
        return new SurvivingLog() {
            private Page page = empty;

            @Override
            public LogExtent extent() {
                return empty.extent();
            }

            @Override
            public Bytes read(long index) throws IOException {
                if (index < page.from() || index >= page.from() + page.records().size()) {
                    page = fetch(address, group, index);
                }
                if (page.records().isEmpty()) {
                    throw new IOException("entry " + index + " has just left the log at " + address);
                }
                return page.records().get((int) (index - page.from()));
            }
        };
    }

    private Page fetch(String address, UUID group, long from) throws IOException {
        Bytes request = new Encoder().u8(VERSION).uuid(group).number(from).toBytes();
        try {
            return Decoder.decode(
                    "a page of a survivor's log",
                    transport.call(address, request, TIMEOUT).join(),
                    in -> new Page(
                            new LogExtent(in.number(), in.number(), in.number(), in.number()),
                            from,
                            in.list(Decoder::bytes)));
        } catch (CompletionException e) {
            throw new IOException(
                    "the log at " + address + " cannot be read: " + e.getCause().getMessage(), e);
        }
    }

    @Override
    public void receive(Bytes message) {
        throw new CorruptFormatException("the recovery protocol has only calls");
    }

    @Override
    public CompletableFuture<Bytes> answer(Bytes request) {
        Map.Entry<UUID, Long> wanted = Decoder.decode("a read of a survivor's log", request, in -> {
            in.version(VERSION);
            return Map.entry(in.uuid(), in.number());
        });
        return CompletableFuture.supplyAsync(() -> page(wanted.getKey(), wanted.getValue()), readers);
    }

    private Bytes page(UUID group, long from) {
        try {
            SurvivingLog log = served.find(group)
                    .orElseThrow(() -> new GroupClosedException(group.toString()))
                    .shard()
                    .group()
                    .salvage();
            LogExtent extent = log.extent();
            List<Bytes> records = new ArrayList<>();
            long bytes = 0;
            for (long index = from; extent.has(index) && bytes < PAGE_BYTES; index++) {
                Bytes record = log.read(index);
                records.add(record);
                bytes += record.length();
            }
            return new Encoder()
                    .number(extent.first())
                    .number(extent.last())
                    .number(extent.lastEpoch())
                    .number(extent.committed())
                    .list(records, Encoder::bytes)
                    .toBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
