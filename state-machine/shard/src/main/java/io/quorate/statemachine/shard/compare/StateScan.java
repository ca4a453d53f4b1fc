package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.shard.multimaster.CheckpointedStore;
import io.quorate.statemachine.store.Position;
import io.quorate.statemachine.store.RowDigest;
import io.quorate.statemachine.store.apply.StatePins;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.CpuShortage;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.resource.BackgroundRead;
import io.quorate.wal.resource.RateLimiter;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/** Reads one pinned state of a replica, or a range of its keys, into a digest. Thread-safe. */
final class StateScan {
    private static final long THROTTLED_SLICE_BYTES = 1 << 20;
    private static final long FAST_SLICE_BYTES = 64 << 20;

    final ComparedReplica replica;

    /** False if the coordinator may send digests of other builds, which prove nothing about this replica. */
    final boolean mayJudge;

    private final StatePins.Pin pin;
    private volatile long readBytes;
    private volatile Optional<MultiMasterGroup.Fingerprint> digest = Optional.empty();
    private volatile Optional<String> failure = Optional.empty();
    private volatile Optional<Bytes> position = Optional.empty();
    private volatile long askedAtNanos = System.nanoTime();

    /** Present if only a range is read. */
    private volatile Optional<KeyRange> range = Optional.empty();

    StateScan(ComparedReplica replica, long index, boolean mayJudge) {
        this.replica = replica;
        this.mayJudge = mayJudge;
        this.pin = replica.pins.at(replica.multiMaster.isPresent() ? -1 : index);
    }

    ScanState state() {
        askedAtNanos = System.nanoTime();
        boolean ordered = replica.multiMaster.isEmpty();
        long index = ordered && failure.isEmpty() ? replica.pins.index() : -1;
        position = position.or(() -> pin.position()
                .map(at -> ordered
                        ? new Encoder().number(at.index()).toBytes()
                        : CheckpointedStore.viewOf(pin, bytes -> {}).position().orElse(Bytes.EMPTY)));
        Optional<MultiMasterGroup.Fingerprint> found = digest;
        Optional<Bytes> next = found.flatMap(done -> next());
        return failure.map(ScanState::failed)
                .orElseGet(() -> new ScanState("", index, position, readBytes, found, next));
    }

    /** Returns where the next range begins. It is empty until there is a digest, and if that reaches the end of the state. */
    Optional<Bytes> next() {
        return digest.flatMap(done -> range).flatMap(KeyRange::next);
    }

    /** Returns the first key of the range, or empty if the whole state is read. */
    Optional<Bytes> rangeStart() {
        return range.map(KeyRange::from);
    }

    boolean isAbandoned() {
        return System.nanoTime() - askedAtNanos > TimeUnit.MINUTES.toNanos(1);
    }

    /** Must be called before {@link #run}. */
    void limitTo(KeyRange keys) {
        range = Optional.of(keys);
    }

    /** @param throttled true for a background scan, of which a node runs one at a time */
    void run(boolean throttled, CpuShortage cpu) {
        KeyRange keys = range.orElseGet(KeyRange::whole);
        RateLimiter limiter = new RateLimiter(Duration.ZERO, System.nanoTime());
        LongConsumer pause = costBytes -> {
            readBytes = keys.readBytes();
            if (throttled) {
                long rate = BackgroundRead.COMPARISON.bytesPerSecond(cpu.isBusy());
                LockSupport.parkNanos(limiter.spend(costBytes, rate, System.nanoTime()));
            }
        };
        pin.useSlicesOf(throttled ? THROTTLED_SLICE_BYTES : FAST_SLICE_BYTES);
        try (pin) {
            digest = Optional.of(
                    replica.multiMaster.isPresent()
                            ? replica.multiMaster
                                    .get()
                                    .digest(CheckpointedStore.viewOf(pin, pause), keys.from(), keys::add)
                            : digestKeys(keys, pause));
        } catch (RuntimeException e) {
            failure = Optional.of("its state cannot be read: " + e.getMessage());
        }
    }

    private MultiMasterGroup.Fingerprint digestKeys(KeyRange keys, LongConsumer pause) {
        long lsn = pin.position().orElse(Position.START).lsn().value();
        RowDigest sha = new RowDigest();
        pin.scan(
                keys.from(),
                Optional.empty(),
                (key, value) -> {
                    Bytes compared = replica.comparedValues.apply(key, value);
                    sha.add(key, compared);
                    return keys.add(key, compared);
                },
                pause);
        replica.requireConfirmed(lsn);
        return new MultiMasterGroup.Fingerprint(lsn, sha.finish(), keys.rows());
    }

    void close() {
        pin.close();
    }
}
