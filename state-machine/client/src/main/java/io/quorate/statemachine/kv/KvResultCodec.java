package io.quorate.statemachine.kv;

import io.quorate.statemachine.kv.KvResult.Done;
import io.quorate.statemachine.kv.KvResult.Failed;
import io.quorate.statemachine.kv.KvResult.Found;
import io.quorate.statemachine.kv.KvResult.Page;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.util.Optional;

/** Results to bytes and back; the format is drawn at {@link KvResult}. */
final class KvResultCodec {
    private static final int FAILED = 1;
    private static final int FOUND = 2;
    private static final int PAGE = 3;
    private static final int LEAST_ENTRY_BYTES = 2 + 1 + Long.BYTES + 4;

    private KvResultCodec() {}

    static Bytes encode(KvResult result) {
        return switch (result) {
            case Done _ -> Bytes.EMPTY;
            case Failed failed -> {
                Encoder out = KvCommandCodec.begin(FAILED, 3 + bytes(failed.actual()));
                out.u16(failed.condition());
                yield out.optional(failed.actual(), KvResultCodec::entry).toBytes();
            }
            case Found found -> {
                Encoder out = KvCommandCodec.begin(FOUND, 1 + bytes(found.entry()));
                yield out.optional(found.entry(), KvResultCodec::entry).toBytes();
            }
            case Page page -> encode(page);
        };
    }

    private static Bytes encode(Page page) {
        Bytes next = page.next().orElse(Bytes.EMPTY);
        int size = Math.addExact(5, next.length());
        for (KvEntry entry : page.entries()) {
            size = Math.addExact(size, bytes(entry));
        }
        Encoder out = KvCommandCodec.begin(PAGE, size).i32(page.entries().size());
        page.entries().forEach(entry -> entry(out, entry));
        return out.flag(page.next().isPresent()).raw(next).toBytes();
    }

    private static int bytes(KvEntry entry) {
        return Math.addExact(
                LEAST_ENTRY_BYTES - 1 + entry.key().length(), entry.value().length());
    }

    private static int bytes(Optional<KvEntry> entry) {
        return entry.isPresent() ? bytes(entry.get()) : 0;
    }

    private static void entry(Encoder out, KvEntry entry) {
        out.bytes16(entry.key()).u64(entry.version()).bytes32(entry.value());
    }

    static KvResult decode(Bytes bytes) {
        if (bytes.isEmpty()) {
            return KvResult.DONE;
        }
        return Decoder.decode("key-value result", bytes, in -> {
            int kind = in.version(KvCommandCodec.VERSION).u8();
            return switch (kind) {
                case FAILED -> new Failed(in.u16(), in.optional(KvResultCodec::decodeEntry));
                case FOUND -> new Found(in.optional(KvResultCodec::decodeEntry));
                case PAGE -> new Page(in.repeat(in.i32(), KvResultCodec::decodeEntry), in.optional(Decoder::rest));
                default -> throw in.unknownKind(kind);
            };
        });
    }

    private static KvEntry decodeEntry(Decoder in) {
        Bytes key = in.bytes16();
        long version = in.u64();
        return new KvEntry(key, in.bytes32(), version);
    }
}
