package io.quorate.statemachine.node.stripe;

import io.quorate.statemachine.store.hosted.ManagedShard;
import io.quorate.statemachine.store.hosted.SlotStatus;
import io.quorate.wal.engine.ThreadOwner;
import io.quorate.wal.engine.ThreadOwner.Stop;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.segment.SealedSegment;
import io.quorate.wal.segment.SealedSegment.Range;
import io.quorate.wal.segment.SegmentDamagedException;
import io.quorate.wal.stripe.ColdSegment;
import io.quorate.wal.stripe.StripeForm;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.TierPolicy;
import io.quorate.wal.stripe.store.NewObject;
import io.quorate.wal.stripe.store.ObjectBatch;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves sealed segments of a shard's committed log from copies on all members to stripes, on the leader, and removes those that no slot needs
 * any more. Members let go of their copies by themselves, once a checkpoint holds that all chunks of a segment were durable.
 */
final class LogTiering {
    private static final Logger log = LoggerFactory.getLogger(LogTiering.class);
    /** If more wait, all go without a limit for that turn: or a shard that is written faster than that would fill the disks with copies. */
    private static final int MOST_WAITING = 4;
    /** Moved at once then: one is sent while another is checked, begun or synced. */
    private static final int AT_ONCE = 2;

    private final ManagedShard shard;
    private final StripedStore store;
    private final ThreadOwner owner;
    private final long bytesPerSecond;

    LogTiering(ManagedShard shard, StripedStore store, long bytesPerSecond, ThreadOwner owner) {
        this.owner = owner;
        this.shard = shard;
        this.store = store;
        this.bytesPerSecond = bytesPerSecond;
    }

    /**
     * Does what there is to do now.
     *
     * @param over asked between segments
     * @return whether some were moved, and more wait
     */
    boolean run(BooleanSupplier over) throws IOException {
        Listing objects = shard.objects();
        Optional<Lsn> needed = shard.slots().stream()
                .map(SlotStatus::slot)
                .filter(slot -> slot.holdsBack())
                .map(slot -> slot.confirmed().next())
                .min(Comparator.naturalOrder());
        for (StripedObject object : objects.published()) {
            Optional<ColdSegment> segment = ColdSegment.of(object.name());
            if (segment.isPresent()
                    && needed.filter(first -> first.compareTo(segment.get().last()) <= 0)
                            .isEmpty()) {
                store.delete(object);
            }
        }
        if (objects.tiering().isEmpty() || needed.isEmpty()) {
            return false;
        }
        List<Range> waiting = cold(objects.tiering().get(), needed.get());
        waiting.removeIf(segment -> objects.find(name(segment)).isPresent());
        return !waiting.isEmpty() && move(waiting, objects.tiering().get().form(), over);
    }

    /** Oldest first, and none is published before those before it: the striped part of the log has no gaps. */
    private boolean move(List<Range> segments, StripeForm form, BooleanSupplier over) throws IOException {
        boolean urgent = segments.size() > MOST_WAITING;
        ObjectBatch batch = store.batch();
        ExecutorService threads = owner.pool("tiering", AT_ONCE, Stop.FINISH);
        try {
            Future<?> last = CompletableFuture.completedFuture(null);
            int begun = 0;
            while (begun < segments.size() && !over.getAsBoolean()) {
                Range segment = segments.get(begun++);
                NewObject object =
                        new NewObject(name(segment), form, Optional.empty(), true, urgent ? 0 : bytesPerSecond);
                Future<?> before = last;
                last = threads.submit(() -> move(segment, batch, object, before));
                await(urgent ? before : last);
            }
            await(last);
            return begun > 0 && begun < segments.size();
        } finally {
            // one behind a failure gives up at its next read; an interrupt could reach Ratis, which closes the replica
            // for it
            threads.shutdown();
        }
    }

    private static void await(Future<?> move) throws IOException {
        try {
            move.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("moving log to stripes was ended");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException("moving log to stripes failed", e.getCause());
        }
    }

    /** Segments behind which there is as much log as is to stay, oldest first. */
    private List<Range> cold(TierPolicy policy, Lsn needed) {
        List<Range> newestFirst = new ArrayList<>(shard.shipping().keptSegments());
        Collections.reverse(newestFirst);
        List<Range> cold = new ArrayList<>();
        long newer = 0;
        for (Range segment : newestFirst) {
            if (newer >= policy.keepBytes() && segment.last().compareTo(needed) >= 0) {
                cold.add(0, segment);
            }
            newer += segment.bytes();
        }
        return cold;
    }

    private static String name(Range segment) {
        return new ColdSegment(segment.first(), segment.last()).name();
    }

    private StripedObject move(Range segment, ObjectBatch batch, NewObject object, Future<?> before)
            throws IOException {
        StripedObject written;
        try (BlockFile file = shard.shipping().open(segment)) {
            // or all would let go of intact copies for a damaged one
            SealedSegment.open(file, Path.of(object.name()), segment.first()).check();
            // room for as many as go at once, or a node that has it for one would fail both, each time
            written = batch.write(
                    object, new Content(file, before), (object.bytesPerSecond() == 0 ? AT_ONCE : 1) * file.size());
        } catch (SegmentDamagedException e) {
            throw new IOException(
                    "the copy on this node is damaged, and no log behind it is moved until another member leads ('quorate leader transfer "
                            + shard.descriptor().shard() + " NODE'): " + e.getMessage(),
                    e);
        }
        log.info(
                "[{}] entries {} to {} of the log are striped as {}",
                shard.descriptor().shard(),
                segment.first(),
                segment.last(),
                object.form().redundancy());
        return written;
    }

    /** A segment from its beginning to its end, which comes only once the segment before it is published, and not if that fails. */
    private static final class Content extends InputStream {
        private final BlockFile file;
        private final Future<?> before;
        private long at;

        Content(BlockFile file, Future<?> before) {
            this.file = file;
            this.before = before;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (before.isDone()) {
                await(before); // no more is sent once it has failed
            }
            int read = file.read(ByteBuffer.wrap(into, offset, length), at);
            at += read;
            if (read > 0 || length == 0) {
                return read;
            }
            await(before);
            return -1;
        }
    }
}
