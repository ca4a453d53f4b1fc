package io.quorate.wal.log;

import io.quorate.topology.api.Internal;
import io.quorate.topology.api.Stable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/**
 * What a writer submits: one command with the writer's session and sequence, in its encoded form. The bytes that the client
 * made are the bytes that every replica checks before applying: the checksum travels end to end. Only a leader that adds or
 * removes the name of the caller computes it again.
 *
 * <pre>
 * offset size  big-endian
 *      0    4  length of the whole record, header included
 *      4    4  CRC32C of bytes 8 to length
 *      8    1  version, 1
 *      9    1  kind ({@link EntryKind})
 *     10    2  flags: 1 for a fence, 4 for an idempotency key, their sum, 0, or 2 for a timer; plus 8 for a caller, or 24 if a node has
 *              passed that caller on; plus 32 for predecessors; plus 64 for a trace; other values are refused
 *     12    4  window: sequence - lowWater, unsigned
 *     16    8  writer, 0 for none
 *     24    8  sequence, from 1 with a writer, 0 without
 *     32   28  only with a fence: 16 bytes group, u32 timeline, u64 epoch
 *     32   16  only with a timer: u64 due time, u64 serial number
 *      .   16  only with an idempotency key: its digest
 *      .    .  only with a caller: u16 length, and its name in UTF-8
 *      .    .  only with predecessors: u16 count, and for each a u32 by which its sequence is below this one
 *      .    .  payload
 *      .   25  only with a trace: a {@link TraceParent}
 * </pre>
 *
 * <p>Only records of kind {@link EntryKind#USER} have conditions, from feature level 9 on. They and the records of sessions have a caller
 * from level 13 on. From level 14 on, a record of kind {@code USER} may name earlier ones of its session that must be applied before it,
 * and its caller may be an end user with claims, in the form that {@link CallerText} gives. The leader may also add its trace.
 *
 * <p>lowWater: the writer has had the answers to all its sequences up to this one, so replicas may forget them.
 */
@Stable
public final class LogRecord {
    public static final int HEADER_BYTES = 32;

    /**
     * No leadership has this token, because timelines count from 1. A shard looks up an append's idempotency key before it checks the
     * fence, so an append with both gets the answer of its first attempt if there was one, and is never applied otherwise.
     */
    @Internal
    public static final FencingToken ONLY_AS_REPEAT = new FencingToken(new UUID(0, 0), 0, 0);

    /** The bytes that {@link #fencedBy} adds. */
    public static final int FENCE_BYTES = 28;

    /** The largest record that the format allows, in bytes; shards set lower limits. */
    public static final int MAX_BYTES = 64 << 20;

    /** The most {@linkplain #predecessors predecessors} that a record can name. */
    @Internal
    public static final int MAX_PREDECESSORS = 0xffff;

    private static final int VERSION = 1;
    private static final int CRC_AT = 4;
    private static final int FLAGS_AT = 11;
    private static final int FENCED = 1;
    private static final int TIMER = 2;
    private static final int KEYED = 4;
    private static final int CONDITIONS = FENCED | TIMER | KEYED;
    private static final int CALLER = 8;
    private static final int FORWARDED = 16;
    private static final int PREDECESSORS = 32;
    private static final int TRACED = 64;
    private static final int TIMER_BYTES = 16;

    private final Bytes encoded;
    private final EntryKind kind;
    private final long writer;
    private final long sequence;
    private final int window;

    /** It is not encoded, and two records are equal whatever their tags. */
    private final CallTag tag;

    private LogRecord(Bytes encoded, EntryKind kind, long writer, long sequence, int window) {
        this.tag = CallTag.NONE;
        this.encoded = encoded;
        this.kind = kind;
        this.writer = writer;
        this.sequence = sequence;
        this.window = window;
    }

    private LogRecord(LogRecord record, CallTag tag) {
        this.tag = tag;
        this.encoded = record.encoded;
        this.kind = record.kind;
        this.writer = record.writer;
        this.sequence = record.sequence;
        this.window = record.window;
    }

    /** A command outside any session. */
    public static LogRecord sessionless(EntryKind kind, Bytes payload) {
        return of(kind, WriterId.NONE, 0, 0, payload);
    }

