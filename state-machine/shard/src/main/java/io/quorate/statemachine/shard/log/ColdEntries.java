package io.quorate.statemachine.shard.log;

import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.SliceLimits;
import io.quorate.wal.segment.SealedSegment;
import io.quorate.wal.stripe.ColdSegment;
import io.quorate.wal.stripe.StripeCommand;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.chunk.ChunkNodes;
import io.quorate.wal.stripe.store.ObjectLog;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.IOException;
import java.lang.ref.SoftReference;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Committed entries that slots need and that lie in stripes by now. Thread-safe. The segments that were read last stay open, since readers go on
 * where they were.
 */
public final class ColdEntries {
    /** So many readers in different segments do not make one another fetch their stripes again. */
    private static final int MOST_OPEN = 4;

    private final Supplier<Listing> objects;
    private final StripedStore store;
    private final Executor executor;
    private volatile Segments segments = new Segments(Listing.EMPTY);
    /** The latest first; each holds some stripes, also for a reader that is gone, until memory is needed. Used by one read at a time. */
    private final Deque<SoftReference<Open>> open = new ArrayDeque<>();
    /** The last read: one after the other, so that a shard whose log cannot be read keeps one thread busy and no more. */
    private CompletableFuture<List<LogEntry>> last = CompletableFuture.completedFuture(List.of());

    /** The objects that are segments, by their first entries, of one listing. */
    private static final class Segments {
        private final Listing of;
        private final NavigableMap<Lsn, Segment> byFirst = new TreeMap<>();

        Segments(Listing of) {
            this.of = of;
            of.published()
                    .forEach(object -> ColdSegment.of(object.name())
                            .ifPresent(range -> byFirst.put(range.first(), new Segment(range, object))));
        }
    }

    private record Segment(ColdSegment range, StripedObject object) {}

    private record Open(ColdSegment range, SealedSegment entries) {}

    /**
     * @param objects of the shard, as this replica knows them
     * @param executor for reading, which waits for other nodes
     */
    public ColdEntries(UUID group, Supplier<Listing> objects, ChunkNodes nodes, Executor executor) {
        this.executor = executor;
        this.objects = objects;
        this.store = new StripedStore(new OwnObjects(group, objects), nodes);
    }

    /** A replica knows what it needs to read; it changes nothing. */
    private record OwnObjects(UUID group, Supplier<Listing> known) implements ObjectLog {
        @Override
        public Listing objects() {
            return known.get();
        }

        @Override
        public Lsn change(StripeCommand command) {
            throw new UnsupportedOperationException("only read here");
        }
    }

    /** Whether an entry lies in stripes. */
    boolean has(Lsn lsn) {
        return find(lsn).isPresent();
    }

    private Optional<Segment> find(Lsn lsn) {
        return Optional.ofNullable(segments().floorEntry(lsn))
                .map(Map.Entry::getValue)
                .filter(segment -> holds(segment.range, lsn));
    }

    /** Made anew only when objects have changed. */
    private NavigableMap<Lsn, Segment> segments() {
        Listing now = objects.get();
        Segments known = segments;
        if (known.of != now) {
            known = new Segments(now);
            segments = known;
        }
        return known.byFirst;
    }

    /**
     * Entries from one on that lies in stripes; none if it does not any more.
     *
     * @return fails with an {@link IOException} if too few nodes that have it answer
     */
    synchronized CompletableFuture<List<LogEntry>> read(Lsn from, SliceLimits limits) {
        CompletableFuture<List<LogEntry>> read = last.handle((before, failure) -> from)
                .thenApplyAsync(
                        lsn -> {
                            try {
                                return readNow(lsn, limits);
                            } catch (IOException e) {
                                throw new CompletionException(e);
                            }
                        },
                        executor);
        last = read;
        return read;
    }

    private List<LogEntry> readNow(Lsn from, SliceLimits limits) throws IOException {
        Optional<Open> found = take(from);
        if (found.isEmpty()) {
            return List.of();
        }
        Open segment = found.get();
        List<LogEntry> entries = segment.entries.read(from, limits);
        // behind its end, what it remembers is of no use to who reads on
        if (!entries.get(entries.size() - 1).lsn().equals(segment.range.last())) {
            open.addFirst(new SoftReference<>(segment));
        }
        if (open.size() > MOST_OPEN) {
            open.removeLast();
        }
        return entries;
    }

    /** The segment of an entry: out of those that are open, or opened now. */
    private Optional<Open> take(Lsn lsn) throws IOException {
        for (SoftReference<Open> kept : open) {
            Open segment = kept.get();
            if (segment != null && holds(segment.range, lsn)) {
                open.remove(kept);
                return Optional.of(segment);
            }
        }
        Optional<Segment> found = find(lsn);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        ColdSegment range = found.get().range;
        return Optional.of(new Open(
                range, SealedSegment.open(store.open(found.get().object), Path.of(range.name()), range.first())));
    }

    private static boolean holds(ColdSegment range, Lsn lsn) {
        return range.first().compareTo(lsn) <= 0 && range.last().compareTo(lsn) >= 0;
    }

    /** Bytes of segments with entries from an LSN on. */
    long bytesFrom(Lsn from) {
        return segments().values().stream()
                .filter(segment -> segment.range.last().compareTo(from) >= 0)
                .mapToLong(segment -> segment.object.length())
                .sum();
    }
}
