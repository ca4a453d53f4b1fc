package io.quorate.paxos.core;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Phase 1 without a quorum: continues a chosen log with the values that the votes of the surviving replicas point to. */
public final class VoteMerge {
    /** A survivor's vote, and whether that survivor knows its value to be the chosen one. */
    public record Held(Vote vote, boolean chosen) {}

    private final Coding coding = new Coding();
    private Prefix prefix;

    public VoteMerge(Prefix start) {
        this.prefix = start;
    }

    /** Takes the votes for the next slot, and returns its delivery; empty if the value that they point to cannot be restored. */
    public Optional<Action.Deliver> next(List<Held> votes) {
        List<Held> intact =
                votes.stream().filter(held -> !held.vote().isDamaged()).toList();
        return intact.stream()
                .max(Comparator.comparing(Held::chosen)
                        .thenComparing(held -> held.vote().ballot()))
                .map(best -> best.vote().entry().origin())
                .flatMap(origin -> coding.restore(intact.stream()
                        .map(held -> held.vote().entry())
                        .filter(entry -> entry.origin().equals(origin))
                        .toList()))
                .map(this::append);
    }

    private Action.Deliver append(Entry value) {
        long slot = prefix.index() + 1;
        prefix = prefix.then(slot, value).at(slot);
        return new Action.Deliver(prefix.epoch(), slot, prefix.payloadOf(value));
    }
}
