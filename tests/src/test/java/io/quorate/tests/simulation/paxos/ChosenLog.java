package io.quorate.tests.simulation.paxos;

import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.Entry;
import io.quorate.paxos.core.MemberSet;
import io.quorate.paxos.core.Prefix;
import io.quorate.paxos.core.Vote;
import io.quorate.tests.simulation.Simulator;
import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Works out from the durable votes alone which values are chosen, whether or not a replica knows it. It has its own arithmetic for
 * quorums and epochs, so that a mistake in the core's does not hide itself.
 */
final class ChosenLog {
    /**
     * A chosen slot.
     *
     * @param ballot a ballot in which a quorum accepted the value
     * @param hasPayload true for a proposal that is not void
     */
    record Chosen(long index, Ballot ballot, Ballot origin, MemberSet decidedBy, long epoch, boolean hasPayload) {}

    /** Everything that was ever durably accepted for one slot in one ballot. */
    private record Tally(Ballot ballot, Entry value, Map<PeerId, Entry> held) {}

    private final Simulator simulator;
    private final Map<Long, Map<Ballot, Tally>> tallies = new HashMap<>();
    private final List<Chosen> chosen = new ArrayList<>();
    private final List<MemberSet> configurations = new ArrayList<>();
    private final long first;
    private long epoch;
    private Ballot leader = Ballot.ZERO;
    private boolean intact;

    ChosenLog(Simulator simulator, Prefix start) {
        this.simulator = simulator;
        this.first = start.index() + 1;
        this.epoch = start.epoch();
        configurations.add(start.configuration());
    }

    long first() {
        return first;
    }

    long last() {
        return first + chosen.size() - 1;
    }

    boolean has(long slot) {
        return slot >= first && slot <= last();
    }

    Chosen at(long slot) {
        return chosen.get((int) (slot - first));
    }

    /** Returns the configuration that decides the next slot. */
    MemberSet inForce() {
        return configurations.get(configurations.size() - 1);
    }

    /** Returns the configuration that decided the last slot. It answers for the whole log, since its predecessors may be deleted. */
    MemberSet responsible() {
        return chosen.isEmpty() ? inForce() : at(last()).decidedBy();
    }

    MemberSet configuration(long number) {
        return configurations.get((int) number - 1);
    }

    void voted(PeerId voter, Vote vote) {
        Tally tally = tallies.computeIfAbsent(vote.slot(), slot -> new TreeMap<>())
                .computeIfAbsent(vote.ballot(), ballot -> new Tally(ballot, vote.entry(), new HashMap<>()));
        PaxosRule.ONE_VALUE_PER_SLOT.check(
                tally.value().origin().equals(vote.entry().origin()),
                () -> voter + " stored " + vote + ", but that ballot proposed " + tally.value());
        tally.held().merge(voter, vote.entry(), (older, newer) -> older.isWhole() ? older : newer);
        if (has(vote.slot())) {
            checkRepeats(at(vote.slot()), tally);
        }
        for (Optional<Tally> next = quorumForNext(); next.isPresent(); next = quorumForNext()) {
            choose(next.get());
        }
    }

    private Optional<Tally> quorumForNext() {
        for (Tally tally : tallies.getOrDefault(last() + 1, Map.of()).values()) {
            if (tally.ballot().configuration() == inForce().number()) {
                List<Optional<Entry>> held = votersOf(inForce()).stream()
                        .map(voter -> Optional.ofNullable(tally.held().get(voter)))
                        .toList();
                long holders = held.stream().filter(Optional::isPresent).count();
                if (2 * holders > held.size() && everyMajorityRestores(held)) {
                    return Optional.of(tally);
                }
            }
        }
        return Optional.empty();
    }

    private void choose(Tally tally) {
        MemberSet decidedBy = inForce();
        boolean hasPayload = advance(tally.value());
        Chosen slot = new Chosen(last() + 1, tally.ballot(), tally.value().origin(), decidedBy, epoch, hasPayload);
        chosen.add(slot);
        simulator.trace(() -> "CHOSEN slot " + slot.index() + " in " + slot.ballot() + ": " + tally.value());
        tallies.get(slot.index()).values().forEach(other -> checkRepeats(slot, other));
        if (2 * tally.held().values().stream().filter(Entry::isWhole).count() <= decidedBy.voters()) {
            simulator.count(Milestone.CODED_COMMIT);
        }
        if (!slot.origin().equals(slot.ballot())) {
            simulator.count(Milestone.RECOVERED_VALUE);
        }
    }

    /** Follows the rules that {@link Prefix} documents. Returns true if the value is a proposal that is not void. */
    private boolean advance(Entry value) {
        if (value instanceof Entry.NoOp && !leader.isAbove(value.origin())) {
            epoch += value.origin().equals(leader) ? 0 : 1;
            leader = value.origin();
            intact = true;
            return false;
        }
        intact &= value.origin().equals(leader);
        if (!intact) {
            simulator.count(Milestone.VOID_PROPOSAL);
        } else if (value instanceof Entry.StopSign stop) {
            simulator.count(Milestone.STOP_SIGN);
            configurations.add(stop.next());
            leader = new Ballot(stop.next().number(), 0, 0);
            intact = false;
        }
        return intact;
    }

    /** Invariant P2 of Paxos Made Simple: every higher ballot has the chosen value. */
    private static void checkRepeats(Chosen slot, Tally other) {
        PaxosRule.ONE_VALUE_PER_SLOT.check(
                !other.ballot().isAbove(slot.ballot()) || other.value().origin().equals(slot.origin()),
                () -> "slot " + slot.index() + " chose the value of " + slot.origin() + " in " + slot.ballot()
                        + ", but " + other.value() + " was accepted in " + other.ballot());
    }

    static List<PeerId> votersOf(MemberSet configuration) {
        List<PeerId> voters = new ArrayList<>();
        for (Peer member : configuration.members()) {
            if (member.role().votes()) {
                voters.add(member.id());
            }
        }
        return voters;
    }

    /** Given what each voter holds of a value, returns true if every majority has a full copy or enough different shares. */
    static boolean everyMajorityRestores(List<Optional<Entry>> held) {
        int majority = held.size() / 2 + 1;
        for (int subset = 0; subset < 1 << held.size(); subset++) {
            if (Integer.bitCount(subset) == majority && !restores(held, subset)) {
                return false;
            }
        }
        return true;
    }

    private static boolean restores(List<Optional<Entry>> held, int subset) {
        long shares = 0;
        for (int voter = 0; voter < held.size(); voter++) {
            if ((subset >> voter & 1) == 1 && held.get(voter).isPresent()) {
                if (!(held.get(voter).get() instanceof Entry.Share share)) {
                    return true;
                }
                shares |= 1L << share.cut().index();
                if (Long.bitCount(shares) >= share.cut().dataShares()) {
                    return true;
                }
            }
        }
        return false;
    }
}
