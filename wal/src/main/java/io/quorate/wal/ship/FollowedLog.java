package io.quorate.wal.ship;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogEntry;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/**
 * Whether a log follows that of a primary, and what it takes from it, as a function of the committed log. Stored with the state:
 *
 * <pre>
 * offset size  big-endian
 *      0    4  magic "QFLW"     4  1  version, 1     5  1  1 for a standby, else 0
 *      6    1  1 for one that others have succeeded for good, else 0                     7  1  1 for one that has diverged, else 0
 *      8    4  {@link LogEntry#checksum} of the last entry, 0 if it is not known
 *     12    4  parts that are here of the state that was copied last, -1 for all     16  8  its id
 *     24    8  {@link Standing#fork}, 0 for none
 *     32    .  {@link LogHistory}
 *      .    8  {@link Standing#epoch}; earlier builds leave it out and pass over it, so nothing that is applied may depend on it
 *      .    8  {@link DemotionTicket#cancellations}, only if there are any; the version is 3 then
 *      .    .  {@link ShardGuard}, in version 3, or else only if the shard has one; the version is 2 then
 *    end    4  CRC32C of all before
 * </pre>
 *
 * <p>Not thread-safe: owned by the thread that applies.
 */
public final class FollowedLog {
    private static final int MAGIC = 0x51464c57;
    private static final int VERSION = 1;
    private static final int GUARDED_VERSION = 2;
    private static final int CANCELLED_VERSION = 3;
    private static final int HEADER_BYTES = 32;
    private static final int ALL = -1;
    static final int PROMOTION_BYTES = 2 * Long.BYTES + 1;
    private static final String DIVERGED =
            "the logs differ: the last entry of this standby is not the one that its primary has there,"
                    + " and it takes no more; remove it and create it anew. Either log has entries that the other lacks: to keep those of both, promote it,"
                    + " and save those of the old primary with 'quorate standby rejoin'";

    private boolean standby;
    private LogHistory history;
    private int lastChecksum;
    /** Of the state that was copied last; {@link #ALL} once it is complete. */
    private int parts;

    private long copy;
    private long fork;
    private long epoch;
    private boolean changed;
    /** Whether it is a standby for good. */
    private boolean succeeded;
    /** Whether its primary has shown another entry than the last one here. Only a promotion ends that. */
    private boolean diverged;

    private ShardGuard guard = ShardGuard.ABSENT;
    private long cancellations;

    private FollowedLog(boolean standby, LogHistory history) {
        this.standby = standby;
        this.history = history;
    }

    /** A log that follows none, begun by a group. */
    public static FollowedLog primary(UUID group) {
        return new FollowedLog(false, LogHistory.of(group));
    }

    /** One that has nothing yet. */
    public static FollowedLog standby() {
        return new FollowedLog(true, LogHistory.NONE);
    }

    /** Whether it takes entries of a primary, and no others. */
    public boolean isStandby() {
        return standby;
    }

    /** Whether the state is incomplete, since it is being copied. */
    public boolean isCopying() {
        return parts > 0;
    }

    /**
     * The checksum of the last entry that came from a primary: the last entry of a standby, or the last before a promotion. It is 0 if it is
     * not known.
     */
    public int lastChecksum() {
        return lastChecksum;
    }

    /** What others may see of it. */
    public Standing standing() {
        Optional<Lsn> forked = fork == 0 ? Optional.empty() : Optional.of(new Lsn(fork));
        return new Standing(standby, isCopying(), history, forked, epoch, diverged, succeeded, guard, cancellations);
    }

    /**
     * How a log stands to others.
     *
     * @param standby as {@link #isStandby}
     * @param copying as {@link #isCopying}
     * @param history its lives
     * @param fork last entry that it has in common with the standby that took its place; empty if none did
     * @param epoch of the last entry, if that came from a primary, and not within a state; else 0
     * @param diverged whether it takes nothing any more, see {@link #stopIfDiverged}
     * @param succeeded whether its keys went to other shards, for good
     * @param guard what the shard refuses because it has an arbiter
     * @param cancellations as {@link DemotionTicket#cancellations}
     */
    public record Standing(
            boolean standby,
            boolean copying,
            LogHistory history,
            Optional<Lsn> fork,
            long epoch,
            boolean diverged,
            boolean succeeded,
            ShardGuard guard,
            long cancellations) {
        /** Of a log that has followed no entry. */
        public Standing(boolean standby, boolean copying, LogHistory history, Optional<Lsn> fork) {
            this(standby, copying, history, fork, 0, false, false, ShardGuard.ABSENT, 0);
        }

        /** Returns the only ticket that can demote it now. */
        public DemotionTicket ticket() {
            return new DemotionTicket(history, cancellations);
        }

        /** Returns why a demotion with this ticket is refused. A standby accepts any, because that changes nothing. */
        public Optional<Rejected> objectionTo(DemotionTicket ticket) {
            return standby || ticket.equals(ticket())
                    ? Optional.empty()
                    : Optional.of(new Rejected(
                            RejectReason.OTHER_HISTORY,
                            "another command has promoted it, or has aborted the operation"));
        }

        /** What an operator has to see to; empty if nothing. */
        public Optional<String> problem() {
            return diverged ? Optional.of(DIVERGED) : Optional.empty();
        }
    }

