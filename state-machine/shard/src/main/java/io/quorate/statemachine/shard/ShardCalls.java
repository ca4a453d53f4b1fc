package io.quorate.statemachine.shard;

import io.quorate.statemachine.app.Inspectable;
import io.quorate.statemachine.app.RequestObserver.MessageRun;
import io.quorate.statemachine.client.concurrent.Completions;
import io.quorate.statemachine.client.trace.CallEnding;
import io.quorate.statemachine.client.trace.CallLog;
import io.quorate.statemachine.client.trace.CallSubject;
import io.quorate.statemachine.client.trace.CallTimes;
import io.quorate.statemachine.client.wire.CallerQuery;
import io.quorate.statemachine.host.QueryResult;
import io.quorate.statemachine.store.batch.PendingAppend;
import io.quorate.topology.ShardId;
import io.quorate.wal.log.AppendOutcome;
import io.quorate.wal.log.AppendOutcome.Committed;
import io.quorate.wal.log.AppendOutcome.Rejected;
import io.quorate.wal.log.Bytes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.EntryKind;
import io.quorate.wal.log.LogRecord;
import io.quorate.wal.log.ReadUnavailableException;
import io.quorate.wal.log.RejectReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Times the calls that one replica of tables takes, and reports their ends to the node's {@link CallLog}. The library's own requests have no
 * name, and are not reported. Nor is an attempt that only sends its client to the leader. Thread-safe.
 */
public record ShardCalls(ShardId shard, Inspectable application, CallLog log) {
    /** Returns empty for an application that names no requests. */
    public static Optional<ShardCalls> of(ShardContext shard) {
        return shard.state().application() instanceof Inspectable tables
                ? Optional.of(new ShardCalls(
                        shard.descriptor().shard(), tables, shard.node().calls()))
                : Optional.empty();
    }

    /** Returns the records to log. Each command has its times as its tag, and the leader's span if it is traced. */
    public List<LogRecord> arrived(List<LogRecord> records, long nowNanos) {
        List<LogRecord> timed = new ArrayList<>(records.size());
        for (LogRecord record : records) {
            timed.add(record.kind() == EntryKind.USER ? arrived(record, nowNanos) : record);
        }
        return timed;
    }

    private LogRecord arrived(LogRecord record, long nowNanos) {
        CallTimes times = new CallTimes(CallTimes.Path.COMMAND, record.tag(), nowNanos);
        if (times.trace().isEmpty()) {
            return record.tracedBy(Optional.empty()).tagged(times);
        }
        Optional<String> name = application.nameForMetrics(record.payload());
        if (name.isPresent() && record.timer().isPresent()) {
            log.beginCausedSpan(times, "timer " + name.get());
        } else if (name.isPresent()) {
            log.beginSpan(times, "command " + name.get());
        }
        return record.tracedBy(name.flatMap(_ -> times.trace())).tagged(times);
    }

    /** Reports the outcome of a record that {@link #arrived} has returned. */
    public void answered(LogRecord record, AppendOutcome outcome) {
        if (!(record.tag() instanceof CallTimes times) || isRedirection(record, outcome)) {
            return;
        }
        long now = System.nanoTime();
        CallEnding ending = endingOf(outcome);
        if (log.wants(times, ending, now)) {
            String kind = record.timer().isPresent() ? "timer" : "command";
            Optional<Long> revision =
                    outcome instanceof Committed done ? Optional.of(done.revision()) : Optional.empty();
            subject(record.payload(), kind, record.caller())
                    .ifPresent(subject -> log.ended(times, subject, ending, revision, now));
        }
        if (outcome instanceof Committed) {
            for (MessageRun run : times.messages()) {
                delivered(times.of(run), run, now);
            }
        }
    }

    /** A timer that is rejected is either appended again or no longer pending. */
    private static boolean isRedirection(LogRecord record, AppendOutcome outcome) {
        return outcome instanceof Rejected rejected
                && (rejected.reason() == RejectReason.NOT_LEADER
                        || rejected.equals(PendingAppend.SEND_AGAIN)
                        || record.timer().isPresent());
    }

    private CallEnding endingOf(AppendOutcome outcome) {
        return switch (outcome) {
            case Committed done
            when done.result().refused() ->
                CallEnding.refused(
                        application.codeOfRefusal(done.result().value()).orElse("refused"));
            case Committed _, AppendOutcome.LeaderDurable _ -> CallEnding.OK;
            case Rejected rejected -> CallEnding.of(rejected.reason());
            case AppendOutcome.Indeterminate _ -> CallEnding.failed("INDETERMINATE");
        };
    }

    private void delivered(CallTimes times, MessageRun run, long nowNanos) {
        if (times.trace().isPresent()) {
            log.beginCausedSpan(times, "message " + run.request());
        }
        CallEnding ending = run.refusal().map(CallEnding::refused).orElse(CallEnding.OK);
        if (log.wants(times, ending, nowNanos)) {
            CallSubject subject = new CallSubject(shard.value(), run.request(), "message", Optional.empty());
            log.ended(times, subject, ending, Optional.of(run.revision()), nowNanos);
        }
    }

    public CallTimes asked(Bytes query, CallTag tag, long nowNanos) {
        CallTimes times = new CallTimes(CallTimes.Path.QUERY, tag, nowNanos);
        if (times.trace().isPresent()) {
            application.nameForMetrics(query).ifPresent(name -> log.beginSpan(times, "query " + name));
        }
        return times;
    }

    /** Reports the end of a query. One of result and failure is null. */
    public void answered(Bytes query, CallTimes times, QueryResult result, Throwable failure) {
        CallEnding ending;
        if (failure == null) {
            ending = application
                    .refusalOfQuery(query, result.value())
                    .map(CallEnding::refused)
                    .orElse(CallEnding.OK);
        } else if (!(Completions.cause(failure) instanceof ReadUnavailableException unavailable)) {
            ending = CallEnding.failed("QUERY_FAILED");
        } else if (unavailable.reason() == RejectReason.NOT_LEADER) {
            return;
        } else {
            ending = CallEnding.of(unavailable.reason());
        }
        long now = System.nanoTime();
        if (log.wants(times, ending, now)) {
            Optional<Long> revision = Optional.ofNullable(result).map(QueryResult::revision);
            subject(query, "query", CallerQuery.callerOf(query))
                    .ifPresent(subject -> log.ended(times, subject, ending, revision, now));
        }
    }

    private Optional<CallSubject> subject(Bytes request, String kind, Optional<String> caller) {
        return application.nameForMetrics(request).map(name -> new CallSubject(shard.value(), name, kind, caller));
    }
}
