package io.quorate.statemachine.service;

import io.quorate.statemachine.host.QueryResult;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Indeterminate;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.RejectReason;

/** Rewrites answers for clients below protocol 6, which would drop the connection at a revision, a forgotten outcome or {@link RejectReason#WRONG_SHARD}. */
final class EarlierClients {
    /** Every release reports this reason at once, and its router does not wait for another route. */
    private static final RejectReason FINAL = RejectReason.WRONG_IDENTITY;

    private EarlierClients() {}

    static Answer readable(Answer answer) {
        if (answer instanceof Answer.Appended appended) {
            return readable(appended);
        }
        if (answer instanceof Answer.Found found) {
            QueryResult result = found.result();
            return result.revision() == result.applied().value()
                    ? found
                    : new Answer.Found(found.id(), found.credit(), new QueryResult(result.applied(), result.value()));
        }
        return answer instanceof Answer.Refused refused && refused.reason() == RejectReason.WRONG_SHARD
                ? new Answer.Refused(refused.id(), refused.credit(), refused.shard(), FINAL, refused.message())
                : answer;
    }

    private static Answer readable(Answer.Appended answer) {
        if (answer.outcome() instanceof Committed done
                && done.revision() != done.lsn().value()) {
            return new Answer.Appended(
                    answer.id(),
                    answer.credit(),
                    answer.shard(),
                    new Committed(done.lsn(), done.result(), done.missing()));
        }
        if (answer.outcome() instanceof Indeterminate unknown && unknown.forgotten()) {
            return new Answer.Appended(
                    answer.id(), answer.credit(), answer.shard(), new Indeterminate(unknown.message()));
        }
        return answer.outcome() instanceof Rejected rejected && rejected.reason() == RejectReason.WRONG_SHARD
                ? new Answer.Appended(
                        answer.id(), answer.credit(), answer.shard(), new Rejected(FINAL, rejected.message()))
                : answer;
    }
}