    /** Encodes a command outside any session whose payload is the parts in their order. Each part is copied once. */
    public static LogRecord joining(EntryKind kind, List<Bytes> parts) {
        return joining(kind, WriterId.NONE, 0, 0, parts);
    }

    /** Encodes a record as {@link #of} does, with the parts in their order as its payload. Each part is copied once. */
    @Internal
    public static LogRecord joining(EntryKind kind, WriterId writer, long sequence, long lowWater, List<Bytes> parts) {
        checkNumbers(writer.value(), sequence, sequence - lowWater);
        long payloadBytes = 0;
        for (Bytes part : parts) {
            payloadBytes += part.length();
        }
        byte[] bytes = allocate(payloadBytes);
        int at = HEADER_BYTES;
        for (Bytes part : parts) {
            part.copyTo(bytes, at);
            at += part.length();
        }
        return finish(bytes, kind, writer, sequence, lowWater);
    }

    /**
     * Encodes a record.
     *
     * @param sequence from 1, or 0 without a writer
     * @param lowWater from 0, below {@code sequence}
     */
    @Internal
    public static LogRecord of(EntryKind kind, WriterId writer, long sequence, long lowWater, Bytes payload) {
        checkNumbers(writer.value(), sequence, sequence - lowWater);
        byte[] bytes = allocate(payload.length());
        payload.copyTo(bytes, HEADER_BYTES);
        return finish(bytes, kind, writer, sequence, lowWater);
    }

    /**
     * Encodes a command that is applied only after some earlier ones of its session.
     *
     * @param predecessors their sequences, each above {@code lowWater} and below {@code sequence}
     */
    @Internal
    public static LogRecord after(long[] predecessors, WriterId writer, long sequence, long lowWater, Bytes payload) {
        if (predecessors.length == 0) {
            return of(EntryKind.USER, writer, sequence, lowWater, payload);
        }
        if (predecessors.length > MAX_PREDECESSORS) {
            throw new IllegalArgumentException(predecessors.length + " predecessors; the limit is " + MAX_PREDECESSORS);
        }
        checkNumbers(writer.value(), sequence, sequence - lowWater);
        int listBytes = predecessorBytes(predecessors.length);
        byte[] bytes = allocate((long) listBytes + payload.length());
        bytes[FLAGS_AT] = PREDECESSORS;
        ByteBuffer list = ByteBuffer.wrap(bytes, HEADER_BYTES, listBytes).putShort((short) predecessors.length);
        for (long predecessor : predecessors) {
            if (predecessor <= lowWater || predecessor >= sequence) {
                throw new IllegalArgumentException(
                        "predecessor " + predecessor + " is not between " + lowWater + " and " + sequence);
            }
            list.putInt((int) (sequence - predecessor));
        }
        payload.copyTo(bytes, HEADER_BYTES + listBytes);
        return finish(bytes, EntryKind.USER, writer, sequence, lowWater);
    }

    /** Returns the bytes that so many predecessors add to a record. */
    @Internal
    public static int predecessorBytes(int count) {
        return count == 0 ? 0 : Short.BYTES + count * Integer.BYTES;
    }

    private static byte[] allocate(long payloadBytes) {
        if (payloadBytes > MAX_BYTES - HEADER_BYTES) {
            throw new IllegalArgumentException(
                    "record with " + payloadBytes + " bytes of payload exceeds " + MAX_BYTES + " bytes");
        }
        return new byte[HEADER_BYTES + (int) payloadBytes];
    }

    /** Completes the header. The flags and all that follows the header are already in the array. */
    private static LogRecord finish(byte[] bytes, EntryKind kind, WriterId writer, long sequence, long lowWater) {
        int length = bytes.length;
        ByteBuffer.wrap(bytes)
                .putInt(length)
                .putInt(0)
                .put((byte) VERSION)
                .put((byte) kind.code())
                .putShort(bytes[FLAGS_AT])
                .putInt((int) (sequence - lowWater))
                .putLong(writer.value())
                .putLong(sequence);
        Bytes encoded = Bytes.wrap(bytes);
        ByteBuffer.wrap(bytes).putInt(CRC_AT, encoded.crc32c(8, length - 8));
        return new LogRecord(encoded, kind, writer.value(), sequence, (int) (sequence - lowWater));
    }

