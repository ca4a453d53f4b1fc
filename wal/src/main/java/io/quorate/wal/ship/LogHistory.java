package io.quorate.wal.ship;

import io.quorate.wal.codec.Decoder;
import io.quorate.wal.codec.Encoder;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CorruptFormatException;
import io.quorate.wal.log.FencingToken;
import io.quorate.wal.log.Lsn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The lives that a log went through. Two logs whose entries differ at some LSN have different lives there: whoever goes on by itself
 * begins one. So a history fences: a primary from before a promotion cannot write to what was promoted, and to none that follows it.
 *
 * @param lives the oldest first; empty for a standby that has nothing yet
 */
public record LogHistory(List<LogLife> lives) {
    /** Of a standby that has nothing yet. */
    public static final LogHistory NONE = new LogHistory(List.of());

    /** More promotions than any log sees; what claims more is no history. */
    public static final int MOST = 256;

    public LogHistory {
        lives = List.copyOf(lives);
        for (int i = 0; i < lives.size(); i++) {
            long before = i == 0 ? 0 : lives.get(i - 1).after().value();
            long after = lives.get(i).after().value();
            if (i == 0 ? after != 0 : after < before) {
                throw new IllegalArgumentException("life " + (i + 1) + " of a log begins behind entry " + after);
            }
        }
    }

    /** Of a log that a group began. */
    public static LogHistory of(UUID group) {
        return new LogHistory(List.of(new LogLife(group, Lsn.ZERO, false)));
    }

    /**
     * The same, going on by itself in another group behind an entry.
     *
     * @param besides as {@link LogLife#besides}
     */
    public LogHistory promoted(UUID group, Lsn after, boolean besides) {
        List<LogLife> more = new ArrayList<>(lives);
        more.add(new LogLife(group, after, besides));
        return new LogHistory(more);
    }

    /** Number of the present life, from 1; 0 before the first. Higher is newer where one of two logs follows the other. */
    public int life() {
        return lives.size();
    }

    /** Returns the token of a leader in the present timeline, which must exist. */
    public FencingToken tokenOf(long epoch) {
        return new FencingToken(lives.get(life() - 1).group(), life(), epoch);
    }

    /** What it was when the log ended with an entry. */
    public LogHistory upTo(Lsn end) {
        return new LogHistory(lives.stream()
                .filter(life -> life.after().value() == 0 || life.after().compareTo(end) < 0)
                .toList());
    }

    /**
     * Why a log of this history, which ends with an entry, cannot go on with another one's entries; empty if it can.
     *
     * @param source of the log that is to be followed
     */
    public Optional<String> objectionTo(LogHistory source, Lsn end) {
        int common = 0;
        while (common < Math.min(life(), source.life()) && lives.get(common).equals(source.lives.get(common))) {
            common++;
        }
        if (common < life()) {
            Lsn apart = lives.get(common).after();
            return Optional.of(
                    common == source.life()
                            ? "this log went on by itself behind entry " + apart
                                    + ", when it was promoted: what the sender has"
                                    + " written since is of another history"
                            : "this log and the sender's are of different histories behind entry " + apart);
        }
        if (common == source.life()) {
            return Optional.empty();
        }
        Lsn next = source.lives.get(common).after();
        return end.compareTo(next) <= 0
                ? Optional.empty()
                : Optional.of("this log has entries up to " + end + ", and the sender's went on from entry " + next
                        + " in another way");
    }

    /** Whether a log of this history was followed by one that then took its place, and has the other history. */
    public boolean isContinuedBy(LogHistory other) {
        return life() > 0
                && other.life() > life()
                && other.lives.subList(0, life()).equals(lives)
                && !other.lives.get(life()).besides();
    }

    /** Returns whether this log began as the other one, and has a timeline that the other lacks. */
    public boolean hasLeft(LogHistory other) {
        int shared = sharedWith(other);
        return shared > 0 && shared < life();
    }

    /** Returns the number of timelines that both histories begin with. */
    public int sharedWith(LogHistory other) {
        int count = 0;
        while (count < Math.min(life(), other.life()) && lives.get(count).equals(other.lives.get(count))) {
            count++;
        }
        return count;
    }

    /** Returns the last entry that two logs can have in common. Their histories must differ. */
    public Lsn branchPoint(LogHistory other) {
        int shared = sharedWith(other);
        return Stream.of(this, other)
                .filter(history -> history.life() > shared)
                .map(history -> history.lives.get(shared).after())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * Returns a continuation of this history if another log took its place while this one only went through recoveries. The two have
     * branched before that continuation begins, so only a comparison of their entries finds the fork.
     *
     * @param recoveries the groups that continued this log after lost majorities
     */
    public Optional<LogHistory> overtakenBy(LogHistory other, Set<UUID> recoveries) {
        for (int kept = life() - 1;
                kept > 0 && recoveries.contains(lives.get(kept).group());
                kept--) {
            if (new LogHistory(lives.subList(0, kept)).isContinuedBy(other)
                    && !recoveries.contains(other.lives.get(kept).group())) {
                return Optional.of(promoted(
                        other.lives.get(kept).group(), lives.get(life() - 1).after(), false));
            }
        }
        return Optional.empty();
    }

    /** The form that {@link #decode(Bytes)} reads. */
    public Bytes encode() {
        Encoder out = new Encoder(encodedBytes()).u16(life());
        lives.forEach(life -> out.uuid(life.group()).u64(life.after().value()).flag(life.besides()));
        return out.toBytes();
    }

    /** @throws CorruptFormatException if it is none */
    public static LogHistory decode(Bytes bytes) {
        return read(new Decoder("history of a log", bytes));
    }

    int encodedBytes() {
        return Short.BYTES + LogLife.BYTES * life();
    }

    /** @throws CorruptFormatException if there is none at that byte */
    static LogHistory read(Decoder in) {
        int count = in.u16();
        if (count > MOST) {
            throw in.corrupt("it has " + count + " timelines, and the limit is " + MOST);
        }
        try {
            return new LogHistory(in.repeat(count, life -> new LogLife(in.uuid(), new Lsn(in.u64()), in.u8() == 1)));
        } catch (IllegalArgumentException e) {
            throw new CorruptFormatException("history of a log: " + e.getMessage(), e);
        }
    }
}
