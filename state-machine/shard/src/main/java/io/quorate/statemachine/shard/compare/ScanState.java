package io.quorate.statemachine.shard.compare;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.engine.MultiMasterGroup;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * A replica's part in a comparison of states.
 *
 * @param problem why it cannot take part; empty if it can
 * @param index how far its store is now; -1 in a shard without a total order
 * @param position identifies the pinned state: its index or its version vector; empty until it is pinned
 */
record ScanState(
        String problem,
        long index,
        Optional<Bytes> position,
        long readBytes,
        Optional<MultiMasterGroup.Fingerprint> digest) {
    static ScanState failed(String problem) {
        return new ScanState(problem, -1, Optional.empty(), 0, Optional.empty());
    }

    Bytes encode() {
        return new Encoder()
                .bytes(Bytes.utf8(problem))
                .number(index)
                .list(position.stream().toList(), Encoder::bytes)
                .number(readBytes)
                .list(digest.stream().toList(), (out, found) -> out.number(found.applied())
                        .text(found.sha256())
                        .number(found.keys()))
                .toBytes();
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
                                .findAny()));
    }
}
