package io.quorate.statemachine.kv;

import io.quorate.statemachine.kv.KvCommand.Delete;
import io.quorate.statemachine.kv.KvCommand.Put;
import io.quorate.statemachine.kv.KvCommand.Transaction;
import io.quorate.statemachine.kv.KvCommand.Write;
import io.quorate.statemachine.kv.KvCondition.Absent;
import io.quorate.statemachine.kv.KvCondition.Present;
import io.quorate.statemachine.kv.KvCondition.ValueIs;
import io.quorate.statemachine.kv.KvCondition.VersionIs;
import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** Commands to bytes and back; the format is drawn at {@link KvCommand}. */
final class KvCommandCodec {
    /** The version of commands, queries and results. */
    static final int VERSION = 1;

    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int TRANSACTION = 3;
    private static final int EXPIRING_PUT = 4;
    private static final int VALUE_IS = 1;
    private static final int VERSION_IS = 2;
    private static final int PRESENT = 3;
    private static final int ABSENT = 4;

    private KvCommandCodec() {}

    /** Writes version and kind; {@code size} is without them. */
    static Encoder begin(int kind, int size) {
        return new Encoder(Math.addExact(2, size)).u8(VERSION).u8(kind);
    }

    static Bytes encode(KvCommand command) {
        return switch (command) {
            case Put put -> {
                int size = 2 + put.key().length() + ttlBytes(put) + put.value().length();
                yield ttl(put, begin(kindOf(put), size).bytes16(put.key()))
                        .raw(put.value())
                        .toBytes();
            }
            case Delete delete ->
                begin(DELETE, delete.key().length()).raw(delete.key()).toBytes();
            case Transaction transaction -> encode(transaction);
        };
    }

    private static Bytes encode(Transaction transaction) {
        int size = 4;
        for (KvCondition condition : transaction.conditions()) {
            size = Math.addExact(size, 3 + condition.key().length() + detailBytes(condition));
        }
        for (Write write : transaction.writes()) {
            size = Math.addExact(size, 3 + write.key().length());
            size = write instanceof Put put
                    ? Math.addExact(size, 4 + ttlBytes(put) + put.value().length())
                    : size;
        }
        Encoder out = begin(TRANSACTION, size);
        out.u16(transaction.conditions().size()).u16(transaction.writes().size());
        transaction.conditions().forEach(condition -> encode(condition, out));
        for (Write write : transaction.writes()) {
            out.u8(write instanceof Put put ? kindOf(put) : DELETE).bytes16(write.key());
            if (write instanceof Put put) {
                ttl(put, out).bytes32(put.value());
            }
        }
        return out.toBytes();
    }

    private static int kindOf(Put put) {
        return put.ttl().isPresent() ? EXPIRING_PUT : PUT;
    }

    private static int ttlBytes(Put put) {
        return put.ttl().isPresent() ? Long.BYTES : 0;
    }

    private static Encoder ttl(Put put, Encoder out) {
        return put.ttl().isPresent() ? out.u64(put.ttl().get().toMillis()) : out;
    }

    private static int detailBytes(KvCondition condition) {
        if (condition instanceof ValueIs is) {
            return 4 + is.value().length();
        }
        return condition instanceof VersionIs ? Long.BYTES : 0;
    }

    private static void encode(KvCondition condition, Encoder out) {
        switch (condition) {
            case ValueIs is -> out.u8(VALUE_IS).bytes16(is.key()).bytes32(is.value());
            case VersionIs is -> out.u8(VERSION_IS).bytes16(is.key()).u64(is.version());
            case Present present -> out.u8(PRESENT).bytes16(present.key());
            case Absent absent -> out.u8(ABSENT).bytes16(absent.key());
        }
    }

    /** @param expiry false below feature level 9, where a time to live must be refused in the same words as by earlier builds */
    static KvCommand decode(Bytes bytes, boolean expiry) {
        return Decoder.decode("key-value command", bytes, in -> {
            int kind = in.version(VERSION).u8();
            return switch (kind) {
                case PUT -> new Put(in.bytes16(), in.rest());
                case DELETE -> new Delete(in.rest());
                case TRANSACTION -> decodeTransaction(in, expiry);
                case EXPIRING_PUT -> decodeExpiring(in, expiry, Decoder::rest);
                default -> throw in.unknownKind(kind);
            };
        });
    }

    /** Returns the keys that a command's conditions read, without decoding its writes. */
    static List<Bytes> conditionKeys(Bytes bytes) {
        if (bytes.length() < 2 || bytes.at(1) != TRANSACTION) {
            return List.of();
        }
        return Decoder.decode("key-value command", bytes, in -> {
            in.version(VERSION).u8();
            int conditionCount = in.u16();
            in.u16();
            List<Bytes> keys =
                    in.repeat(conditionCount, next -> decodeCondition(next).key());
            in.rest();
            return keys;
        });
    }

    private static Put decodeExpiring(Decoder in, boolean known, Function<Decoder, Bytes> value) {
        if (!known) {
            throw in.unknownKind(EXPIRING_PUT);
        }
        Bytes key = in.bytes16();
        Duration ttl = Duration.ofMillis(in.u64());
        return KvCommand.put(key, value.apply(in), ttl);
    }

    private static Transaction decodeTransaction(Decoder in, boolean expiry) {
        int conditionCount = in.u16();
        int writeCount = in.u16();
        List<KvCondition> conditions = in.repeat(conditionCount, KvCommandCodec::decodeCondition);
        List<Write> writes = in.repeat(writeCount, next -> decodeWrite(next, expiry));
        in.end();
        return new Transaction(conditions, writes);
    }

    private static Write decodeWrite(Decoder in, boolean expiry) {
        int kind = in.u8();
        return switch (kind) {
            case PUT -> new Put(in.bytes16(), in.bytes32());
            case DELETE -> new Delete(in.bytes16());
            case EXPIRING_PUT -> decodeExpiring(in, expiry, Decoder::bytes32);
            default -> throw in.unknownKind(kind);
        };
    }

    private static KvCondition decodeCondition(Decoder in) {
        int kind = in.u8();
        return switch (kind) {
            case VALUE_IS -> new ValueIs(in.bytes16(), in.bytes32());
            case VERSION_IS -> new VersionIs(in.bytes16(), in.u64());
            case PRESENT -> new Present(in.bytes16());
            case ABSENT -> new Absent(in.bytes16());
            default -> throw in.unknownKind(kind);
        };
    }
}
