package io.quorate.paxos.core;

import io.quorate.topology.PeerId;
import java.util.List;
import java.util.Optional;

/**
 * The acceptor's rules (Paxos Made Simple, 2.2), and its state record. It accepts a leader's slots in order, so one number acknowledges
 * them all. It promises only ballots of the configuration that it knows to be in force.
 */
final class Acceptor {
    private final Context context;
    private final Journal journal;
    private final SlotLog log;
    private final long checkpointAtStart;

    /** No vote that this replica has deleted was of a higher ballot. */
    private final Ballot promisedAtStart;

    private long forgotten;
    private Ballot promised;
    private long promiseSequence;
    private Optional<Prefix> incoming = Optional.empty();

    /** The ballot to which the next three fields refer; see {@link Message.Accepted}. */
    private Ballot accepting = Ballot.ZERO;

    private long received;
    private long durable;
    private long full;

    private long savedCommitted;
    private long savedWeight;
    private long seenCommitted;
    private long committedAt;

    Acceptor(Context context, Journal journal, SlotLog log, Recovered recovered) {
        this.context = context;
        this.journal = journal;
        this.log = log;
        forgotten = recovered.state().forgotten();
        promised = recovered.state().promised();
        promisedAtStart = promised;
        checkpointAtStart = recovered.checkpointIndex();
        savedCommitted = recovered.state().committed();
        rewind();
        if (recovered.state().incoming().isPresent()) {
            save();
        }
    }

    Ballot promised() {
        return promised;
    }

    /** Returns true if a ballot is below the promise or belongs to a configuration that has ended. */
    boolean refuses(Ballot ballot) {
        return promised.isAbove(ballot)
                || ballot.configuration() < log.configuration().number();
    }

    /**
     * Returns true if this replica has yet to learn the stop sign before a ballot's configuration. If it promised such a ballot, it could
     * not help the old configuration to recover that stop sign.
     */
    boolean isAhead(Ballot ballot) {
        return ballot.configuration() > log.configuration().number();
    }

    /** Returns true if this replica has deleted votes that a phase 1 of the current configuration might need. */
    boolean hasForgotten() {
        return forgotten > 0 && forgotten >= log.configuration().number();
    }

    /**
     * Ends the abstention once the no-op of a later ballot is chosen. Leaders commit in order, so the deleted votes can have served only
     * slots before that no-op, whose values this replica now knows.
     */
    void rejoinIfSafe() {
        if (hasForgotten() && log.history().head().origin().isAbove(promisedAtStart)) {
            forgotten = 0;
            save();
        }
    }

    /** Returns true if damage hides slots that the checkpoint covers. They can only be learned, because a restart takes them as chosen. */
    boolean isBehindCheckpoint() {
        return log.committed() < checkpointAtStart;
    }

    /** Returns the last slot that was handed to the disk or is in a checkpoint, apart from leftovers of earlier epochs. */
    long lastLogged() {
        return Math.max(checkpointAtStart, isInEpoch() ? received : log.last());
    }

    /** Returns the part of {@link #lastLogged} that is on disk. */
    long lastDurable() {
        return Math.max(checkpointAtStart, isInEpoch() ? durable : log.lastDurable());
    }

    /** Raises the promise to a ballot that is not refused. */
    void promise(Ballot ballot) {
        if (promised.isAbove(ballot)) {
            throw context.bug("the promise falls from " + promised + " to " + ballot);
        }
        if (ballot.isAbove(promised)) {
            promised = ballot;
            promiseSequence = save();
        }
    }

    boolean isPromiseDurable() {
        return journal.isDurable(promiseSequence);
    }

    /** Phase 1b: answers once the promise, and with it every earlier vote, is on disk. */
    void answer(PeerId candidate, Message.Prepare prepare) {
        promise(prepare.ballot());
        Action reply = new Action.Send(candidate, report(prepare.from()));
        if (isPromiseDurable()) {
            context.emit(reply);
        } else {
            journal.afterSync(reply);
        }
    }

    /** Returns one page of the votes for open slots. */
    Message.Promise report(long from) {
        long start = Math.max(from, log.committed() + 1);
        List<Vote> votes = log.page(start, log.last());
        return new Message.Promise(promised, log.committed(), from, votes, start <= log.last() - votes.size());
    }

