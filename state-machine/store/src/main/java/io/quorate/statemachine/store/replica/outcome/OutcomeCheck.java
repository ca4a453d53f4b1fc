package io.quorate.statemachine.store.replica.outcome;

import io.quorate.statemachine.store.replica.outcome.OutcomeDiffersException.Source;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.LoggedOutcome;
import io.quorate.wal.ship.OutcomeDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Compares one replica's outcomes with those that could have been acknowledged. It learns of those from its own {@link OutcomeJournal}, from
 * the headers of later batches, from shipped entries, and from other members. Each method that compares throws {@link
 * OutcomeDiffersException} at a difference.
 *
 * <p>An outcome is <em>confirmed</em> once this replica has answered for it as the leader, or has found it equal to a confirmed one. Only
 * confirmed outcomes reach the journal or a peer, so no number of wrong replicas can outvote a right one. Thread-safe.
 */
public final class OutcomeCheck {
    /** A header names a batch that is a few places back. */
    private static final int RECENT_FOR_HEADERS = 64;

    /** A peer's report names one that is a round trip old. Only replicas with a journal exchange reports. */
    private static final int RECENT_FOR_REPORTS = 512;

    private static final int MAX_EXPECTED = 16;

    /** Where the replica stands. {@link OutcomeCheck#opened} begins again, whatever the state. */
    private enum State {
        /** All that the application has decided is confirmed, or was in the checkpoint. Publishing a further call ends this. */
        SETTLED,
        /** The application has decided an outcome that is not confirmed. An answer as the leader, or an equal outcome, settles it. */
        UNCONFIRMED,
        /** A comparison has failed. Nothing more is published, and a report can only make the difference disputed. */
        DIFFERS
    }

    /** A confirmed outcome of another member, and whether that member leads. */
    private record Report(BatchOutcome outcome, boolean ofLeader) {}

    private final OutcomeJournal journal;

    /** The outcomes of the latest batches, oldest first. */
    private final Deque<BatchOutcome> recent = new ArrayDeque<>();

    /** Reports on batches that are not applied here yet, by index. */
    private final NavigableMap<Long, Report> expected = new TreeMap<>();

    private Optional<BatchOutcome> published = Optional.empty();
    private Optional<OutcomeDiffersException> difference = Optional.empty();
    private Optional<OutcomeDigest> equalToPrimary = Optional.empty();
    private long epoch;
    private long openedLsn;

    /** The digest of an own state that the replay has not reached yet. */
    private Optional<RecordedState> recorded = Optional.empty();

    private long confirmedIndex = -1;

    /** The entries up to this one are confirmed, or were in the checkpoint. */
    private long agreedLsn;

    /** The log holds the outcomes up to this entry, or they were in the checkpoint. */
    private long loggedLsn;

    /** The last published entry that the application was called for. */
    private long calledLsn;

    /** Creates a check that remembers nothing across a restart. */
    public OutcomeCheck() {
        this(new OutcomeJournal(Optional.empty(), -1));
    }

    public OutcomeCheck(JournalFile journalFile) {
        this(new OutcomeJournal(Optional.of(journalFile), -1));
    }

    private OutcomeCheck(OutcomeJournal journal) {
        this.journal = journal;
    }

    /** Returns a check that finds no difference, for a replay that only lists the entries. */
    public static OutcomeCheck acceptingAll() {
        return new OutcomeCheck(new OutcomeJournal(Optional.empty(), Long.MAX_VALUE));
    }

    /** Returns a check for a second replay of the same log, which must reach this replica's last confirmed outcome. */
    public synchronized OutcomeCheck forReplay() {
        OutcomeCheck copy = new OutcomeCheck(new OutcomeJournal(Optional.empty(), journal.acceptedEpoch()));
        journal.last().ifPresent(copy.journal::add);
        return copy;
    }

    /**
     * Begins again with the state of a checkpoint.
     *
     * @param newest the outcome of its last batch, if that is known
     */
    public synchronized void opened(long atEpoch, long lsn, Optional<BatchOutcome> newest) {
        recent.clear();
        difference = Optional.empty();
        published = newest;
        epoch = atEpoch;
        confirmedIndex = -1;
        agreedLsn = lsn;
        loggedLsn = lsn;
        calledLsn = 0;
        openedLsn = lsn;
        recorded = recorded.filter(state -> state.after().lsn() > lsn);
        newest.ifPresent(outcome -> applied(atEpoch, outcome));
    }

