package io.quorate.wal.merge;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.merge.MergeCommand.Delete;
import io.quorate.wal.merge.MergeCommand.Increment;
import io.quorate.wal.merge.MergeCommand.Keep;
import io.quorate.wal.merge.MergeCommand.Put;
import io.quorate.wal.merge.MergeCommand.Restore;
import io.quorate.wal.merge.MergeCommand.UpdateMap;
import io.quorate.wal.merge.MergeCommand.UpdateSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/**
 * Encodes commands, queries and results. Each is a version byte, a kind byte, and the components of its record in order, as {@link
 * Encoder} writes them; an optional component follows a flag. A query has its token after the kind. The version is 2, because 1 begins the
 * encodings of the ordered key-value application.
 */
final class MergeCodec {
    private static final int VERSION = 2;
    private static final int MAX_KEY_BYTES = 0xffff;

    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int INCREMENT = 3;
    private static final int UPDATE_SET = 4;
    private static final int UPDATE_MAP = 5;
    private static final int KEEP = 6;
    private static final int RESTORE = 7;
    private static final int GET = 16;
    private static final int SCAN = 17;
    private static final int DIGEST = 18;
    private static final int WRITTEN = 32;
    private static final int FOUND = 33;
    private static final int PAGE = 34;
    private static final int SUMMARY = 35;
    private static final int WRITTEN_TWICE = 36;

    private MergeCodec() {}

    static void checkKey(Bytes key) {
        if (key.isEmpty() || key.length() > MAX_KEY_BYTES) {
            throw new IllegalArgumentException("key of " + key.length() + " bytes; it must have 1 to " + MAX_KEY_BYTES);
        }
    }

    static Bytes encode(MergeCommand command) {
        Encoder out = new Encoder().u8(VERSION);
        switch (command) {
            case Put put ->
                writeOptional(out.u8(PUT).bytes(put.key()).bytes(put.value()), put.context(), VersionVector::writeTo);
            case Delete delete ->
                writeOptional(out.u8(DELETE).bytes(delete.key()), delete.context(), VersionVector::writeTo);
            case Increment increment -> out.u8(INCREMENT).bytes(increment.key()).number(increment.delta());
            case UpdateSet set ->
                out.u8(UPDATE_SET)
                        .bytes(set.key())
                        .list(set.add(), Encoder::bytes)
                        .list(set.remove(), Encoder::bytes);
            case UpdateMap map ->
                writeMap(out.u8(UPDATE_MAP).bytes(map.key()), map.put()).list(map.remove(), Encoder::bytes);
            case Keep keep ->
                keep.context()
                        .writeTo(out.u8(KEEP).bytes(keep.key()).u8(keep.type().ordinal()));
            case Restore restore -> writeState(restore.state(), out.u8(RESTORE));
        }
        return out.toBytes();
    }

    static MergeCommand readCommand(Decoder in) {
        int kind = in.version(VERSION).u8();
        return switch (kind) {
            case PUT -> new Put(in.bytes(), in.bytes(), in.optional(VersionVector::readFrom));
            case DELETE -> new Delete(in.bytes(), in.optional(VersionVector::readFrom));
            case INCREMENT -> new Increment(in.bytes(), in.number());
            case UPDATE_SET -> new UpdateSet(in.bytes(), in.list(Decoder::bytes), in.list(Decoder::bytes));
            case UPDATE_MAP -> new UpdateMap(in.bytes(), readMap(in), in.list(Decoder::bytes));
            case KEEP -> new Keep(in.bytes(), in.constant(DataType.values()), VersionVector.readFrom(in));
            case RESTORE -> new Restore(readState(in));
            default -> throw in.corrupt("kind " + kind + " is not a command");
        };
    }

    static Bytes encode(MergeRead read) {
        Encoder out = new Encoder().u8(VERSION);
        MergeQuery query = read.query();
        switch (query) {
            case MergeQuery.Get get -> {
                read.after().writeTo(out.u8(GET));
                out.bytes(get.key());
            }
            case MergeQuery.Scan scan -> {
                read.after().writeTo(out.u8(SCAN));
                writeOptional(out.bytes(scan.from()), scan.to(), (key, to) -> to.bytes(key));
                out.number(scan.limit()).u8(scan.view().ordinal());
            }
            case MergeQuery.Digest _ -> read.after().writeTo(out.u8(DIGEST));
        }
        return out.toBytes();
    }

