package io.quorate.tests.simulation.paxos;

import io.quorate.paxos.core.AcceptorState;
import io.quorate.paxos.core.Action;
import io.quorate.paxos.core.DurableRecord;
import io.quorate.paxos.core.Recovered;
import io.quorate.paxos.core.Vote;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** What one peer has durably on its disk. Damage hides a vote from the replica, but not from the checks: it counts as a failure. */
final class AcceptorImage {
    private final NavigableMap<Long, Vote> votes = new TreeMap<>();
    private final Set<Long> damaged = new HashSet<>();
    private AcceptorState state;
    private Registers checkpoint;
    private Optional<AcceptorImage> lost = Optional.empty();

    AcceptorImage(AcceptorState state, Registers checkpoint) {
        this.state = state;
        this.checkpoint = checkpoint;
    }

    AcceptorState state() {
        return state;
    }

    Registers checkpoint() {
        return checkpoint;
    }

    Optional<Vote> vote(long slot) {
        return slot > state.base() ? Optional.ofNullable(votes.get(slot)) : Optional.empty();
    }

    long lastSlot() {
        return Math.max(state.base(), votes.isEmpty() ? -1 : votes.lastKey());
    }

    void store(DurableRecord record) {
        if (record instanceof Vote vote) {
            votes.put(vote.slot(), vote);
            damaged.remove(vote.slot());
        } else {
            state = (AcceptorState) record;
        }
    }

    void storeCheckpoint(Registers registers) {
        checkpoint = registers;
    }

    void trim(long upTo) {
        votes.headMap(upTo, true).clear();
    }

    void damage(long slot) {
        if (votes.containsKey(slot)) {
            damaged.add(slot);
        }
    }

    /** Deletes the replica, and keeps only its tombstone. */
    void delete() {
        state = state.tombstone();
        votes.clear();
        damaged.clear();
        checkpoint = Registers.EMPTY;
    }

    /** Deletes the replica of a peer that may still be a member. This too counts as a failure, so the checks keep what it held. */
    void deleteByMistake() {
        lost = Optional.of(new AcceptorImage(state, checkpoint));
        lost.get().votes.putAll(votes);
        delete();
    }

    /** Returns the disk as it was before {@link #deleteByMistake}. */
    Optional<AcceptorImage> lost() {
        return lost;
    }

    Recovered recover() {
        List<Vote> tail = votes.tailMap(state.committed(), false).values().stream()
                .map(this::read)
                .toList();
        return new Recovered(state, tail, checkpoint.index());
    }

    /** Answers a load, which also sees the given records that are not yet durable. */
    List<Vote> load(Action.Load load, List<DurableRecord> unsynced) {
        List<Vote> page = new ArrayList<>();
        long weight = 0;
        for (long slot = load.from(); slot <= load.to() && votes.containsKey(slot); slot++) {
            Vote newest = read(votes.get(slot));
            for (DurableRecord record : unsynced) {
                if (record instanceof Vote vote && vote.slot() == slot) {
                    newest = vote;
                }
            }
            weight += newest.entry().weight();
            if (weight > load.maxBytes() && !page.isEmpty()) {
                break;
            }
            page.add(newest);
        }
        return page;
    }

    private Vote read(Vote vote) {
        return damaged.contains(vote.slot()) ? Vote.damaged(vote.slot()) : vote;
    }
}
