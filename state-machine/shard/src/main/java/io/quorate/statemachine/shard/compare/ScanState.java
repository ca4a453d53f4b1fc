package io.quorate.statemachine.shard.compare;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReplicaProblem;
import java.util.Optional;

/**
 * A replica's part in a comparison of states.
 *
 * @param problem why it cannot take part; empty if it can
 * @param index how far its store is now; -1 in a shard without a total order. With a problem, it tells whether the replica
 *     was stopped for a difference
 * @param position identifies the pinned state: its index or its version vector; empty until it is pinned
 * @param next where the next range begins, if the digest covers a range that ends before the state does. Only then is it encoded, so a
 *     coordinator that knows no ranges never sees it
 */
record ScanState(
        String problem,
        long index,
        Optional<Bytes> position,
        long readBytes,
        Optional<MultiMasterGroup.Fingerprint> digest,
        Optional<Bytes> next) {
    private static final long FAILED = -2;
    private static final long DIVERGED = -3;

    static ScanState failed(String problem) {
        return new ScanState(
                problem, problem.isEmpty() ? -1 : FAILED, Optional.empty(), 0, Optional.empty(), Optional.empty());
    }

    static ScanState failed(ReplicaProblem problem) {
        long index = problem.kind() == ReplicaProblem.Kind.DIVERGED ? DIVERGED : FAILED;
        return new ScanState(problem.text(), index, Optional.empty(), 0, Optional.empty(), Optional.empty());
    }

    /** Returns whether it cannot take part because it was stopped for a difference. */
    boolean isDiverged() {
        return index == DIVERGED;
    }

    Bytes encode() {
        Encoder encoded = new Encoder()
                .bytes(Bytes.utf8(problem))
                .number(index)
                .list(position.stream().toList(), Encoder::bytes)
                .number(readBytes)
                .list(
                        digest.stream().toList(),
                        (out, found) ->
                                out.number(found.applied()).text(found.sha256()).number(found.keys()));
        next.ifPresent(encoded::bytes);
        return encoded.toBytes();
    }

    static ScanState decode(Bytes bytes) {
        return Decoder.decode(
                "the state of a comparison",
                bytes,
                in -> new ScanState(
                        in.bytes().utf8(),
                        in.number(),
                        in.list(Decoder::bytes).stream().findAny(),
                        in.number(),
                        in
                                .list(from ->
                                        new MultiMasterGroup.Fingerprint(from.number(), from.text(), from.number()))
                                .stream()
                                .findAny(),
                        in.remaining() > 0 ? Optional.of(in.bytes()) : Optional.empty()));
    }
}
