package io.quorate.tests.simulation.paxos;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.DurableRecord;
import io.quorate.paxos.core.Entry;
import io.quorate.paxos.core.Vote;
import io.quorate.tests.simulation.paxos.ChosenLog.Chosen;
import io.quorate.topology.PeerId;
import io.quorate.wal.log.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the disks of all peers, and checks each change of one. The image of a wiped disk stays here as it was: its peer counts as one
 * that has crashed permanently.
 */
final class DiskChecks {
    /** A checkpoint is as good as a full copy of each value that it covers. */
    private static final Optional<Entry> IN_CHECKPOINT = Optional.of(new Entry.Payload(Ballot.ZERO, Bytes.EMPTY));

    private final Map<PeerId, AcceptorImage> images = new HashMap<>();
    private final ChosenLog log;

    DiskChecks(ChosenLog log) {
        this.log = log;
    }

    void add(PeerId peer, AcceptorImage image) {
        images.put(peer, image);
    }

    /** Makes a record durable. */
    void store(PeerId peer, DurableRecord record) {
        AcceptorImage image = images.get(peer);
        AcceptorState before = image.state();
        image.store(record);
        if (record instanceof Vote vote) {
            checkVote(peer, image.state(), vote);
        } else {
            checkState(peer, before, image);
        }
    }

    private void checkVote(PeerId peer, AcceptorState state, Vote vote) {
        boolean learned = log.has(vote.slot()) && isChosen(vote);
        PaxosRule.PROMISE_NEVER_FALLS.check(
                learned || !state.promised().isAbove(vote.ballot()),
                () -> peer + " promised " + state.promised() + " and then stored " + vote);
        PaxosRule.ONE_VALUE_PER_SLOT.check(
                learned || vote.slot() > state.committed() || vote.slot() <= state.base(),
                () -> peer + " overwrote a committed slot with " + vote);
        long lastBefore = log.last();
        long responsibleBefore = log.responsible().number();
        log.voted(peer, vote);
        if (log.responsible().number() != responsibleBefore) {
            checkWholeLog();
        } else {
            checkSlots(lastBefore + 1, log.last());
            checkSlots(Math.max(log.first(), vote.slot()), Math.min(lastBefore, vote.slot()));
        }
    }

    private void checkState(PeerId peer, AcceptorState before, AcceptorImage image) {
        AcceptorState state = image.state();
        PaxosRule.PROMISE_NEVER_FALLS.check(
                !before.promised().isAbove(state.promised()),
                () -> "the promise of " + peer + " fell from " + before.promised() + " to " + state.promised());
        PaxosRule.CHOSEN_IS_NEVER_LOST.check(
                state.base() <= image.checkpoint().index(),
                () -> peer + " gave up its log to " + state.base() + " with a checkpoint at "
                        + image.checkpoint().index());
        for (long slot = Math.max(before.committed(), state.base()) + 1; slot <= state.committed(); slot++) {
            Optional<Vote> vote = image.vote(slot);
            PaxosRule.ONE_VALUE_PER_SLOT.check(
                    vote.isPresent() && log.has(slot) && isChosen(vote.get()),
                    () -> peer + " recorded " + state.committed() + " as committed, but holds " + vote);
        }
    }

    private boolean isChosen(Vote vote) {
        return vote.entry().origin().equals(log.at(vote.slot()).origin());
    }

    /** Returns true if the peer has a chosen slot on its disk, at least as a share. */
    boolean holds(PeerId peer, long slot) {
        return held(images.get(peer), slot).isPresent();
    }

    void checkWholeLog() {
        checkSlots(log.first(), log.last());
    }

    private void checkSlots(long from, long to) {
        List<PeerId> voters = ChosenLog.votersOf(log.responsible());
        for (long index = from; index <= to; index++) {
            Chosen slot = log.at(index);
            List<Optional<Entry>> held = new ArrayList<>();
            voters.forEach(voter -> held.add(held(images.get(voter), slot.index())));
            PaxosRule.CHOSEN_IS_NEVER_LOST.check(
                    ChosenLog.everyMajorityRestores(held),
                    () -> "a majority of " + voters + " cannot restore slot " + slot.index() + " from " + held);
            if (slot.decidedBy().number() == log.responsible().number()) {
                checkPhaseOneFinds(slot, voters);
            }
        }
    }

    private Optional<Entry> held(AcceptorImage image, long slot) {
        Optional<Entry> current = image.checkpoint().index() >= slot
                ? IN_CHECKPOINT
                : image.vote(slot).filter(this::isChosen).map(Vote::entry);
        return image.lost().isEmpty() || current.filter(Entry::isWhole).isPresent()
                ? current
                : held(image.lost().get(), slot).or(() -> current);
    }

    /** No majority may have another value as its highest vote, unless one of its members knows that the slot is committed. */
    private void checkPhaseOneFinds(Chosen slot, List<PeerId> voters) {
        for (PeerId voter : voters) {
            Optional<Vote> rival = images.get(voter).vote(slot.index()).filter(vote -> !isChosen(vote));
            if (rival.isPresent() && !overrules(images.get(voter), rival.get())) {
                long silent = voters.stream()
                        .filter(other -> !overrules(images.get(other), rival.get()))
                        .count();
                PaxosRule.CHOSEN_IS_NEVER_LOST.check(
                        2 * silent <= voters.size(),
                        () -> "a majority would recover " + rival.get() + " of " + voter + " in place of the value of "
                                + slot.origin());
            }
        }
    }

    private boolean overrules(AcceptorImage image, Vote rival) {
        return Math.max(image.state().committed(), image.checkpoint().index()) >= rival.slot()
                || image.lost().filter(lost -> overrules(lost, rival)).isPresent()
                || image.vote(rival.slot())
                        .filter(vote -> isChosen(vote) && vote.ballot().isAbove(rival.ballot()))
                        .isPresent();
    }
}
