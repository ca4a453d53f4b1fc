package io.quorate.statemachine.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.statemachine.client.wire.ResponseCodec;
import io.quorate.statemachine.client.wire.ServerResponse;
import io.quorate.statemachine.client.wire.ServerResponse.IndeterminateRun;
import io.quorate.statemachine.client.wire.ServerResponse.RejectedRun;
import io.quorate.statemachine.client.wire.ServerResponse.ResultRun;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.ApplyResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.Lsn;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AnswerRunsTest {
    private static Answer found(long id, long lsn) {
        return new Answer.Found(id, 1, new QueryResult(new Lsn(lsn), Bytes.utf8("v" + id)));
    }

    private static Answer refused(long id, RejectReason reason, String message) {
        return new Answer.Refused(id, 1, Optional.empty(), reason, message);
    }

    @Test
    void resultsOfConsecutiveIdsFromOneStateShareARun() {
        assertThat(AnswerRuns.fold(List.of(found(1, 7), found(2, 7), found(4, 7), found(5, 8))))
                .containsExactly(
                        new ResultRun(1, new Lsn(7), List.of(Bytes.utf8("v1"), Bytes.utf8("v2")), 0),
                        new ResultRun(4, new Lsn(7), List.of(Bytes.utf8("v4")), 0),
                        new ResultRun(5, new Lsn(8), List.of(Bytes.utf8("v5")), 0));
    }

    @Test
    void revisionsAndOwnersCrossTheWire() {
        Lsn lsn = new Lsn(7);
        Optional<ShardId> owner = Optional.of(new ShardId("other"));
        List<Answer> answers = List.of(
                new Answer.Found(1, 1, new QueryResult(lsn, Bytes.EMPTY, 107)),
                new Answer.Appended(2, 1, null, new Committed(lsn, ApplyResult.OK)),
                new Answer.Appended(3, 1, null, new Committed(lsn.next(), ApplyResult.OK, Set.of(), 108)),
                new Answer.Appended(4, 1, null, new Committed(lsn, ApplyResult.OK, Set.of("n2"), 107)),
                new Answer.Refused(5, 1, Optional.empty(), RejectReason.WRONG_SHARD, "elsewhere", owner));

        List<ServerResponse> sent = AnswerRuns.fold(answers);
        assertThat(ResponseCodec.decode(ResponseCodec.encode(sent).joined())).isEqualTo(sent);
        assertThat(sent).extracting(ServerResponse::revisionOffset).containsExactly(100L, 0L, 100L, 100L, 0L);
        assertThat(((RejectedRun) sent.get(4)).owner()).isEqualTo(owner);
    }

    @Test
    void aForgottenOutcomeCrossesTheWire() {
        Answer forgotten = new Answer.Appended(1, 1, null, new Indeterminate("gone", true));

        assertThat(ResponseCodec.decode(ResponseCodec.encode(AnswerRuns.fold(List.of(forgotten)))
                        .joined()))
                .containsExactly(new ServerResponse.IndeterminateRun(1, 1, "gone", true));
    }

    @Test
    void refusalsShareARunOnlyIfReasonAndMessageAreEqual() {
        List<ServerResponse> responses = AnswerRuns.fold(List.of(
                refused(1, RejectReason.QUEUE_FULL, "full"),
                refused(2, RejectReason.QUEUE_FULL, "full"),
                refused(3, RejectReason.QUEUE_FULL, "fuller"),
                refused(4, RejectReason.INVALID, "fuller")));
        assertThat(responses)
                .containsExactly(
                        new RejectedRun(1, 2, RejectReason.QUEUE_FULL, "full", Optional.empty(), Optional.empty()),
                        new RejectedRun(3, 1, RejectReason.QUEUE_FULL, "fuller", Optional.empty(), Optional.empty()),
                        new RejectedRun(4, 1, RejectReason.INVALID, "fuller", Optional.empty(), Optional.empty()));
    }

    @Test
    void nothingFoldsToNothing() {
        assertThat(AnswerRuns.fold(List.of())).isEmpty();
    }

    @Test
    void framesThatAreReadyKeepTheirPlace() {
        ServerResponse pong = new ServerResponse.Pong(2);
        ServerResponse other = new IndeterminateRun(9, 1, "unknown");
        assertThat(AnswerRuns.fold(List.of(found(1, 7), new Answer.Ready(2, 0, pong), new Answer.Ready(9, 0, other))))
                .containsExactly(new ResultRun(1, new Lsn(7), List.of(Bytes.utf8("v1")), 0), pong, other);
    }
}
