package io.quorate.statemachine.client;

import io.quorate.statemachine.client.core.Query;
import io.quorate.statemachine.client.core.ReadAnswer;
import io.quorate.statemachine.client.wire.WaitQuery;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.ReadConsistency;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A read that a caller waits for. */
final class PendingQuery extends Query {
    private final CompletableFuture<QueryResult> future;

    PendingQuery(
            Bytes bytes,
            Optional<ReadConsistency> consistency,
            ReadPreference preference,
            long deadlineNanos,
            CompletableFuture<QueryResult> future) {
        super(bytes, consistency, preference, deadlineNanos);
        this.future = future;
    }

    /** A watch's wait lasts for seconds, and must not take the room of other requests. The nodes limit how many there are. */
    static boolean needsAdmission(Bytes query) {
        return !WaitQuery.isOne(query);
    }

    CompletableFuture<QueryResult> future() {
        return future;
    }

    void complete(List<AnswerFuture<?>> forCallbacks) {
        ReadAnswer answer = answer();
        switch (answer) {
            case ReadAnswer.Found found -> AnswerFuture.settle(future, found.result(), null, forCallbacks);
            case ReadAnswer.Refused refused ->
                AnswerFuture.settle(
                        future,
                        null,
                        refused.owner().isPresent()
                                ? new ReadUnavailableException(refused.reason(), refused.message(), refused.owner())
                                : exception(refused.reason(), refused.message()),
                        forCallbacks);
        }
    }

    static RuntimeException exception(RejectReason reason, String message) {
        return reason == RejectReason.INVALID
                ? new IllegalArgumentException(message)
                : new ReadUnavailableException(reason, message);
    }
}
