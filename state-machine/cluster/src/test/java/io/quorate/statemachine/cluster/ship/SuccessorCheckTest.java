package io.quorate.statemachine.cluster.ship;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.ship.LogHistory;
import io.quorate.wal.ship.ShipAnswer;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A former primary asks for proof of its entries up to 10, the last of which has the checksum 77. */
class SuccessorCheckTest {
    private static final LogHistory OWN = LogHistory.of(new UUID(0, 1));
    private static final LogHistory SUCCESSOR = promotedAfter(OWN, 10);
    private static final int CHECKSUM = 77;

    private static LogHistory promotedAfter(LogHistory history, long lsn) {
        return history.promoted(new UUID(1, history.life()), new Lsn(lsn), false);
    }

    private static ShipAnswer answer(RejectReason reason, LogHistory history, long applied, boolean copying) {
        return new ShipAnswer(Optional.of(reason), reason.name(), "", new Lsn(applied), 0, copying, history);
    }

    private static ShipAnswer ofLeader(LogHistory history, int checksum) {
        return answer(RejectReason.OTHER_HISTORY, history, 50, false).withChecksum(checksum);
    }

    private static Optional<String> objectionTo(ShipAnswer answer) {
        return SuccessorCheck.objectionTo(answer, OWN, new Lsn(10), CHECKSUM);
    }

    @Test
    void theLeaderOfASuccessorProvesItAlsoAfterItHasTruncatedItsLogOrWasRecovered() {
        assertThat(objectionTo(ofLeader(SUCCESSOR, CHECKSUM))).isEmpty();
        assertThat(objectionTo(ofLeader(SUCCESSOR, 0))).isEmpty();
        assertThat(objectionTo(ofLeader(promotedAfter(SUCCESSOR, 20), 0))).isEmpty();
    }

    @Test
    void aSuccessorThatLostEntriesInARecoveryAndHasOthersInTheirPlaceProvesNothing() {
        assertThat(objectionTo(ofLeader(promotedAfter(OWN, 9), 0)))
                .contains("the shard there has this log only up to entry 9");
        assertThat(objectionTo(ofLeader(SUCCESSOR, CHECKSUM + 1))).contains("the shard there has another entry 10");
    }

    @Test
    void aSuccessorHasNothingOfATimelineThatItsPredecessorBeganAfterTheyParted() {
        LogHistory recovered = OWN.promoted(new UUID(2, 0), new Lsn(6), false);

        assertThat(SuccessorCheck.objectionTo(ofLeader(SUCCESSOR, 0), recovered, new Lsn(10), 0))
                .contains("the shard there has this log only up to entry 6");
    }

    @Test
    void anEmptyShardAnotherLogAndAStandbyAreNoSuccessors() {
        for (LogHistory history : new LogHistory[] {LogHistory.NONE, LogHistory.of(new UUID(3, 0)), OWN}) {
            assertThat(SuccessorCheck.objectionTo(ofLeader(history, 0), OWN, Lsn.ZERO, 0))
                    .contains("the shard there is no successor of this one");
        }
    }

    @Test
    void knowingTheHistoryWithoutHavingTheStateProvesNothing() {
        assertThat(objectionTo(
                        answer(RejectReason.NOT_LEADER, SUCCESSOR, 50, false).withChecksum(CHECKSUM)))
                .contains("NOT_LEADER");
        assertThat(objectionTo(answer(RejectReason.UNKNOWN_SHARD, SUCCESSOR, 0, false)))
                .contains("UNKNOWN_SHARD");
        assertThat(objectionTo(
                        answer(RejectReason.OTHER_HISTORY, SUCCESSOR, 50, true).withChecksum(0)))
                .isPresent();
        assertThat(objectionTo(
                        answer(RejectReason.OTHER_HISTORY, SUCCESSOR, 3, false).withChecksum(0)))
                .contains("the shard there has this log only up to entry 3");
    }
}
