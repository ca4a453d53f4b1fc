package io.quorate.paxos.core;

import io.quorate.topology.PeerId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Learns chosen entries by pulling them from a peer that is ahead, one page at a time and no faster than the disk writes them. It has no
 * timer: whichever peer needs this replica to catch up repeats its message, and that renews the request.
 */
final class CatchUp {
    private final Context context;
    private final SlotLog log;
    private final Acceptor acceptor;
    private final CheckpointTransfer checkpoints;
    private long announced = -1;

    /** The peer to ask next, for the slots up to the target; null until one has been ahead. */
    private PeerId source;

    private long target = -1;
    private boolean asking;
    private long askedAt;
    private long askedAfter = -1;
    private int failures;

    /** The peers that know the slot after {@code blockedAfter} to be chosen, but have no usable record of it. */
    private final Set<PeerId> blocked = new HashSet<>();

    private long blockedAfter = -1;

    CatchUp(Context context, SlotLog log, Acceptor acceptor, CheckpointTransfer checkpoints) {
        this.context = context;
        this.log = log;
        this.acceptor = acceptor;
        this.checkpoints = checkpoints;
    }

    /** Returns the last slot that any replica is known to have committed. */
    long announced() {
        return Math.max(announced, log.committed());
    }

    void note(long committed) {
        announced = Math.max(announced, committed);
    }

    /** Fetches up to a peer's committed slot. After a request that brought nothing, it tries the other members in turn. */
    void offer(PeerId peer, long committed) {
        note(committed);
        if (committed <= log.committed() || checkpoints.isBusy()) {
            return;
        }
        if (asking && askedAfter == log.committed()) {
            boolean isGone = !peer.equals(source) && !context.reaches(source);
            if (!isGone && !context.isOverdue(askedAt, context.settings.paceMillis(), source)) {
                return;
            }
            failures = isGone ? 0 : failures + 1;
        }
        List<PeerId> others = context.others(log.configuration());
        boolean triesOther = failures % 2 == 1 && !others.isEmpty();
        source = triesOther ? others.get(failures / 2 % others.size()) : peer;
        target = committed;
        asking = false;
    }

    /** Asks for the next page, once the one before the last is on disk. */
    void fetchIfDue() {
        boolean isAnswered = !asking || askedAfter < log.committed();
        if (isAnswered && log.committed() < target && log.stored() >= askedAfter && !checkpoints.isBusy()) {
            asking = true;
            askedAt = context.now;
            askedAfter = log.committed();
            context.send(source, new Message.Fetch(askedAfter + 1));
        }
    }

    void fetched(PeerId from, Message.Fetched fetched) {
        note(fetched.committed());
        for (Vote vote : fetched.votes()) {
            if (vote.slot() == log.committed() + 1 && vote.slot() <= fetched.committed()) {
                if (!acceptor.learn(vote)) {
                    noteUnusable(from);
                    return;
                }
                failures = 0;
            }
        }
        if (fetched.base() > log.committed()) {
            checkpoints.request(from, log.committed() + 1);
        }
    }

    /**
     * Returns true if a peer is ahead but cannot supply the next slot. The other voters may have to choose that slot again, and the peer
     * must not keep them from it.
     */
    boolean cannotLearnFrom(PeerId peer) {
        return blockedAfter == log.committed() && blocked.contains(peer);
    }

    private void noteUnusable(PeerId from) {
        if (blockedAfter != log.committed()) {
            blockedAfter = log.committed();
            blocked.clear();
        }
        blocked.add(from);
        // When no member has the record, a checkpoint may still cover the slot.
        if (failures >= 2 * log.configuration().members().size()) {
            checkpoints.request(from, log.committed() + 1);
        }
    }

    /** Forgets the target, because this replica leads now. */
    void stop() {
        target = -1;
        asking = false;
        failures = 0;
    }
}
