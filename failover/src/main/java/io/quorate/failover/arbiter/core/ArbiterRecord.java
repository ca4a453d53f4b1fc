package io.quorate.failover.arbiter.core;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the arbiter stores for one guard, as the text {@code QARB 1 VOTE BEATS LSN SHIPPING}. It holds no time.
 *
 * @param beats the number of heartbeats so far; the first one proves that the primary has its guard
 */
public record ArbiterRecord(Vote vote, long beats, PrimaryBeat last) {
    /** Stands for a key that does not exist. */
    public static final ArbiterRecord MISSING = new ArbiterRecord(Vote.MISSING, 0, new PrimaryBeat(0, false));

    private static final Pattern FORM =
            Pattern.compile("QARB 1 (OPEN|CLAIMED|RELEASED|MISSING) (\\d{1,18}) (\\d{1,18}) (true|false)");

    /** Only for the id of a guard that no shard has yet. */
    public ArbiterRecord create() {
        return vote == Vote.MISSING ? with(Vote.OPEN) : this;
    }

    public ArbiterRecord beat(PrimaryBeat beat) {
        return vote == Vote.OPEN ? new ArbiterRecord(vote, beats + 1, beat) : this;
    }

    /** Decides for the standby, unless more heartbeats have arrived than it has seen. */
    public ArbiterRecord claim(long seenBeats) {
        return vote == Vote.OPEN && beats > 0 && beats <= seenBeats ? with(Vote.CLAIMED) : this;
    }

    public ArbiterRecord release() {
        return vote == Vote.OPEN ? with(Vote.RELEASED) : this;
    }

    private ArbiterRecord with(Vote next) {
        return new ArbiterRecord(next, beats, last);
    }

    public String encode() {
        return "QARB 1 " + vote + " " + beats + " " + last.lsn() + " " + last.shipping();
    }

    /** @throws IllegalArgumentException if the text is not of this version */
    public static ArbiterRecord decode(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "the arbiter's record is not of version 1; it was overwritten, or comes from a newer build");
        }
        return new ArbiterRecord(
                Vote.valueOf(parts.group(1)),
                Long.parseLong(parts.group(2)),
                new PrimaryBeat(Long.parseLong(parts.group(3)), Boolean.parseBoolean(parts.group(4))));
    }
}