    private State state() {
        if (difference.isPresent()) {
            return State.DIFFERS;
        }
        return isUnconfirmed() ? State.UNCONFIRMED : State.SETTLED;
    }

    /** Compares the header of a batch that is about to be applied. */
    public synchronized void logged(long batchEpoch, LoggedOutcome header) {
        Optional<BatchOutcome> own = find(outcome -> (int) outcome.index() == header.index());
        if (own.isPresent() && batchEpoch > journal.acceptedEpoch()) {
            OutcomeDigest digest = own.get().digest();
            if ((short) digest.origin() == header.origin()) {
                if (digest.value() != header.digest()) {
                    boolean disputed =
                            header.inherited() || confirmedIndex >= own.get().index();
                    throw differs(digest.lsn(), Source.LEADER, disputed);
                }
                confirm(own.get());
                loggedLsn = Math.max(loggedLsn, digest.lsn());
            }
        }
    }

    /** Compares the digest after a shipped entry with the sender's. */
    public synchronized void shipped(long batchEpoch, OutcomeDigest own, OutcomeDigest primary) {
        if (batchEpoch > journal.acceptedEpoch()) {
            if (own.contradicts(primary)) {
                throw differs(own.lsn(), Source.PRIMARY, false);
            }
            agreedLsn = Math.max(agreedLsn, own.lsn());
            equalToPrimary = Optional.of(primary);
        }
    }

    /** Compares the outcome of a batch before the store has it. After a failure, a batch may be applied again. */
    public synchronized void applied(long batchEpoch, BatchOutcome own) {
        while (!recent.isEmpty() && recent.getLast().index() >= own.index()) {
            recent.removeLast();
        }
        if (recent.size() == (journal.hasFile() ? RECENT_FOR_REPORTS : RECENT_FOR_HEADERS)) {
            recent.removeFirst();
        }
        recent.addLast(own);
        epoch = batchEpoch;
        journal.at(own.index()).ifPresent(earlier -> compareWithEarlier(own, earlier));
        if (equalToPrimary.isPresent() && equalToPrimary.get().equals(own.digest())) {
            confirm(own);
        }
        while (!expected.isEmpty() && expected.firstKey() <= own.index()) {
            compare(expected.pollFirstEntry().getValue());
        }
    }

    /** Sets what an earlier run has recorded of an own state, before the state is opened. */
    public synchronized void expect(RecordedState state) {
        recorded = Optional.of(state);
    }

    /** Compares an own state, if it has just reached the recorded entry. The application computes its digest outside this monitor. */
    public void replayed(OutcomeDigest own, Supplier<Optional<Bytes>> digest) {
        if (reached(own).filter(earlier -> isKnownToDiffer(digest, earlier)).isPresent()) {
            synchronized (this) {
                difference =
                        Optional.of(new OutcomeDiffersException(openedLsn + 1, own.lsn(), Source.EARLIER_RUN, false));
                throw difference.get();
            }
        }
    }

    private static boolean isKnownToDiffer(Supplier<Optional<Bytes>> digest, Bytes earlier) {
        try {
            return !digest.get().orElse(earlier).equals(earlier);
        } catch (RuntimeException unknown) {
            return false; // As in a comparison of replicas, a digest that fails halts nothing.
        }
    }

    /** After a fork or a skip, the outcomes are others, and the recorded digest says nothing. */
    private synchronized Optional<Bytes> reached(OutcomeDigest own) {
        Optional<RecordedState> due = recorded.filter(state -> state.after().lsn() <= own.lsn());
        if (due.isPresent()) {
            recorded = Optional.empty();
        }
        return due.filter(state -> state.after().equals(own) && epoch > journal.acceptedEpoch())
                .map(RecordedState::digest);
    }

    /** Returns true if the application was called after an entry, and its digest may replace the recorded one. */
    public synchronized boolean mayRecordAfter(long lsn) {
        return calledLsn > lsn && recorded.isEmpty() && state() != State.DIFFERS;
    }

