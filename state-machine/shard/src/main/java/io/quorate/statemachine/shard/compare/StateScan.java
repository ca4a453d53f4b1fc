package io.quorate.statemachine.shard.compare;

import io.quorate.statemachine.shard.apply.StatePins;
import io.quorate.statemachine.shard.multimaster.CheckpointedStore;
import io.quorate.statemachine.store.Position;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.log.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;

/** Reads one pinned state of a replica into a digest. Thread-safe. */
final class StateScan {
    /** A throttled scan rests this many times as long as it has worked, and so takes 1% of one core. */
    private static final int REST_FACTOR = 99;

    /** A process that was frozen in the middle of a slice has not worked all that time. */
    private static final long MAX_REST_NANOS = TimeUnit.SECONDS.toNanos(10);

    final ComparedReplica replica;

    /** False if the coordinator may send digests of other builds, which prove nothing about this replica. */
    final boolean mayJudge;

    private final StatePins.Pin pin;
    private final AtomicLong readBytes = new AtomicLong();
    private volatile Optional<MultiMasterGroup.Fingerprint> digest = Optional.empty();
    private volatile Optional<String> failure = Optional.empty();
    private volatile Optional<Bytes> position = Optional.empty();
    private volatile long askedAtNanos = System.nanoTime();
    private long workingSinceNanos;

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
        return failure.map(ScanState::failed)
                .orElseGet(() -> new ScanState("", index, position, readBytes.get(), digest));
    }

    boolean isAbandoned() {
        return System.nanoTime() - askedAtNanos > TimeUnit.MINUTES.toNanos(1);
    }

    void run(boolean throttled) {
        workingSinceNanos = System.nanoTime();
        LongConsumer pause = bytes -> pause(bytes, throttled);
        try (pin) {
            digest = Optional.of(
                    replica.multiMaster.isPresent()
                            ? replica.multiMaster.get().digest(CheckpointedStore.viewOf(pin, pause))
                            : digestKeys(pause));
        } catch (RuntimeException | NoSuchAlgorithmException e) {
            failure = Optional.of("its state cannot be read: " + e.getMessage());
        }
    }

    private MultiMasterGroup.Fingerprint digestKeys(LongConsumer pause) throws NoSuchAlgorithmException {
        long lsn = pin.position().orElse(Position.START).lsn().value();
        MessageDigest sha = MessageDigest.getInstance("SHA-256");
        long[] keys = {0};
        pin.scan(
                Bytes.EMPTY,
                Optional.empty(),
                (key, value) -> {
                    for (Bytes part : List.of(key, value)) {
                        sha.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, part.length()));
                        sha.update(part.buffer());
                    }
                    keys[0]++;
                    return true;
                },
                pause);
        return new MultiMasterGroup.Fingerprint(lsn, HexFormat.of().formatHex(sha.digest()), keys[0]);
    }

    private void pause(long bytes, boolean throttled) {
        readBytes.addAndGet(bytes);
        if (throttled) {
            LockSupport.parkNanos(Math.min(MAX_REST_NANOS, (System.nanoTime() - workingSinceNanos) * REST_FACTOR));
            workingSinceNanos = System.nanoTime();
        }
    }

    void close() {
        pin.close();
    }
}