    /**
     * Why entries cannot be taken; empty if they can, which includes those that are here already.
     *
     * @param applied last entry that is here
     */
    public Optional<Rejected> objectionTo(ShippedEntries shipped, Lsn applied) {
        Optional<Rejected> other = objectionTo(shipped.history(), applied);
        if (other.isPresent() || shipped.entries().isEmpty()) {
            return other;
        }
        Lsn first = shipped.entries().get(0).lsn();
        if (isCopying() || first.compareTo(applied.next()) > 0) {
            return Optional.of(new Rejected(
                    RejectReason.GAP,
                    isCopying()
                            ? "the state is being copied, and entries follow behind it"
                            : "entries from " + applied.next() + " on are missing before " + first));
        }
        return differs(shipped, applied)
                ? Optional.of(new Rejected(
                        RejectReason.OTHER_HISTORY,
                        String.format(
                                Locale.ROOT,
                                "entry %s has the checksum %08x here and %08x at the sender: the logs differ",
                                applied,
                                lastChecksum,
                                checksumAt(shipped, applied))))
                : Optional.empty();
    }

    /**
     * Takes nothing from now on if entries that were refused show another one than the last that is here: the next sender may not have that to
     * compare. From feature level {@link io.quorate.wal.log.VersionSupport#DIVERGENCE} on, since replicas of earlier builds would go on.
     *
     * @param applied last entry that is here
     */
    public void stopIfDiverged(ShippedEntries shipped, Lsn applied) {
        if (objectionTo(shipped.history(), applied).isEmpty() && differs(shipped, applied)) {
            diverged = true;
            changed = true;
        }
    }

    /** Of a primary that is to follow again: the checksum is of the last entry before its promotion, and would pass for that of its own last one. */
    public void forgetLastChecksum() {
        lastChecksum = 0;
        changed = true;
    }

    private boolean differs(ShippedEntries shipped, Lsn applied) {
        int theirs = shipped.entries().isEmpty() ? 0 : checksumAt(shipped, applied);
        return theirs != 0 && lastChecksum != 0 && theirs != lastChecksum;
    }

    private static int checksumAt(ShippedEntries shipped, Lsn lsn) {
        long at = lsn.value() - shipped.entries().get(0).lsn().value();
        if (at == -1) {
            return shipped.before();
        }
        return at >= 0 && at < shipped.entries().size()
                ? shipped.entries().get((int) at).checksum()
                : 0;
    }

    private Optional<Rejected> objectionTo(LogHistory source, Lsn applied) {
        if (diverged) {
            return Optional.of(new Rejected(RejectReason.OTHER_HISTORY, DIVERGED));
        }
        return standby
                ? history.objectionTo(source, applied).map(why -> new Rejected(RejectReason.OTHER_HISTORY, why))
                : Optional.of(new Rejected(
                        RejectReason.OTHER_HISTORY,
                        "this is no standby: it takes appends of its own, in life " + history.life() + " of its log"));
    }

    /** Notes that entries of the primary were applied, up to the last of them. */
    public void followed(LogHistory source, LogEntry last) {
        followed(source, last, last.epoch());
    }

    /** The same for an entry whose epoch is not the term that its sender names. */
    public void followed(LogHistory source, LogEntry last, long term) {
        if (guard.needsLease()) { // a former primary follows its successor
            guard = ShardGuard.ABSENT;
        }
        history = source.upTo(last.lsn());
        lastChecksum = last.checksum();
        epoch = term;
        fork = 0;
        changed = true;
    }

    /**
     * Why a part of a primary's state cannot be taken; empty if it can, which includes one that is here already: see {@link #isNew}.
     *
     * @param applied last entry that is here
     */
    public Optional<Rejected> objectionTo(ShippedState part, Lsn applied) {
        Optional<Rejected> other = objectionTo(part.copy().history(), applied);
        if (other.isPresent()) {
            return other;
        }
        boolean known = copy == part.copy().id();
        if (applied.value() > 0 && !known) {
            return Optional.of(new Rejected(
                    RejectReason.OTHER_HISTORY,
                    "this standby ends with entry " + applied
                            + ", and its primary keeps no log from there on: remove it, and create it" + " anew"));
        }
        boolean fits = known ? parts == ALL || part.number() <= parts : part.number() == 0;
        return fits
                ? Optional.empty()
                : Optional.of(new Rejected(
                        RejectReason.GAP, "part " + part.number() + " of a state whose earlier parts are not here"));
    }

