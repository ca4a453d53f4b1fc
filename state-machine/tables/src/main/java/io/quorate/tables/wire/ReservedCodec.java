package io.quorate.tables.wire;

import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;

/** Holds the codec outside the interface, so that it is not built while one of the interface's records is being initialized. */
final class ReservedCodec {
    static final TupleCodec<Reserved> INSTANCE = Codecs.NEWEST.of(Reserved.class);

    private ReservedCodec() {}
}
