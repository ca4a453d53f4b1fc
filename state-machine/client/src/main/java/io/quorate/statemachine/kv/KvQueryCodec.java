package io.quorate.statemachine.kv;

import io.quorate.statemachine.kv.KvQuery.Get;
import io.quorate.statemachine.kv.KvQuery.Range;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.log.Bytes;

/** Queries to bytes and back; the format is drawn at {@link KvQuery}. */
final class KvQueryCodec {
    private static final int GET = 1;
    private static final int RANGE = 2;

    private KvQueryCodec() {}

    static Bytes encode(KvQuery query) {
        return switch (query) {
            case Get get ->
                KvCommandCodec.begin(GET, get.key().length()).raw(get.key()).toBytes();
            case Range range -> {
                Bytes to = range.to().orElse(Bytes.EMPTY);
                yield KvCommandCodec.begin(RANGE, 7 + range.from().length() + to.length())
                        .i32(range.limit())
                        .bytes16(range.from())
                        .flag(range.to().isPresent())
                        .raw(to)
                        .toBytes();
            }
        };
    }

    static KvQuery decode(Bytes bytes) {
        return Decoder.decode("key-value query", bytes, in -> {
            int kind = in.version(KvCommandCodec.VERSION).u8();
            if (kind == GET) {
                return new Get(in.rest());
            }
            if (kind == RANGE) {
                int limit = in.i32();
                return new Range(in.bytes16(), in.optional(Decoder::rest), limit);
            }
            throw in.unknownKind(kind);
        });
    }
}
