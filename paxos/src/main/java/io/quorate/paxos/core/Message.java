package io.quorate.paxos.core;

import java.util.List;
import java.util.Optional;

/**
 * What the replicas of one group send to each other. Messages may be lost, duplicated and reordered. A component {@code committed} is
 * the slot up to which the sender knows the chosen values; -1 stands for no slot.
 */
public sealed interface Message {
    /**
     * The sender does not lead and asks which replica does. This is also the poll before an election, which changes no promise.
     *
     * @param bid positive if the sender wants to lead; of two that ask at once, the lower bid waits
     */
    record Inquiry(Ballot promised, long configuration, long committed, int bid) implements Message {}

    /**
     * Answers an inquiry.
     *
     * @param supports true if the sender has no leader and would promise
     */
    record Standing(Ballot promised, long committed, boolean supports) implements Message {}

    /** Phase 1a for all open slots. It asks for one page of votes, beginning at the slot {@code from}. */
    record Prepare(Ballot ballot, long committed, long from) implements Message {}

    /**
     * Phase 1b: one page of the votes for slots that are after {@code committed} and not before {@code from}.
     *
     * @param more true if further votes follow these
     */
    record Promise(Ballot ballot, long committed, long from, List<Vote> votes, boolean more) implements Message {
        public Promise {
            votes = List.copyOf(votes);
        }
    }

    /** The sender refuses {@code ballot}, because it has promised a higher one or knows a later configuration. */
    record Rejected(Ballot ballot, Ballot promised, long committed) implements Message {}

    /**
     * Phase 2a for consecutive slots from {@code first}. Without entries, it announces a commit or asks for an answer.
     *
     * @param floor the oldest slot that the leader can send; a follower fetches older ones
     */
    record Accept(Ballot ballot, long first, List<Entry> entries, long committed, long floor) implements Message {
        public Accept {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Phase 2b, cumulative.
     *
     * @param received every slot up to here is chosen or accepted in this ballot
     * @param durable the part of {@code received} that is on disk
     * @param full the part of {@code durable} in which every slot is chosen or held as a full copy
     * @param whole every slot up to here is chosen and on disk as a full copy or in a checkpoint
     * @param gap true if the sender needs the entries after {@code received} again
     */
    record Accepted(
            Ballot ballot,
            long received,
            long durable,
            long full,
            long committed,
            long whole,
            boolean gap,
            boolean electable)
            implements Message {}

    /** Asks, for a read, whether the ballot is still the highest that the receiver knows. */
    record Probe(Ballot ballot, long number) implements Message {}

    /** Confirms a probe. */
    record Confirmed(Ballot ballot, long number) implements Message {}

    /**
     * Asks the receiver to run phase 1 without a poll, as soon as it has caught up to {@code committed}. A leader sends it to its successor,
     * and a voter that has deleted its log sends it to the leader.
     */
    record TakeOver(Ballot ballot, long committed) implements Message {}

    /** Asks for one page of chosen entries. */
    record Fetch(long from) implements Message {}

    /**
     * Answers a fetch with the votes for consecutive chosen slots.
     *
     * @param base the sender has only a checkpoint for the slots up to here
     */
    record Fetched(long base, long committed, List<Vote> votes) implements Message {
        public Fetched {
            votes = List.copyOf(votes);
        }
    }

    /**
     * Asks for whatever the receiver holds of chosen slots for which the sender has only a share or a damaged record.
     *
     * @param slots in rising order
     * @param cut the share to send in place of a full copy
     */
    record Gather(List<Long> slots, Optional<Cut> cut) implements Message {
        public Gather {
            slots = List.copyOf(slots);
        }
    }

    /** Answers a {@link Gather} with one page of votes. Those after {@code committed} may be for values that were not chosen. */
    record Gathered(long base, long committed, List<Vote> votes) implements Message {
        public Gathered {
            votes = List.copyOf(votes);
        }
    }
}
