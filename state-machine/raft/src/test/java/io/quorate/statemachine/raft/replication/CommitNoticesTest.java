package io.quorate.statemachine.raft.replication;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitNoticesTest {
    private final CommitNotices notices = new CommitNotices(10);

    @Test
    void theIndexRisesOncePerDelayUnlessItIsUrgent() {
        assertThat(notices.tell(1, false, 0)).isEqualTo(1);
        assertThat(notices.tell(2, false, 9)).isEqualTo(1);
        assertThat(notices.tell(3, false, 10)).isEqualTo(3);
        assertThat(notices.tell(4, true, 11)).isEqualTo(4);
    }

    @Test
    void aRequestThatGoesBackCarriesNoIndexBeyondItsEntries() {
        notices.tell(7, false, 0);
        assertThat(notices.tell(3, false, 1)).isEqualTo(3);
    }
}
