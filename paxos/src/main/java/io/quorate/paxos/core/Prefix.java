package io.quorate.paxos.core;

import io.quorate.wal.log.Bytes;

/**
 * What the chosen log up to an index determines besides the application's state. It travels with a checkpoint.
 *
 * <p>A leader places its proposals in consecutive slots after its own no-op is chosen. If any other entry is chosen in between, the
 * proposals after that entry are <em>void</em>: they are delivered without a payload. So the delivered proposals of an epoch are a prefix.
 *
 * @param index the last slot of the prefix; -1 if it is empty
 * @param epoch counts the leaders whose no-op was chosen
 * @param origin the ballot of the latest such leader; its round is 0 if the configuration has had no leader yet
 * @param intact true if only entries of that leader follow its no-op
 * @param configuration decides the slot after {@code index}
 */
public record Prefix(long index, long epoch, Ballot origin, boolean intact, MemberSet configuration) {
    public Prefix {
        if (index < -1 || epoch < 0) {
            throw new IllegalArgumentException("no prefix ends at index " + index + " in epoch " + epoch);
        }
    }

    /** Returns the prefix that ends with the entry at a slot, or this very object if only the index would differ. */
    Prefix then(long slot, Entry entry) {
        if (entry instanceof Entry.NoOp noOp && !origin.isAbove(noOp.origin())) {
            long next = noOp.origin().equals(origin) ? epoch : epoch + 1;
            return next == epoch && intact ? this : new Prefix(slot, next, noOp.origin(), true, noOp.configuration());
        }
        if (isVoid(entry)) {
            return intact ? new Prefix(slot, epoch, origin, false, configuration) : this;
        }
        if (entry instanceof Entry.StopSign stop) {
            return new Prefix(slot, epoch, new Ballot(stop.next().number(), 0, 0), false, stop.next());
        }
        return this;
    }

    private boolean isVoid(Entry entry) {
        return !intact || !entry.origin().equals(origin);
    }

    /** Returns what is delivered for the entry at {@link #index}: empty unless it is a full copy of a proposal that is not void. */
    public Bytes payloadOf(Entry entry) {
        return intact && entry instanceof Entry.Payload payload ? payload.bytes() : Bytes.EMPTY;
    }

    /** Returns true if no leader of the configuration has committed anything. */
    boolean awaitsFirstLeader() {
        return origin.round() == 0;
    }

    Prefix at(long otherIndex) {
        return new Prefix(otherIndex, epoch, origin, intact, configuration);
    }
}