    /**
     * Decodes the record that begins at an offset, checking length, version and checksum.
     *
     * @throws CorruptFormatException if it is not a whole, intact record of a known version
     */
    public static LogRecord decode(Bytes bytes, int offset) {
        int available = bytes.length() - offset;
        if (available < HEADER_BYTES) {
            throw new CorruptFormatException(
                    "record at byte " + offset + ": " + available + " bytes left, header is " + HEADER_BYTES);
        }
        int length = bytes.intAt(offset);
        if (length < HEADER_BYTES || length > MAX_BYTES || length > available) {
            throw new CorruptFormatException(
                    "record at byte " + offset + ": length " + length + ", bytes left " + available);
        }
        int crc = bytes.crc32c(offset + 8, length - 8);
        if (crc != bytes.intAt(offset + CRC_AT)) {
            throw new CorruptFormatException(String.format(
                    Locale.ROOT,
                    "record at byte %d: checksum %08x, computed %08x",
                    offset,
                    bytes.intAt(offset + CRC_AT),
                    crc));
        }
        int versionKindFlags = bytes.intAt(offset + 8);
        int flags = versionKindFlags & 0xffff;
        boolean knownFlags = flags == 0 || areKnown(flags, versionKindFlags >>> 16 & 0xff);
        if (versionKindFlags >>> 24 != VERSION || !knownFlags) {
            throw new CorruptFormatException(
                    "record at byte " + offset + ": version " + (versionKindFlags >>> 24)
                            + ", flags " + flags + "; this build knows version " + VERSION
                            + ", with flags 1, 2, 4 or 5 for an application's command, 8 or 24 more for its caller, 32 more for predecessors, and 64 more for a trace");
        }
        int untraced = length - traceBytes(flags);
        if (untraced < callerAt(flags)
                || (flags & CALLER) != 0 && !hasWholeName(bytes.slice(offset, untraced), flags)
                || (flags & PREDECESSORS) != 0 && !hasWholePredecessors(bytes.slice(offset, untraced), flags)) {
            throw new CorruptFormatException(
                    "record at byte " + offset + ": length " + length + " is too short for flags " + flags);
        }
        return decodeNumbers(bytes.slice(offset, length), offset, EntryKind.ofCode(versionKindFlags >>> 16 & 0xff));
    }

    private static boolean areKnown(int flags, int kind) {
        if (kind != EntryKind.USER.code()) {
            return flags == CALLER && isOfSession(kind);
        }
        int rest = flags & ~(FENCED | KEYED | PREDECESSORS | TRACED);
        return (flags & ~TRACED) == TIMER || rest == 0 || rest == CALLER || rest == (CALLER | FORWARDED);
    }

    private static boolean isOfSession(int kind) {
        return kind == EntryKind.SESSION_OPEN.code()
                || kind == EntryKind.SESSION_TOUCH.code()
                || kind == EntryKind.SESSION_CLOSE.code();
    }

    private static boolean hasWholeName(Bytes record, int flags) {
        int room = record.length() - callerAt(flags) - Short.BYTES;
        return room > 0 && nameLength(record, flags) > 0 && nameLength(record, flags) <= room;
    }

    private static int nameLength(Bytes record, int flags) {
        return unsignedShortAt(record, callerAt(flags));
    }

    private static int unsignedShortAt(Bytes record, int at) {
        return (record.at(at) & 0xff) << 8 | record.at(at + 1) & 0xff;
    }

    private static boolean hasWholePredecessors(Bytes record, int flags) {
        int at = predecessorsAt(record, flags);
        int count = record.length() - at < Short.BYTES ? 0 : unsignedShortAt(record, at);
        return count > 0 && predecessorBytes(count) <= record.length() - at;
    }

    /** Returns the end of the caller's name. */
    private static int predecessorsAt(Bytes record, int flags) {
        return callerAt(flags) + ((flags & CALLER) == 0 ? 0 : Short.BYTES + nameLength(record, flags));
    }

    private static LogRecord decodeNumbers(Bytes encoded, int offset, EntryKind kind) {
        int window = encoded.intAt(12);
        long writer = encoded.longAt(16);
        long sequence = encoded.longAt(24);
        try {
            checkNumbers(writer, sequence, window);
        } catch (IllegalArgumentException e) {
            throw new CorruptFormatException("record at byte " + offset + ": " + e.getMessage(), e);
        }
        return new LogRecord(encoded, kind, writer, sequence, window);
    }