    /** Whether a part that can be taken is not here already. */
    public boolean isNew(ShippedState part) {
        return copy != part.copy().id() || part.number() == parts;
    }

    /** Notes a part that was written to the state. */
    public void copied(ShippedState part) {
        copy = part.copy().id();
        parts = part.number() + 1;
        if (part.last()) {
            parts = ALL;
            history = part.copy().history().upTo(part.copy().lsn());
            lastChecksum = part.copy().checksum();
        }
        changed = true;
    }

    /**
     * What is answered to a record of kind {@link EntryKind#PROMOTE} without an entry: that it was done before, or cannot be. Empty if it is to
     * be carried out.
     *
     * @param payload id of the group that goes on
     */
    public Optional<AppendOutcome> answerToPromotion(Bytes payload) {
        if (payload.length() < PROMOTION_BYTES) {
            return Optional.of(new Rejected(RejectReason.INVALID, "promotion without a group"));
        }
        int lives = history.life();
        if (succeeded) {
            return Optional.of(new Rejected(
                    RejectReason.INVALID,
                    "the keys of this shard went to others by a route, for good: it must take no more writes"));
        }
        if (!standby) {
            LogLife present = history.lives().get(lives - 1);
            return Optional.of(
                    lives > 1 && present.group().equals(groupIn(payload))
                            ? new Committed(present.after().next(), ApplyResult.OK)
                            : new Rejected(RejectReason.INVALID, "this is no standby"));
        }
        if (guard.equals(ShardGuard.IN_DOUBT) && fork != 0) {
            return Optional.of(new Rejected(
                    RejectReason.INVALID,
                    "a rejoin is removing this shard; if 'quorate operations list' shows that it has failed, first"
                            + " lift its ban with 'quorate standby arbiter remove' here"));
        }
        if (guard.equals(ShardGuard.IN_DOUBT)) {
            return Optional.of(new Rejected(
                    RejectReason.INVALID,
                    "this standby was recovered or created again, and has lost its arbiter; make sure that its primary is down or demoted,"
                            + " and first run 'quorate standby arbiter remove' here"));
        }
        if (guard.forbidsPromotion()) {
            return Optional.of(new Rejected(
                    RejectReason.INVALID,
                    "this standby has an arbiter, and its primary may hold a lease; promote it through the arbiter"
                            + " ('quorate standby promote', ArbiterAdmin.promote), or remove the arbiter first"));
        }
        if (isCopying() || lives == 0) {
            return Optional.of(new Rejected(
                    RejectReason.INVALID, "this standby does not have the whole state of its primary yet"));
        }
        return lives < LogHistory.MOST
                ? Optional.empty()
                : Optional.of(new Rejected(
                        RejectReason.INVALID, "this log went through " + lives + " lives, which is the most it may"));
    }

    /** Carries out a record of kind {@link EntryKind#GUARD}, which takes no LSN, or returns why not. */
    public Optional<Rejected> changeGuard(ShardGuard.Swap swap) {
        Optional<String> objection = swap.objection(guard, standby);
        if (objection.isEmpty()) {
            guard = swap.next();
            changed = true;
        }
        return objection.map(why -> new Rejected(RejectReason.INVALID, why));
    }

    private static UUID groupIn(Bytes payload) {
        return new UUID(payload.longAt(0), payload.longAt(8));
    }

    /** Carries out an entry of kind {@link EntryKind#PROMOTE}, which {@link #answerToPromotion} did not answer: the log is a primary's. */
    public void promote(LogEntry entry) {
        if (!guard.needsLease()) { // a demoted primary that is promoted again still needs its lease
            guard = ShardGuard.ABSENT;
        }
        standby = false;
        cancellations = 0;
        diverged = false;
        epoch = 0;
        fork = 0;
        history = history.promoted(
                groupIn(entry.payload()),
                new Lsn(entry.lsn().value() - 1),
                entry.payload().at(16) == 1);
        changed = true;
    }

    /** Starts a timeline after a recovery from a lost majority. A standby writes no entries of its own, so it keeps its history. */
    public void recovered(UUID group, Lsn last) {
        if (guard.forbidsPromotion()) {
            guard = ShardGuard.IN_DOUBT;
        }
        if (!standby) {
            if (history.life() >= LogHistory.MOST) {
                throw new IllegalStateException("this log has " + LogHistory.MOST + " timelines, which is the limit");
            }
            history = history.promoted(group, last, false);
            lastChecksum = 0;
        }
        changed = true;
    }

