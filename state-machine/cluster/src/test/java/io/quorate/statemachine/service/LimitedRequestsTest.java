package io.quorate.statemachine.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.RejectReason;
import io.quorate.wal.log.VersionSupport;
import io.quorate.wal.log.WriterId;
import java.util.List;
import org.junit.jupiter.api.Test;

class LimitedRequestsTest {
    @Test
    void aLimitedCallerUsesNoSessionUntilSessionsHaveOwners() {
        int before = VersionSupport.SERVICES - 1;
        for (LogRecord record : List.of(
                LogRecord.sessionless(EntryKind.SESSION_OPEN, Bytes.EMPTY),
                LogRecord.of(EntryKind.USER, new WriterId(7), 1, 0, Bytes.EMPTY),
                LogRecord.of(EntryKind.SESSION_CLOSE, new WriterId(7), 2, 1, Bytes.EMPTY))) {
            assertThat(LimitedRequests.objectionToSession(record, VersionSupport.SERVICES, true))
                    .isEmpty();
            assertThat(LimitedRequests.objectionToSession(record, before, true).map(Rejected::reason))
                    .contains(RejectReason.INVALID);
            assertThat(LimitedRequests.objectionToSession(record, before, false).map(Rejected::reason))
                    .as("a follower may lag")
                    .contains(RejectReason.UNAVAILABLE);
            assertThat(LimitedRequests.objectionToSession(record, 1, true).map(Rejected::reason))
                    .as("a new shard is about to be raised")
                    .contains(RejectReason.UNAVAILABLE);
        }
        assertThat(LimitedRequests.objectionToSession(LogRecord.sessionless(EntryKind.USER, Bytes.EMPTY), before, true))
                .isEmpty();
    }
}
