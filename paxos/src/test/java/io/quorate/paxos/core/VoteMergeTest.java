package io.quorate.paxos.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Bytes;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VoteMergeTest {
    private static final Ballot FIRST = new Ballot(1, 1, 0);
    private static final Ballot SECOND = new Ballot(1, 2, 1);
    private static final Entry.Payload WRITE = new Entry.Payload(FIRST, Bytes.utf8("a write"));
    private static final Entry NO_OP = new Entry.NoOp(SECOND, MemberSet.NONE);

    private final VoteMerge merge = new VoteMerge(new Prefix(0, 1, FIRST, true, MemberSet.NONE));

    private static VoteMerge.Held vote(Entry entry, boolean chosen) {
        return new VoteMerge.Held(new Vote(1, entry.origin(), entry), chosen);
    }

    private Optional<Bytes> next(VoteMerge.Held... votes) {
        return merge.next(List.of(votes)).map(Action.Deliver::payload);
    }

    @Test
    void aSingleVoteIsKept() {
        assertThat(next(vote(WRITE, false))).contains(WRITE.bytes());
        assertThat(next()).isEmpty();
    }

    @Test
    void theHigherBallotWinsAndVoidsTheOldLeadersLaterProposals() {
        assertThat(next(vote(WRITE, false), vote(NO_OP, false))).contains(Bytes.EMPTY);
        assertThat(next(vote(WRITE, false))).contains(Bytes.EMPTY);
    }

    @Test
    void aValueKnownToBeChosenWins() {
        assertThat(next(vote(NO_OP, false), vote(WRITE, true))).contains(WRITE.bytes());
    }

    @Test
    void theSharesOfSeveralSurvivorsRestoreAValueButTooFewEndTheLog() {
        List<Entry.Share> shares = new Coding().split(WRITE, 2, 5);
        assertThat(next(vote(shares.get(1), false), vote(shares.get(4), false))).contains(WRITE.bytes());
        assertThat(next(vote(shares.get(1), true))).isEmpty();
    }
}
