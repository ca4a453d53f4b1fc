package io.quorate.wal.ship;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.segment.EntryFrames;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Entries of a primary, as payload of a record of kind {@link io.quorate.wal.log.EntryKind#SHIPPED}:
 *
 * <pre>
 * offset size  big-endian
 *      0    1  version: 1, or 2 if there are steps, or 3 if there are outcomes
 *      1    1  {@link Compression}
 *      2    2  flags: 1 if the entries are {@linkplain #inherited inherited}, from feature level 10 on; else 0
 *      4    4  checksum of the entry before the first one; 0 if it is not known
 *      8    4  length of the entries before they were compressed
 *     12    .  {@link LogHistory} of the primary: 2 number of lives, 24 each
 *      .    2  number of skipped entries, 8 each
 *      .    .  from version 2 on: the steps, as in {@link Numbering}
 *      .    .  only in version 3: a list of {@link OutcomeDigest}s
 *      .    .  the entries as {@link EntryFrames}
 * </pre>
 *
 * @param history of the primary
 * @param before {@link LogEntry#checksum} of the entry before the first one; 0 if it is not known
 * @param entries one behind the other, without a gap; none only to ask how far the standby is
 * @param skipped those that the primary skipped, since its application could not apply them: see {@link
 *     io.quorate.wal.log.ApplyResult#SKIPPED}. Without entries it names the entry of a {@link #checksumQuery}
 * @param steps those that begin among the entries. A recovery logs no entry from which a standby could learn its step
 * @param outcomes the primary's digests after some of the entries, in order; only for entries of feature level 12 or later
 */
public record ShippedEntries(
        LogHistory history,
        int before,
        List<LogEntry> entries,
        Set<Lsn> skipped,
        List<Numbering.Step> steps,
        List<OutcomeDigest> outcomes) {
    private static final int VERSION = 1;
    private static final int STEPS_VERSION = 2;
    private static final int OUTCOMES_VERSION = 3;
    private static final int HEADER_BYTES = 12;
    private static final int FLAGS_AT = 3;
    private static final byte INHERITED = 1;

    public ShippedEntries {
        Objects.requireNonNull(history, "history");
        entries = List.copyOf(entries);
        for (int i = 1; i < entries.size(); i++) {
            Lsn expected = entries.get(i - 1).lsn().next();
            if (!entries.get(i).lsn().equals(expected)) {
                throw new IllegalArgumentException(
                        "entry " + entries.get(i).lsn() + " where " + expected + " should be");
            }
        }
        if (history.life() == 0) {
            throw new IllegalArgumentException("shipped from a log without a history");
        }
        skipped = Set.copyOf(skipped);
        steps = List.copyOf(steps);
        outcomes = List.copyOf(outcomes);
        for (LogEntry entry : entries) {
            if (!entry.kind().takesLsn() || entry.timestampMillis() < 0) {
                throw new IllegalArgumentException("no entry of a log: " + entry);
            }
        }
    }

    /** For entries whose outcomes are not known. */
    public ShippedEntries(
            LogHistory history, int before, List<LogEntry> entries, Set<Lsn> skipped, List<Numbering.Step> steps) {
        this(history, before, entries, skipped, steps, List.of());
    }

    /** For entries among which no numbering begins. */
    public ShippedEntries(LogHistory history, int before, List<LogEntry> entries, Set<Lsn> skipped) {
        this(history, before, entries, skipped, List.of());
    }

    /** Without any that were skipped. */
    public ShippedEntries(LogHistory history, int before, List<LogEntry> entries) {
        this(history, before, entries, Set.of());
    }

    /** Asks for the checksum of an entry in the receiver's log. Earlier builds answer it like any other request without entries. */
    public static ShippedEntries checksumQuery(LogHistory history, Lsn lsn) {
        return new ShippedEntries(history, 0, List.of(), Set.of(lsn));
    }

    public ShippedEntries withoutOutcomes() {
        return new ShippedEntries(history, before, entries, skipped, steps);
    }

    /** The entry whose checksum is asked for; empty unless this is a {@link #checksumQuery}. */
    public Optional<Lsn> queried() {
        return entries.isEmpty() && skipped.size() == 1 ? skipped.stream().findAny() : Optional.empty();
    }

    /** The form that {@link #decode} reads, no longer than without compression. */
    public Bytes encode(Compression compression) {
        int version = outcomes.isEmpty() ? steps.isEmpty() ? VERSION : STEPS_VERSION : OUTCOMES_VERSION;
        Encoder lists = version == VERSION ? new Encoder(0) : Numbering.write(steps, new Encoder());
        Bytes numbering = (outcomes.isEmpty() ? lists : lists.list(outcomes, OutcomeDigest::write)).toBytes();
        int bodyAt =
                HEADER_BYTES + history.encodedBytes() + Short.BYTES + Long.BYTES * skipped.size() + numbering.length();
        byte[] bytes = EntryFrames.encode(entries, bodyAt);
        Bytes plain = Bytes.wrap(bytes, bodyAt, bytes.length - bodyAt);
        Bytes body = compression.shrink(plain).orElse(plain);
        if (body != plain) {
            bytes = new byte[bodyAt + body.length()];
            body.copyTo(bytes, bodyAt);
        }
        Encoder head = new Encoder(bodyAt).u8(version).u8((body == plain ? Compression.NONE : compression).ordinal());
        head.u16(0).i32(before).i32(plain.length()).raw(history.encode()).u16(skipped.size());
        skipped.stream().sorted().forEach(lsn -> head.u64(lsn.value()));
        head.raw(numbering).view().copyTo(bytes, 0);
        return Bytes.wrap(bytes);
    }

    /** Marks encoded entries as the past of a new shard, such as the half of a split. Its listeners do not hear of them. */
    public static Bytes inherited(Bytes encoded) {
        byte[] marked = new byte[encoded.length()];
        encoded.copyTo(marked, 0);
        marked[FLAGS_AT] = INHERITED;
        return Bytes.wrap(marked);
    }

    public static boolean isInherited(Bytes encoded) {
        return encoded.at(FLAGS_AT) == INHERITED;
    }

    /** Returns the length that encoded entries declare for their uncompressed form, without checking it. */
    static int declaredBytes(Bytes bytes) {
        return bytes.length() < HEADER_BYTES ? 0 : bytes.intAt(8);
    }

    /** Whether there are no entries in what {@link #encode} gave. */
    public static boolean asksOnly(Bytes bytes) {
        return bytes.length() >= HEADER_BYTES && bytes.intAt(8) == 0;
    }

    /** @throws CorruptFormatException if it is not intact, or of a newer build */
    public static ShippedEntries decode(Bytes bytes) {
        if (bytes.length() < HEADER_BYTES
                || bytes.at(0) < VERSION
                || bytes.at(0) > OUTCOMES_VERSION
                || bytes.at(2) != 0
                || bytes.at(FLAGS_AT) != 0 && !isInherited(bytes)) {
            throw new CorruptFormatException(
                    "no shipped entries of version " + VERSION + " to " + OUTCOMES_VERSION + ": " + bytes);
        }
        return Decoder.decode("shipped entries", bytes, in -> {
            Bytes header = in.raw(HEADER_BYTES);
            LogHistory history = LogHistory.read(in);
            Set<Lsn> skipped = Set.copyOf(in.repeat(in.u16(), lsn -> new Lsn(in.u64())));
            List<Numbering.Step> steps = header.at(0) == VERSION ? List.of() : Numbering.read(in);
            List<OutcomeDigest> outcomes = header.at(0) == OUTCOMES_VERSION ? in.list(OutcomeDigest::read) : List.of();
            Bytes body = Compression.open(header.at(1), in.rest(), header.intAt(8));
            return new ShippedEntries(history, header.intAt(4), EntryFrames.decode(body), skipped, steps, outcomes);
        });
    }
}
