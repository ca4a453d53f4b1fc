package io.quorate.paxos.engine;

import io.quorate.paxos.core.Action;
import io.quorate.paxos.core.PaxosReplica;
import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.engine.Proposal;
import io.quorate.wal.log.RejectReason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * A leader's proposals, from their arrival to their delivery. One that finds the window full waits, because a later one must not
 * overtake it. The node bounds their number. Owned by the event loop.
 */
final class Proposals {
    private record Placed(long epoch, long index, Proposal proposal) {}

    private final Executor answers;
    private final Deque<Proposal> waiting = new ArrayDeque<>();
    private final Deque<Placed> placed = new ArrayDeque<>();

    /** @param answers runs the reports of failure, which reach the callers' code */
    Proposals(Executor answers) {
        this.answers = answers;
    }

    void add(Proposal proposal) {
        waiting.add(proposal);
    }

    boolean anyWaits() {
        return !waiting.isEmpty();
    }

    /** Gives the first waiting proposal to the replica. Returns false if the replica has no room for it. */
    boolean placeNext(PaxosReplica replica, long now) {
        Optional<RejectReason> refusal = replica.refusal();
        if (refusal.isPresent()) {
            if (refusal.get() != RejectReason.QUEUE_FULL) {
                failAfter(Long.MAX_VALUE, refusal.get(), "this replica does not lead any more");
            }
            return false;
        }
        Proposal next = waiting.element();
        if (next.tryHandOver()) {
            Placed at = new Placed(replica.view().epoch(), replica.propose(now, next.payload()), next);
            placed.add(at);
            waiting.remove();
            next.placed(at.epoch(), at.index());
        } else {
            fail(List.of(waiting.remove()), RejectReason.DEADLINE, "it was given up before it was logged");
        }
        return true;
    }

    /** Returns a delivery together with its proposal, if this replica made it. */
    ChosenEntry chosen(Action.Deliver entry) {
        Proposal own = null;
        while (!placed.isEmpty() && placed.element().index() <= entry.index()) {
            Placed first = placed.remove();
            if (first.index() == entry.index()
                    && first.epoch() == entry.epoch()
                    && !entry.payload().isEmpty()) {
                own = first.proposal();
            } else {
                fail(List.of(first.proposal()), RejectReason.NOT_LEADER, "another leader has taken over");
            }
        }
        return new ChosenEntry(entry.epoch(), entry.index(), entry.payload(), Optional.ofNullable(own));
    }

    /** Fails the proposals that were placed after an index, and those that wait. */
    void failAfter(long index, RejectReason reason, String message) {
        List<Proposal> failed = new ArrayList<>();
        placed.removeIf(each -> each.index() > index && failed.add(each.proposal()));
        failed.addAll(waiting);
        waiting.clear();
        fail(failed, reason, message);
    }

    void fail(List<Proposal> proposals, RejectReason reason, String message) {
        if (!proposals.isEmpty()) {
            answers.execute(() -> proposals.forEach(proposal -> proposal.failed(reason, message)));
        }
    }
}