    static MergeRead readQuery(Decoder in) {
        int kind = in.version(VERSION).u8();
        return switch (kind) {
            case GET -> new MergeRead(VersionVector.readFrom(in), new MergeQuery.Get(in.bytes()));
            case SCAN -> new MergeRead(VersionVector.readFrom(in), readScan(in));
            case DIGEST -> new MergeRead(VersionVector.readFrom(in), new MergeQuery.Digest());
            default -> throw in.corrupt("kind " + kind + " is not a query");
        };
    }

    private static MergeQuery readScan(Decoder in) {
        return new MergeQuery.Scan(
                in.bytes(), in.optional(Decoder::bytes), in.integer(), in.constant(MergeQuery.View.values()));
    }

    static Bytes encode(MergeResult result) {
        Encoder out = new Encoder().u8(VERSION);
        switch (result) {
            case MergeResult.Written written ->
                written.origin().writeTo(out.u8(written.onSecondReplica() ? WRITTEN_TWICE : WRITTEN));
            case MergeResult.Found found -> {
                found.applied().writeTo(out.u8(FOUND));
                writeOptional(out, found.state(), MergeCodec::writeState);
            }
            case MergeResult.Page page -> {
                page.applied().writeTo(out.u8(PAGE));
                out.list(page.states(), (to, state) -> writeState(state, to));
                writeOptional(out, page.next(), (key, to) -> to.bytes(key));
            }
            case MergeResult.Summary summary -> {
                summary.applied().writeTo(out.u8(SUMMARY));
                out.number(summary.keys())
                        .number(summary.conflicts())
                        .number(summary.tombstones())
                        .u64(summary.digest());
            }
        }
        return out.toBytes();
    }

    static MergeResult readResult(Decoder in) {
        int kind = in.version(VERSION).u8();
        return switch (kind) {
            case WRITTEN -> new MergeResult.Written(Origin.readFrom(in));
            case WRITTEN_TWICE -> new MergeResult.Written(Origin.readFrom(in), true);
            case FOUND -> new MergeResult.Found(VersionVector.readFrom(in), in.optional(MergeCodec::readState));
            case PAGE ->
                new MergeResult.Page(
                        VersionVector.readFrom(in), in.list(MergeCodec::readState), in.optional(Decoder::bytes));
            case SUMMARY ->
                new MergeResult.Summary(VersionVector.readFrom(in), in.counter(), in.counter(), in.counter(), in.u64());
            default -> throw in.corrupt("kind " + kind + " is not a result");
        };
    }

    static void writeState(KeyState state, Encoder out) {
        out.bytes(state.key()).list(state.values(), (to, sibling) -> {
            sibling.dot().writeTo(to.bytes(sibling.value()));
            to.u64(sibling.stamp());
        });
        out.flag(state.counter().isPresent());
        state.counter().ifPresent(out::number);
        out.list(List.copyOf(state.set()), Encoder::bytes);
        state.context().writeTo(writeMap(out, state.map()));
        out.u64(state.stamp());
    }

    static KeyState readState(Decoder in) {
        return new KeyState(
                in.bytes(),
                in.list(from -> new Sibling(from.bytes(), Dot.readFrom(from), from.u64())),
                in.flag() ? OptionalLong.of(in.number()) : OptionalLong.empty(),
                new TreeSet<>(in.list(Decoder::bytes)),
                readMap(in),
                VersionVector.readFrom(in),
                in.u64());
    }

    private static Encoder writeMap(Encoder out, Map<Bytes, Bytes> map) {
        return out.list(
                List.copyOf(map.entrySet()),
                (to, field) -> to.bytes(field.getKey()).bytes(field.getValue()));
    }

    private static SortedMap<Bytes, Bytes> readMap(Decoder in) {
        SortedMap<Bytes, Bytes> map = new TreeMap<>();
        in.list(from -> Map.entry(from.bytes(), from.bytes()))
                .forEach(field -> map.put(field.getKey(), field.getValue()));
        return map;
    }

    private static <T> void writeOptional(Encoder out, Optional<T> value, BiConsumer<T, Encoder> writer) {
        out.flag(value.isPresent());
        value.ifPresent(present -> writer.accept(present, out));
    }
}
