package io.quorate.paxos.core;

import io.quorate.wal.log.Bytes;

/** The value of a slot, or what a replica holds of it. A leader proposes one value per slot, so slot and origin identify a value. */
public sealed interface Entry {
    /** What an entry is charged in windows and messages in addition to its bytes. */
    int OVERHEAD_BYTES = 64;

    /** Returns the ballot in which the value was first proposed. A leader that proposes it again does not change this. */
    Ballot origin();

    /** Returns what the entry is charged in windows and messages. */
    default int weight() {
        return OVERHEAD_BYTES;
    }

    /** Returns true if the entry can be delivered and proposed as it is. */
    default boolean isWhole() {
        return true;
    }

    /** Fills a gap or begins a leader's epoch. It names the configuration in force, from which a joining replica learns the first one. */
    record NoOp(Ballot origin, MemberSet configuration) implements Entry {}

    /** Ends a configuration. All later slots belong to {@code next}. */
    record StopSign(Ballot origin, MemberSet next) implements Entry {}

    /** A full copy of a proposal. */
    record Payload(Ballot origin, Bytes bytes) implements Entry {
        @Override
        public int weight() {
            return OVERHEAD_BYTES + bytes.length();
        }
    }

    /**
     * One share of a coded proposal.
     *
     * @param length the length of the whole payload
     */
    record Share(Ballot origin, Cut cut, int length, Bytes bytes) implements Entry {
        public Share {
            if (length < 1 || bytes.length() != cut.shareBytes(length)) {
                throw new IllegalArgumentException(
                        "a share of " + bytes.length() + " bytes does not fit " + cut + " of " + length + " bytes");
            }
        }

        @Override
        public int weight() {
            return OVERHEAD_BYTES + bytes.length();
        }

        @Override
        public boolean isWhole() {
            return false;
        }
    }

    /** Stands for a vote whose record cannot be read. It may have been for any value in any ballot. */
    record Damaged() implements Entry {
        @Override
        public Ballot origin() {
            return Ballot.ZERO;
        }

        @Override
        public boolean isWhole() {
            return false;
        }
    }
}
