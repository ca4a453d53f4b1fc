package io.quorate.statemachine.stripe;

import io.quorate.statemachine.host.HostedShard;
import io.quorate.statemachine.host.SlotStatus;
import io.quorate.wal.io.BlockFile;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.segment.SealedSegment;
import io.quorate.wal.segment.SealedSegment.Range;
import io.quorate.wal.segment.SegmentDamagedException;
import io.quorate.wal.stripe.ColdSegment;
import io.quorate.wal.stripe.StripedObject;
import io.quorate.wal.stripe.StripedObjects.Listing;
import io.quorate.wal.stripe.TierPolicy;
import io.quorate.wal.stripe.store.NewObject;
import io.quorate.wal.stripe.store.StripedStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves sealed segments of a shard's committed log from copies on all members to stripes, on the leader, and removes those that no slot needs
 * any more. Members let go of their copies by themselves, once a checkpoint holds that all chunks of a segment were durable.
 */
final class LogTiering {
    private static final Logger log = LoggerFactory.getLogger(LogTiering.class);
    /** While more wait there is no limit: or a shard that is written faster than that would fill the disks with copies. */
    private static final int MOST_WAITING = 4;

    private final HostedShard shard;
    private final StripedStore store;
    private final long bytesPerSecond;

    LogTiering(HostedShard shard, StripedStore store, long bytesPerSecond) {
        this.shard = shard;
        this.store = store;
        this.bytesPerSecond = bytesPerSecond;
    }

    /**
     * Does what there is to do now.
     *
     * @param over asked between segments
     */
    void run(BooleanSupplier over) throws IOException {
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
        if (objects.tiering().isPresent() && needed.isPresent()) {
            Set<String> there =
                    objects.published().stream().map(StripedObject::name).collect(Collectors.toSet());
            List<Range> waiting = cold(objects.tiering().get(), needed.get());
            waiting.removeIf(segment -> there.contains(name(segment)));
            for (int i = 0; i < waiting.size() && !over.getAsBoolean(); i++) {
                move(waiting.get(i), objects.tiering().get(), waiting.size() - i > MOST_WAITING);
            }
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

    private void move(Range segment, TierPolicy policy, boolean urgent) throws IOException {
        String name = name(segment);
        NewObject object = new NewObject(name, policy.form(), Optional.empty(), true, urgent ? 0 : bytesPerSecond);
        try (BlockFile file = shard.shipping().open(segment)) {
            SealedSegment.open(file, Path.of(name), segment.first())
                    .check(); // or all would let go of intact copies for a damaged one
            store.write(object, new Content(file));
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
                policy.form().redundancy());
    }

    /** A file from its beginning to its end. */
    private static final class Content extends InputStream {
        private final BlockFile file;
        private long at;

        Content(BlockFile file) {
            this.file = file;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int read = file.read(ByteBuffer.wrap(into, offset, length), at);
            at += read;
            return read == 0 && length > 0 ? -1 : read;
        }
    }
}