    private void compareWithEarlier(BatchOutcome own, BatchOutcome earlier) {
        if (own.equals(earlier)) {
            confirm(own);
        } else if (own.isOfSameBatch(earlier) && own.digest().contradicts(earlier.digest())) {
            throw differs(Math.max(own.digest().lsn(), earlier.digest().lsn()), Source.EARLIER_RUN, false);
        } else {
            journal.dropFrom(own.index());
        }
    }

    /**
     * Notes that the store has all applied batches, before anything is answered from them.
     *
     * @param lastCallLsn the last entry that the application was called for
     * @param answers true if this replica has proposed one of them, and is about to answer it
     */
    public synchronized void publish(long lastCallLsn, boolean answers) {
        if (state() != State.DIFFERS) {
            published = Optional.ofNullable(recent.peekLast());
            calledLsn = Math.max(calledLsn, lastCallLsn);
            published.filter(outcome -> answers).ifPresent(this::confirm);
            journal.flush();
        }
    }

    /** Lets a leader confirm all that the store has. */
    public synchronized void confirmPublished() {
        published.filter(outcome -> state() != State.DIFFERS).ifPresent(this::confirm);
        journal.flush();
    }

    /** Returns the header for a leader's next batch. */
    public synchronized Optional<LoggedOutcome> header() {
        return published.map(outcome -> new LoggedOutcome(
                (int) outcome.index(),
                (short) outcome.digest().origin(),
                outcome.digest().value(),
                isUnconfirmed()));
    }

    /** Returns true if the application has decided an outcome here that is not confirmed. */
    public synchronized boolean isUnconfirmed() {
        return calledLsn > agreedLsn;
    }

    /** Returns true if the application has decided an outcome that no header in the log covers. */
    public synchronized boolean isUnlogged() {
        return calledLsn > loggedLsn;
    }

    /** Returns true while the outcomes up to an entry are neither confirmed nor known to differ. */
    public synchronized boolean isUndecided(long lsn) {
        return state() == State.UNCONFIRMED && agreedLsn < lsn;
    }

    /** Returns what to tell the other members. A leader also stands for the checkpoint that it began with. */
    public synchronized Optional<BatchOutcome> newestConfirmed(boolean leads) {
        return settled().filter(outcome -> leads).or(journal::last);
    }

    /** Returns the newest outcome, unless the application has decided one that is not confirmed. It may be that of an unconfirmed checkpoint. */
    public synchronized Optional<BatchOutcome> settled() {
        return published.filter(outcome -> state() == State.SETTLED);
    }

    /** Learns the distance to a member's chain from its {@link #settled} outcome, so that it is known before that member leads. */
    public synchronized void align(BatchOutcome theirs) {
        find(theirs::isOfSameBatch)
                .filter(own -> settled().isPresent())
                .ifPresent(own ->
                        journal.distance(own.digest().origin(), theirs.digest().origin(), distance(own, theirs)));
    }

    /** Returns the confirmed outcome of a batch that another member has named, if it is still known. */
    public synchronized Optional<BatchOutcome> confirmedAt(long index) {
        return find(outcome -> outcome.index() == index && index <= confirmedIndex)
                .or(() -> journal.at(index));
    }

    /**
     * Compares a confirmed outcome of another member, now or when its batch is applied.
     *
     * @param leaderEpoch the epoch in which that member leads, if no later one is known here; otherwise -1
     */
    public synchronized void heard(BatchOutcome theirs, long leaderEpoch) {
        Report report = new Report(theirs, leaderEpoch >= 0);
        if (state() == State.DIFFERS) {
            disputeIfContradicted(theirs);
        } else if (Math.max(epoch, leaderEpoch) > journal.acceptedEpoch()) {
            if (recent.isEmpty() || theirs.index() > recent.getLast().index()) {
                expected.put(theirs.index(), report);
                if (expected.size() > MAX_EXPECTED) {
                    expected.pollLastEntry();
                }
            } else {
                compare(report);
                journal.flush();
            }
        }
    }