    private static void checkNumbers(long writer, long sequence, long window) {
        boolean sessionless = writer == 0 && sequence == 0 && window == 0;
        boolean inSession =
                writer > 0 && sequence > 0 && window > 0 && window <= sequence && window <= Integer.MAX_VALUE;
        if (!sessionless && !inSession) {
            throw new IllegalArgumentException(
                    "writer " + writer + ", sequence " + sequence + ", window " + window + " do not go together");
        }
    }

    /** What it is: of a user, or of the log itself. */
    public EntryKind kind() {
        return kind;
    }

    /** The writer's id, 0 outside a session. */
    public long writer() {
        return writer;
    }

    /** Its place among the records of its session, from 1; 0 without a session. */
    public long sequence() {
        return sequence;
    }

    /** All sequences of the writer up to this one have been answered to it. */
    public long lowWater() {
        return sequence - window;
    }

    /** What the writer appended; shares the encoded bytes. */
    public Bytes payload() {
        int flags = encoded.at(FLAGS_AT);
        int at = predecessorsAt(encoded, flags);
        at += hasPredecessors() ? predecessorBytes(unsignedShortAt(encoded, at)) : 0;
        return encoded.slice(at, traceAt() - at);
    }

    private static int traceBytes(int flags) {
        return (flags & TRACED) == 0 ? 0 : TraceParent.BYTES;
    }

    /** Returns the end of the payload. */
    private int traceAt() {
        return length() - traceBytes(encoded.at(FLAGS_AT));
    }

    /** Returns the logged span, which the command's messages, timers and events continue. */
    @Internal
    public Optional<TraceParent> trace() {
        return traceAt() == length() ? Optional.empty() : Optional.of(TraceParent.decode(encoded, traceAt()));
    }

    /** Returns this command with another logged span, or with none. */
    @Internal
    public LogRecord tracedBy(Optional<TraceParent> span) {
        if (span.isEmpty() && traceAt() == length()) {
            return this;
        }
        Bytes trace = span.map(TraceParent::encode).orElse(Bytes.EMPTY);
        byte[] bytes = allocate((long) traceAt() - HEADER_BYTES + trace.length());
        encoded.slice(0, traceAt()).copyTo(bytes, 0);
        trace.copyTo(bytes, traceAt());
        bytes[FLAGS_AT] = (byte) (span.isEmpty() ? bytes[FLAGS_AT] & ~TRACED : bytes[FLAGS_AT] | TRACED);
        return finish(bytes, kind, new WriterId(writer), sequence, lowWater()).tagged(tag);
    }

    /** Returns the tag of the call that has sent it. A record that was read from a log has none. */
    @Internal
    public CallTag tag() {
        return tag;
    }

    /** Returns the same bytes with a tag, which the records that are derived from it keep. */
    @Internal
    public LogRecord tagged(CallTag other) {
        return other == tag ? this : new LogRecord(this, other);
    }

    @Internal
    public boolean hasPredecessors() {
        return (encoded.at(FLAGS_AT) & PREDECESSORS) != 0;
    }

    /** Returns the sequences of its session that must have been applied or acknowledged before it is applied. */
    @Internal
    public long[] predecessors() {
        int at = predecessorsAt(encoded, encoded.at(FLAGS_AT));
        long[] sequences = new long[hasPredecessors() ? unsignedShortAt(encoded, at) : 0];
        for (int i = 0; i < sequences.length; i++) {
            sequences[i] = sequence - Integer.toUnsignedLong(encoded.intAt(at + Short.BYTES + i * Integer.BYTES));
        }
        return sequences;
    }

    /** Returns this record as a build without feature level 14 can read it. */
    @Internal
    public LogRecord withoutPredecessors() {
        int flags = encoded.at(FLAGS_AT);
        return hasPredecessors()
                ? assemble(
                        flags & ~PREDECESSORS,
                        encoded.slice(HEADER_BYTES, predecessorsAt(encoded, flags) - HEADER_BYTES),
                        Bytes.EMPTY,
                        payload())
                : this;
    }

