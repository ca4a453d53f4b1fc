package io.quorate.tables.wire;

import io.quorate.tables.codec.Codecs;
import io.quorate.tables.codec.TupleCodec;
import io.quorate.wal.log.VersionSupport;

/** Holds the codec outside the interface, so that it is not built while one of the interface's records is being initialized. */
final class ReservedCodec {
    static final TupleCodec<Reserved> INSTANCE = Codecs.NEWEST.of(Reserved.class);
    static final TupleCodec<Reserved> BEFORE_SERVICES = Codecs.NEWEST
            .added(VersionSupport.SERVICES, Reserved.class, "InsertPart")
            .at(VersionSupport.MESSAGES)
            .of(Reserved.class);

    private ReservedCodec() {}
}