    /** Begins or continues to accept in a ballot. */
    void follow(Ballot ballot) {
        promise(ballot);
        if (!ballot.equals(accepting)) {
            accepting = ballot;
            rewind();
        }
        refresh();
    }

    private void rewind() {
        received = log.committed();
        durable = log.stored();
        full = log.stored();
    }

    /** Phase 2b: accepts the entries that continue what was received. */
    void accept(Message.Accept accept) {
        long slot = accept.first();
        for (Entry entry : accept.entries()) {
            if (slot > received + 1 || entry instanceof Entry.Damaged || isBehindCheckpoint()) {
                break;
            }
            if (slot > log.committed()) {
                record(new Vote(slot, accepting, entry));
                received = Math.max(received, slot);
            }
            slot++;
        }
        log.commit(Math.min(accept.committed(), received));
    }

    /** Stores a value that another replica knows to be chosen for the next slot. Returns false if it cannot be used. */
    boolean learn(Vote chosen) {
        boolean replacesDamage =
                chosen.slot() <= log.last() && log.vote(chosen.slot()).isDamaged();
        // Another acceptor's share in place of a lost one would look like proof that fewer shares were ever accepted.
        if (chosen.isDamaged() || replacesDamage && !chosen.entry().isWhole()) {
            return false;
        }
        record(chosen);
        log.commit(chosen.slot());
        return true;
    }

    /** Writes a vote. For the same value, the ballot never falls, and a share replaces neither a full copy nor this replica's own share. */
    private void record(Vote vote) {
        if (vote.slot() > log.last()) {
            log.write(vote);
            return;
        }
        Vote old = log.vote(vote.slot());
        if (!old.entry().origin().equals(vote.entry().origin())) {
            log.write(vote);
            return;
        }
        boolean completes = vote.entry().isWhole() && !log.slot(vote.slot()).wholeOnDisk;
        if (completes || vote.ballot().isAbove(old.ballot())) {
            log.write(new Vote(vote.slot(), old.ballot().max(vote.ballot()), completes ? vote.entry() : old.entry()));
        }
    }

    /** Takes account of new votes, commits and durable records. */
    void refresh() {
        log.refresh();
        received = Math.max(received, log.committed());
        while (received < log.last() && isVoteOfCurrentBallot(log.vote(received + 1))) {
            received++;
        }
        durable = Math.max(durable, log.stored());
        while (durable < received && log.isDurable(durable + 1)) {
            durable++;
        }
        full = Math.max(full, Math.min(durable, log.committed()));
        while (full < durable && log.slot(full + 1).wholeOnDisk && log.isDurable(full + 1)) {
            full++;
        }
    }

    private boolean isVoteOfCurrentBallot(Vote vote) {
        return vote.ballot().equals(accepting) && !vote.isDamaged();
    }

    long received() {
        return received;
    }

    long durable() {
        return durable;
    }

    long full() {
        return full;
    }

    /** Returns true if the leader's no-op is chosen, so that any vote after {@link #received} is a leftover that is never delivered. */
    boolean isInEpoch() {
        return accepting.round() > 0 && log.history().head().origin().equals(accepting);
    }

    /** Records the prefix of a checkpoint that is about to be installed, or that there is none any more. */
    void expect(Optional<Prefix> checkpoint) {
        incoming = checkpoint;
        save();
    }

    /** Writes the state record and returns its sequence number. */
    long save() {
        savedCommitted = log.committed();
        savedWeight = log.committedWeight();
        return journal.append(new AcceptorState(
                promised, forgotten, savedCommitted, log.history().steps(), incoming));
    }

    /** Records the committed slot once per window and in a lull, which bounds what a restart must read and propose again. */
    void saveCommitIfDue() {
        if (seenCommitted != log.committed()) {
            seenCommitted = log.committed();
            committedAt = context.now;
        }
        PaxosSettings settings = context.settings;
        if (hasUnsavedCommit()
                && (log.committed() - savedCommitted >= settings.maxOpenSlots()
                        || log.committedWeight() - savedWeight >= settings.windowBytes()
                        || context.elapsed(committedAt, settings.paceMillis()))) {
            save();
        }
    }

    boolean hasUnsavedCommit() {
        return log.committed() > savedCommitted;
    }
}
