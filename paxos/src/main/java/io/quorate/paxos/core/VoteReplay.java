package io.quorate.paxos.core;

import io.quorate.wal.log.Bytes;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Tells what the votes of one replica would deliver if they were chosen. The slots ascend, and some may be left out. */
public final class VoteReplay {

    private final AcceptorState state;
    private Prefix prefix;

    /** Begins at the latest slot up to {@code afterSlot} whose prefix the state determines. */
    public VoteReplay(AcceptorState state, long afterSlot) {
        this.state = state;
        long index = Math.max(state.base(), Math.min(afterSlot, state.committed()));
        this.prefix = state.incoming()
                .filter(installed -> installed.index() > index && installed.index() <= afterSlot)
                .orElseGet(() -> knownUpTo(index).orElseThrow().at(index));
    }

    private Optional<Prefix> knownUpTo(long index) {
        return Stream.concat(state.history().stream(), state.incoming().stream())
                .filter(known -> known.index() <= index)
                .max(Comparator.comparingLong(Prefix::index));
    }

    /** Returns the last slot that was taken or begun with. */
    public long slot() {
        return prefix.index();
    }

    /** Returns the epoch of that slot. */
    public long epoch() {
        return prefix.epoch();
    }

    /** Takes an intact vote, and returns its payload; empty if the vote is only a share of it. */
    public Optional<Bytes> next(Vote vote) {
        Entry entry = vote.entry();
        if (vote.slot() > prefix.index() + 1) {
            bridge(vote.slot() - 1, entry);
        }
        prefix = prefix.then(vote.slot(), entry).at(vote.slot());
        return entry.isWhole() || !prefix.intact() ? Optional.of(prefix.payloadOf(entry)) : Optional.empty();
    }

    /** Beyond the stored history, a proposal of a later leader shows that its no-op was left out. It must not count as void. */
    private void bridge(long upTo, Entry next) {
        long reached = prefix.index();
        prefix = knownUpTo(upTo).filter(known -> known.index() > reached).orElse(prefix);
        if (upTo > state.committed()
                && !(next instanceof Entry.NoOp)
                && next.origin().isAbove(prefix.origin())) {
            prefix = new Prefix(upTo, prefix.epoch() + 1, next.origin(), true, prefix.configuration());
        }
    }
}
