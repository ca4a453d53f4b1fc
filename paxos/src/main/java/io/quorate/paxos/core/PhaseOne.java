package io.quorate.paxos.core;

import io.quorate.topology.Peer;
import io.quorate.topology.PeerId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Phase 1 of one ballot, for all open slots at once. A promise reports no chosen slots, so it counts only after the candidate has learned
 * as many as its sender knows. That keeps promises small, and lets a replica with a stale log win.
 */
final class PhaseOne {
    /** The page that the candidate asks for when it has all votes of an acceptor, to say that it still campaigns. */
    private static final long NO_PAGE = Long.MAX_VALUE;

    private static final class Answer {
        long nextPage;
        long committed = -1;
        final Set<Long> damaged = new HashSet<>();
    }

    final Ballot ballot;

    /** True if this replica led the previous configuration up to its stop sign. */
    final boolean succeeds;

    private final Context context;
    private final SlotLog log;
    private final Acceptor acceptor;
    private final MemberSet configuration;
    private final Map<PeerId, Answer> answers = new TreeMap<>();
    private final NavigableMap<Long, List<Vote>> votes = new TreeMap<>();
    private boolean started;
    private long askedAt;
    private long progressAt;
    private long learned;

    PhaseOne(Context context, SlotLog log, Acceptor acceptor, Ballot ballot, boolean succeeds) {
        this.context = context;
        this.log = log;
        this.acceptor = acceptor;
        this.ballot = ballot;
        this.succeeds = succeeds;
        configuration = log.configuration();
        progressAt = context.now;
        learned = log.committed();
        for (Peer member : configuration.members()) {
            if (member.role().votes()) {
                Answer answer = new Answer();
                answer.nextPage = log.committed() + 1;
                answers.put(member.id(), answer);
            }
        }
        acceptor.promise(ballot);
    }

    /** Sends the prepares that are due. None leaves before the own promise is durable, so a restart cannot reuse the ballot. */
    void ask() {
        if (started
                ? !context.isOverdue(askedAt, context.settings.retryMillis(), configuration)
                : !acceptor.isPromiseDurable()) {
            return;
        }
        started = true;
        askedAt = context.now;
        Answer own = answers.get(context.self);
        while (own.nextPage != NO_PAGE) {
            add(own, acceptor.report(own.nextPage));
        }
        answers.forEach((voter, answer) -> {
            if (answer != own && context.reaches(voter)) {
                prepare(voter, answer);
            }
        });
    }

    void promised(PeerId from, Message.Promise promise) {
        Answer answer = answers.get(from);
        if (answer == null
                || !promise.ballot().equals(ballot)
                || promise.from() != answer.nextPage
                || promise.from() == NO_PAGE) {
            return;
        }
        progressAt = context.now;
        add(answer, promise);
        if (answer.nextPage != NO_PAGE) {
            prepare(from, answer);
        }
    }

    private void prepare(PeerId voter, Answer answer) {
        context.send(voter, new Message.Prepare(ballot, log.committed(), answer.nextPage));
    }

    private void add(Answer answer, Message.Promise promise) {
        answer.committed = Math.max(answer.committed, promise.committed());
        for (Vote vote : promise.votes()) {
            answer.nextPage = vote.slot() + 1;
            if (vote.isDamaged()) {
                answer.damaged.add(vote.slot());
            } else if (vote.ballot().configuration() == configuration.number()) {
                // Votes that an earlier configuration cast after its stop sign are left out.
                votes.computeIfAbsent(vote.slot(), slot -> new ArrayList<>()).add(vote);
            }
        }
        if (!promise.more()) {
            answer.nextPage = NO_PAGE;
        }
    }

    /** Returns true if nothing has advanced for the stall timeout. Copying a checkpoint counts as progress. */
    boolean isStalled(boolean copiesCheckpoint) {
        if (copiesCheckpoint || learned != log.committed()) {
            learned = log.committed();
            progressAt = context.now;
        }
        return context.isOverdue(progressAt, context.settings.stallTimeoutMillis(), configuration);
    }

    /** Returns true if a majority has reported on every open slot. An acceptor does not count for a slot whose record is damaged. */
    boolean hasWon() {
        if (!started || !configuration.hasMajority(voter -> isComplete(answers.get(voter)))) {
            return false;
        }
        return answers.values().stream()
                .flatMap(answer -> answer.damaged.stream())
                .allMatch(slot -> slot <= log.committed() || hasIntactMajority(slot));
    }

    private boolean hasIntactMajority(long slot) {
        return configuration.hasMajority(voter ->
                isComplete(answers.get(voter)) && !answers.get(voter).damaged.contains(slot));
    }

    private boolean isComplete(Answer answer) {
        return answer.nextPage == NO_PAGE && answer.committed <= log.committed();
    }

    /** Returns what the winner proposes for the open slots. It ends with the winner's no-op, or with a stop sign that is not void. */
    List<Entry> recover(Coding coding) {
        Entry noOp = new Entry.NoOp(ballot, configuration);
        List<Entry> entries = new ArrayList<>();
        Prefix prefix = log.history().head();
        long last = votes.isEmpty() ? -1 : votes.lastKey();
        for (long slot = log.committed() + 1; slot <= last; slot++) {
            Entry entry =
                    possiblyChosen(votes.getOrDefault(slot, List.of()), coding).orElse(noOp);
            entries.add(entry);
            prefix = prefix.then(slot, entry);
            if (prefix.configuration().number() != configuration.number()) {
                return entries;
            }
        }
        entries.add(noOp);
        return entries;
    }

    /**
     * Returns the value of the highest ballot, unless too few shares of it exist for it to have been chosen. Shares are grouped by value,
     * whatever the ballots in which they were accepted.
     */
    static Optional<Entry> possiblyChosen(List<Vote> reported, Coding coding) {
        return reported.stream()
                .max(Comparator.comparing(Vote::ballot))
                .flatMap(highest -> coding.restore(reported.stream()
                        .filter(vote -> isSameValue(vote, highest))
                        .map(Vote::entry)
                        .toList()));
    }

    private static boolean isSameValue(Vote one, Vote other) {
        return one.entry().origin().equals(other.entry().origin());
    }
}