    /** Returns the end of the conditions. */
    private static int callerAt(int flags) {
        return switch (flags & CONDITIONS) {
            case FENCED -> HEADER_BYTES + FENCE_BYTES;
            case TIMER -> HEADER_BYTES + TIMER_BYTES;
            case KEYED -> HEADER_BYTES + IdempotencyKey.DIGEST_BYTES;
            case FENCED | KEYED -> HEADER_BYTES + FENCE_BYTES + IdempotencyKey.DIGEST_BYTES;
            default -> HEADER_BYTES;
        };
    }

    /** Returns this command as a record that becomes an entry only if the token's leader logs it, in the token's epoch. */
    public LogRecord fencedBy(FencingToken token) {
        ByteBuffer fence = ByteBuffer.allocate(FENCE_BYTES)
                .putLong(token.group().getMostSignificantBits())
                .putLong(token.group().getLeastSignificantBits())
                .putInt(token.timeline())
                .putLong(token.epoch());
        LogRecord fenced = withCondition(FENCED, Bytes.wrap(fence.array()));
        return keyDigest().map(fenced::withKeyDigest).orElse(fenced);
    }

    /** Returns the token of {@link #fencedBy}, if any. */
    public Optional<FencingToken> fence() {
        if ((encoded.at(FLAGS_AT) & FENCED) == 0) {
            return Optional.empty();
        }
        UUID group = new UUID(encoded.longAt(HEADER_BYTES), encoded.longAt(HEADER_BYTES + 8));
        return Optional.of(
                new FencingToken(group, encoded.intAt(HEADER_BYTES + 16), encoded.longAt(HEADER_BYTES + 20)));
    }

    /** Returns this command as the record that fires a timer. Only a shard's leader may append it. */
    public LogRecord firedBy(Bytes timer) {
        if (timer.length() != TIMER_BYTES) {
            throw new IllegalArgumentException("a timer has " + TIMER_BYTES + " bytes, not " + timer.length());
        }
        return withCondition(TIMER, timer);
    }

    /** Returns the due time and serial number of the timer that appended this record; empty if a writer did. */
    public Optional<Bytes> timer() {
        return (encoded.at(FLAGS_AT) & TIMER) != 0
                ? Optional.of(encoded.slice(HEADER_BYTES, TIMER_BYTES))
                : Optional.empty();
    }

    /** Returns this command, with its fence, as a record that becomes an entry only if the shard does not know the key. */
    public LogRecord keyedBy(IdempotencyKey key) {
        return withKeyDigest(key.digest());
    }

    LogRecord withKeyDigest(Bytes digest) {
        int fenced = encoded.at(FLAGS_AT) & FENCED;
        Bytes fence = encoded.slice(HEADER_BYTES, callerAt(fenced) - HEADER_BYTES);
        ByteBuffer both = ByteBuffer.allocate(fence.length() + digest.length())
                .put(fence.buffer())
                .put(digest.buffer());
        return withCondition(fenced | KEYED, Bytes.wrap(both.array()));
    }

    /** Returns the digest of the key of {@link #keyedBy}, if any. */
    public Optional<Bytes> keyDigest() {
        int flags = encoded.at(FLAGS_AT);
        return (flags & KEYED) == 0
                ? Optional.empty()
                : Optional.of(encoded.slice(callerAt(flags & FENCED), IdempotencyKey.DIGEST_BYTES));
    }

    /** Returns true if it has a {@link #fence}, a {@link #timer} or a {@link #keyDigest}. */
    public boolean isConditional() {
        return (encoded.at(FLAGS_AT) & CONDITIONS) != 0;
    }

    /** Returns the name under which a node has authenticated the caller, if the record has one. */
    @Internal
    public Optional<String> caller() {
        int flags = encoded.at(FLAGS_AT);
        return (flags & CALLER) == 0
                ? Optional.empty()
                : Optional.of(encoded.slice(callerAt(flags) + Short.BYTES, nameLength(encoded, flags))
                        .utf8());
    }

    /** Returns the caller, unless a node has passed it on and so has used a writer session of its own. */
    @Internal
    public Optional<String> directCaller() {
        return (encoded.at(FLAGS_AT) & FORWARDED) == 0 ? caller() : Optional.empty();
    }

