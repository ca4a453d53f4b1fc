package io.quorate.statemachine.shard.salvage;

import io.quorate.statemachine.store.replica.HeldWrites;
import io.quorate.statemachine.store.replica.LogChain;
import java.util.Optional;

/**
 * The reason why a replica's data may be deleted: proof that its writes exist elsewhere, or an operator's word. The only two methods that
 * delete such data, {@code ShardLives.remove} and {@link SetAsideDirectory#discard(String, Warrant)}, both require one.
 *
 * <p>Only {@link #covered} and {@link #copied} can check their evidence. {@code DeletionRulesTest} lists the callers of the others.
 */
public final class Warrant {

    private final String reason;

    private Warrant(String reason) {
        this.reason = reason;
    }

    /**
     * Returns a warrant if another replica's chain covers what a closed one holds.
     *
     * @param byPosition whether positions suffice where no checksum can be compared, as they do when a checkpoint replaces a replica.
     *     That is for a replica whose own chain is complete, and for a witness, which has none
     */
    public static Optional<Warrant> covered(HeldWrites held, LogChain live, boolean byPosition) {
        HeldWrites.Coverage found = held.coverageBy(live);
        return found == HeldWrites.Coverage.COVERED || byPosition && found == HeldWrites.Coverage.UNCHECKED
                ? Optional.of(new Warrant("another replica's log up to index " + live.through() + " covers it"))
                : Optional.empty();
    }

    /** Returns a warrant if a copy of the replica is still set aside. */
    public static Optional<Warrant> copied(SetAsideDirectory directory, String id) {
        return directory.holds(id) ? Optional.of(new Warrant("it is set aside as " + id)) : Optional.empty();
    }

    /** A member of a gossip shard has confirmed a version vector that covers the replica's, which takes no more writes. */
    public static Warrant handedOver() {
        return new Warrant("a member has confirmed all its writes");
    }

    /** A recovery has read the whole log into the next generation, and its source was of a release that reports no checksums. */
    public static Warrant merged() {
        return new Warrant("a recovery has merged its whole log");
    }

    /** The copy was covered by a recovery's generation when it was made, and all surviving members have received that generation. */
    public static Warrant transferred() {
        return new Warrant("a recovery has copied its writes to all surviving members");
    }

    /** The replica is of metadata that a recovery has replaced by what the nodes serve. */
    public static Warrant replacedMetadata() {
        return new Warrant("a recovery has replaced the metadata");
    }

    /** The replica was never opened, or its whole log was read and has no write. */
    public static Warrant empty() {
        return new Warrant("it holds no write");
    }

    /** An operator, or the program that embeds the node, has asked to delete this very data. */
    public static Warrant ordered() {
        return new Warrant("its deletion was requested");
    }

    /** Returns a clause for the node's log. */
    @Override
    public String toString() {
        return reason;
    }
}
