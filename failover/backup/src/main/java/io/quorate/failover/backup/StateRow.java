package io.quorate.failover.backup;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/**
 * A row of a state as a layer holds it.
 *
 * @param fragment 0, or the position of a further piece of a long value
 * @param value empty if the layer removes the row
 */
record StateRow(int keyspace, Bytes key, int fragment, Optional<Bytes> value) {
    private static final int HEADER_BYTES = 4;

    static StateRow read(Decoder in) {
        int keyspace = in.u8();
        Bytes key = in.raw(in.integer());
        int fragment = in.integer();
        int length = in.integer();
        return new StateRow(keyspace, key, fragment, length == -1 ? Optional.empty() : Optional.of(in.raw(length)));
    }

    void write(Encoder out) {
        out.u8(keyspace).number(key.length()).raw(key).number(fragment);
        out.number(value.map(Bytes::length).orElse(-1));
        value.ifPresent(out::raw);
    }

    /** Returns about the size that {@link #write} needs. */
    int sizeBytes() {
        return HEADER_BYTES + key.length() + value.orElse(Bytes.EMPTY).length();
    }

    StateRow removal() {
        return new StateRow(keyspace, key, fragment, Optional.empty());
    }

    /** Compares the positions of two rows in a state, whatever their values. */
    int comparePosition(StateRow other) {
        int order = keyspace == other.keyspace ? key.compareTo(other.key) : Integer.compare(keyspace, other.keyspace);
        return order == 0 ? Integer.compare(fragment, other.fragment) : order;
    }
}