    /** Returns this record with another caller, or with none. Timers and the log's own records never have one. Set conditions first. */
    @Internal
    public LogRecord calledBy(Optional<String> name) {
        if (name.isEmpty()) {
            return (encoded.at(FLAGS_AT) & CALLER) == 0 ? this : withCaller(0, Bytes.EMPTY);
        }
        return withName(CALLER, name.get());
    }

    /** Returns this record without the parts that a log of a feature level may not hold yet: its caller, its predecessors and its trace. */
    @Internal
    public LogRecord forLevel(int featureLevel) {
        LogRecord unordered = featureLevel >= VersionSupport.SAFE_DEFAULTS
                ? this
                : tracedBy(Optional.empty()).withoutPredecessors();
        return featureLevel >= VersionSupport.SERVICES ? unordered : unordered.calledBy(Optional.empty());
    }

    /** Returns this command as a node sends it for a caller of its HTTP API. */
    @Internal
    public LogRecord forwardedFor(String name) {
        return withName(CALLER | FORWARDED, name);
    }

    private LogRecord withName(int flag, String name) {

        return areKnown(encoded.at(FLAGS_AT) & CONDITIONS | flag, kind.code())
                ? withCaller(flag, encodeName(name))
                : this;
    }

    private static Bytes encodeName(String name) {
        Bytes text = Bytes.utf8(name);
        if (text.isEmpty() || text.length() > 0xffff) {
            throw new IllegalArgumentException("the name of a caller has 1 to 65535 bytes, not " + text.length());
        }
        return Bytes.wrap(ByteBuffer.allocate(Short.BYTES + text.length())
                .putShort((short) text.length())
                .put(text.buffer())
                .array());
    }

    /** Returns this record with another payload. It keeps its place in its session, its conditions and its caller. */
    @Internal
    public LogRecord withPayload(Bytes other) {
        return assemble(
                encoded.at(FLAGS_AT),
                encoded.slice(HEADER_BYTES, traceAt() - payload().length() - HEADER_BYTES),
                Bytes.EMPTY,
                other);
    }

    private LogRecord withCaller(int flag, Bytes caller) {
        int kept = encoded.at(FLAGS_AT) & (CONDITIONS | PREDECESSORS);
        return assemble(kept | flag, encoded.slice(HEADER_BYTES, callerAt(kept) - HEADER_BYTES), caller, afterCaller());
    }

    private LogRecord withCondition(int flag, Bytes condition) {
        if (kind != EntryKind.USER) {
            throw new IllegalArgumentException("a record of kind " + kind + " cannot have a condition");
        }
        return assemble(encoded.at(FLAGS_AT) & PREDECESSORS | flag, condition, Bytes.EMPTY, afterCaller());
    }

    private Bytes afterCaller() {
        int at = predecessorsAt(encoded, encoded.at(FLAGS_AT));
        return encoded.slice(at, traceAt() - at);
    }

    /** Returns a record with this one's kind, numbers, trace and tag, and these parts after the header. */
    private LogRecord assemble(int flags, Bytes first, Bytes second, Bytes third) {
        byte[] bytes = allocate((long) first.length() + second.length() + third.length());
        bytes[FLAGS_AT] = (byte) (flags & ~TRACED);
        first.copyTo(bytes, HEADER_BYTES);
        second.copyTo(bytes, HEADER_BYTES + first.length());
        third.copyTo(bytes, HEADER_BYTES + first.length() + second.length());
        return finish(bytes, kind, new WriterId(writer), sequence, lowWater())
                .tracedBy(trace())
                .tagged(tag);
    }

    /** CRC32C over header and payload, as stored. */
    public int checksum() {
        return encoded.intAt(CRC_AT);
    }

    /** As its writer made it, checksum included. */
    public Bytes encoded() {
        return encoded;
    }

    /** Of the encoded form, in bytes. */
    public int length() {
        return encoded.length();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LogRecord r && encoded.equals(r.encoded);
    }

    @Override
    public int hashCode() {
        return encoded.hashCode();
    }

    @Override
    public String toString() {
        return kind + "(writer " + writer + ", sequence " + sequence + ", low water " + lowWater() + ", " + payload()
                + ")";
    }
}