    /** A member's checkpoint is then no safe way on for this halted replica. */
    private void disputeIfContradicted(BatchOutcome theirs) {
        OutcomeDiffersException found = difference.orElseThrow();
        journal.at(theirs.index())
                .filter(own -> own.isOfSameBatch(theirs) && own.digest().contradicts(theirs.digest()))
                .ifPresent(own -> difference = Optional.of(
                        new OutcomeDiffersException(found.firstLsn(), found.lastLsn(), found.source(), true)));
    }

    /** If two confirmed outcomes differ, the leader's counts, because later writes may have built on it. */
    private void compare(Report report) {
        find(report.outcome::isOfSameBatch).ifPresent(own -> {
            long distance = distance(own, report.outcome);
            OptionalLong kept = journal.distance(
                    own.digest().origin(), report.outcome.digest().origin(), distance);
            boolean confirmed = own.index() <= confirmedIndex;
            if (kept.equals(OptionalLong.of(distance))) {
                confirm(own);
            } else if (kept.isPresent() && (!confirmed || report.ofLeader)) {
                throw differs(own.digest().lsn(), report.ofLeader ? Source.LEADER : Source.MEMBER, confirmed);
            }
        });
    }

    private static long distance(BatchOutcome own, BatchOutcome other) {
        return other.digest().value() - own.digest().value() & LoggedOutcome.DIGEST_MASK;
    }

    /** The digest is a chain, so it confirms the earlier batches too. */
    private void confirm(BatchOutcome upTo) {
        if (upTo.index() <= confirmedIndex) {
            return;
        }
        Deque<BatchOutcome> added = new ArrayDeque<>();
        find(outcome -> {
            if (outcome.index() <= upTo.index() && outcome.index() > confirmedIndex) {
                added.addFirst(outcome);
            }
            return outcome.index() <= confirmedIndex;
        });
        added.forEach(journal::add);
        confirmedIndex = upTo.index();
        agreedLsn = Math.max(agreedLsn, upTo.digest().lsn());
    }

    /** Searches from the newest batch backwards. */
    private Optional<BatchOutcome> find(Predicate<BatchOutcome> wanted) {
        for (Iterator<BatchOutcome> older = recent.descendingIterator(); older.hasNext(); ) {
            BatchOutcome outcome = older.next();
            if (wanted.test(outcome)) {
                return Optional.of(outcome);
            }
        }
        return Optional.empty();
    }

    private OutcomeDiffersException differs(long lsn, Source source, boolean disputed) {
        long known = lsn > agreedLsn ? agreedLsn : loggedLsn;
        difference = Optional.of(new OutcomeDiffersException(Math.min(known + 1, lsn), lsn, source, disputed));
        return difference.get();
    }

    /** Returns the difference at which the replica must halt, until it opens another checkpoint. */
    public synchronized Optional<OutcomeDiffersException> difference() {
        return difference;
    }

    /** Returns the known digests after entries of this range, in order. */
    public synchronized List<OutcomeDigest> between(long firstLsn, long lastLsn) {
        boolean isRecent = recent.isEmpty() || recent.getFirst().digest().lsn() < firstLsn;
        NavigableMap<Long, OutcomeDigest> digests = new TreeMap<>();
        if (!isRecent) {
            journal.between(firstLsn, lastLsn).forEach(digest -> digests.put(digest.lsn(), digest));
        }
        find(outcome -> {
            digests.put(outcome.digest().lsn(), outcome.digest());
            return outcome.digest().lsn() < firstLsn;
        });
        return List.copyOf(digests.subMap(firstLsn, true, lastLsn, true).values());
    }

    /** Lets the journal forget what neither a replay from this index nor a slot at this entry needs. */
    public synchronized void keepFrom(long index, long lsn) {
        journal.keepFrom(outcome -> outcome.index() >= index || outcome.digest().lsn() >= lsn);
    }

    /** Durably gives up the outcomes that this replica has confirmed, and those that were logged up to an epoch. */
    public synchronized void accept(long upToEpoch) {
        journal.accept(upToEpoch);
        expected.clear();
    }

    /** Returns why the journal cannot be written, if it cannot. */
    public synchronized Optional<String> journalFailure() {
        return journal.failure();
    }

    /** Closes the journal's file until it is needed again. */
    public synchronized void release() {
        journal.release();
    }
}
