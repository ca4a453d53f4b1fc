package io.quorate.tests.simulation.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.paxos.core.Ballot;
import io.quorate.paxos.core.Entry;
import io.quorate.paxos.core.MemberSet;
import io.quorate.paxos.core.Prefix;
import io.quorate.paxos.core.Vote;
import io.quorate.paxos.core.VoteMerge;
import io.quorate.statemachine.raft.storage.RaftLogMerge;
import io.quorate.tests.simulation.Simulator;
import io.quorate.wal.engine.ChosenEntry;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.recovery.LogExtent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Merges two survivors, of which one has entries that a later leader superseded. Nothing in it is random. */
public final class ConflictingLogs implements Consumer<Simulator> {
    @Override
    public void accept(Simulator unused) {
        StringBuilder terms = new StringBuilder();
        try {
            log("112").merge(0, -1, List.of(log("11111")), (term, index, payload) -> terms.append(term));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        assertThat(terms.toString()).as("the Raft log").isEqualTo("112");

        Ballot first = new Ballot(1, 1, 0);
        List<VoteMerge.Held> votes = List.of(
                vote(new Entry.Payload(first, Bytes.utf8("superseded"))),
                vote(new Entry.NoOp(new Ballot(1, 2, 1), MemberSet.NONE)));
        VoteMerge merge = new VoteMerge(new Prefix(0, 1, first, true, MemberSet.NONE));
        assertThat(merge.next(votes).orElseThrow().payload())
                .as("the Paxos value")
                .isEqualTo(Bytes.EMPTY);
    }

    private static VoteMerge.Held vote(Entry entry) {
        return new VoteMerge.Held(new Vote(1, entry.origin(), entry), false);
    }

    private static RaftLogMerge log(String terms) {
        int last = terms.length() - 1;
        return new RaftLogMerge(
                new LogExtent(0, last, terms.charAt(last) - '0', 0),
                index -> Optional.of(new ChosenEntry(terms.charAt((int) index) - '0', index, Bytes.EMPTY)));
    }
}