    /**
     * Carries out a record of kind {@link EntryKind#DEMOTE}, which takes no LSN: what a standby has of this log stays the whole of it.
     *
     * @param payload as {@link #succession}, a {@link DemotionTicket.Command}, or empty
     * @return why not; empty if it is a standby now, or the ticket is cancelled
     */
    public Optional<Rejected> demote(Bytes payload) {
        if (DemotionTicket.Command.isOne(payload)) {
            return apply(DemotionTicket.Command.decode(payload));
        }
        if (!payload.isEmpty()) {
            LogHistory successor = LogHistory.decode(payload);
            if (!history.isContinuedBy(successor)) {
                return Optional.of(
                        new Rejected(RejectReason.OTHER_HISTORY, "nobody who followed this log went on by itself"));
            }
            fork = successor.lives().get(history.life()).after().value();
            succeeded |= payload.length() > successor.encodedBytes();
        }
        changed = true;
        standby = true;
        return Optional.empty();
    }

    private Optional<Rejected> apply(DemotionTicket.Command command) {
        Optional<Rejected> objection = standing().objectionTo(command.ticket());
        if (!command.cancels()) {
            return objection.or(() -> demote(Bytes.EMPTY));
        }
        if (!standby && objection.isEmpty()) {
            cancellations++;
            changed = true;
        }
        return Optional.empty();
    }

    /**
     * Payload of a record of kind {@link EntryKind#DEMOTE}.
     *
     * @param successor history of a log that followed this one and went on by itself
     * @param forGood whether this one can never be promoted again; from feature level {@link io.quorate.wal.log.VersionSupport#SUCCESSION} on
     */
    public static Bytes succession(LogHistory successor, boolean forGood) {
        byte[] history = successor.encode().toArray();
        return Bytes.wrap(forGood ? Arrays.copyOf(history, history.length + 1) : history);
    }

    /**
     * Payload of an entry of kind {@link EntryKind#PROMOTE}.
     *
     * @param besides as {@link LogLife#besides}
     */
    public static Bytes promotion(UUID group, boolean besides) {
        return new Encoder().uuid(group).flag(besides).toBytes();
    }

    /** What is to be stored with the state, if it changed since the last call. */
    public Optional<Bytes> drainChange() {
        Optional<Bytes> change = changed ? Optional.of(encode()) : Optional.empty();
        changed = false;
        return change;
    }

    private Bytes encode() {
        int version = cancellations != 0 ? CANCELLED_VERSION : guard.isAbsent() ? VERSION : GUARDED_VERSION;
        Encoder out = new Encoder().i32(MAGIC).u8(version);
        out.flag(standby).flag(succeeded).flag(diverged).i32(lastChecksum);
        out.i32(parts).u64(copy).u64(fork).raw(history.encode()).u64(epoch);
        if (version == CANCELLED_VERSION) {
            out.u64(cancellations);
        }
        return (version == VERSION ? out : guard.write(out)).checksum().toBytes();
    }

    /**
     * What {@link #drainChange} gave last.
     *
     * @throws CorruptFormatException if it is not intact, or of a newer build
     */
    public static FollowedLog load(Bytes stored) {
        int end = stored.length() - Integer.BYTES;
        if (end < HEADER_BYTES
                || stored.intAt(0) != MAGIC
                || stored.at(4) < VERSION
                || stored.at(4) > CANCELLED_VERSION) {
            throw new CorruptFormatException("what a log follows is not stored in version " + VERSION + " to "
                    + CANCELLED_VERSION + ": " + stored);
        }
        Decoder tail = new Decoder("what a log follows", Decoder.verified("what a log follows", stored));
        tail.raw(HEADER_BYTES);
        FollowedLog log = new FollowedLog(stored.at(5) == 1, LogHistory.read(tail));
        log.succeeded = stored.at(6) == 1;
        log.diverged = stored.at(7) == 1;
        log.lastChecksum = stored.intAt(8);
        log.parts = stored.intAt(12);
        log.copy = stored.longAt(16);
        log.fork = stored.longAt(24);
        log.epoch = tail.remaining() >= Long.BYTES ? tail.u64() : 0;
        log.cancellations = stored.at(4) == CANCELLED_VERSION ? tail.u64() : 0;
        if (stored.at(4) != VERSION) {
            log.guard = Decoder.decode("guard", tail.rest(), ShardGuard::read);
        }
        if (log.fork < 0) {
            throw new CorruptFormatException("what a log follows is stored with a fork at entry " + log.fork);
        }
        return log;
    }
}
