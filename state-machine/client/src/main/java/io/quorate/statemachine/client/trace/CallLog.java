package io.quorate.statemachine.client.trace;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.quorate.statemachine.client.json.Json;
import io.quorate.statemachine.client.trace.CallEnding.Outcome;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.TraceParent;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.json.JsonWriteFeature;

/**
 * A node's recent slow, refused and failed calls, and the source of its spans. Each of the three kinds has its own room, so that a flood of one
 * does not push out the others. Thread-safe.
 */
public final class CallLog {
    /** The calls that are kept of each kind. */
    static final int KEPT = 1024;

    static final int LINES_PER_MINUTE = 20;

    private static final Logger log = LoggerFactory.getLogger(CallLog.class);
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String node;
    private volatile long slowNanos;
    private volatile Tracing spans;

    // Guarded by this.
    private final Deque<CallRecord> slow = new ArrayDeque<>();
    private final Deque<CallRecord> refused = new ArrayDeque<>();
    private final Deque<CallRecord> failed = new ArrayDeque<>();
    private long minuteBeganNanos;
    private int lines;
    private long unlogged;

    public CallLog(String node) {
        this.node = node;
        configure(CallSettings.DEFAULT);
    }

    public void configure(CallSettings settings) {
        slowNanos = settings.slow().toNanos();
        spans = new Tracing(settings.telemetry());
    }

    /** Begins the span of a call that has a {@linkplain CallTimes#trace trace}. */
    public void beginSpan(CallTimes times, String name) {
        spans.begin(times, name, SpanKind.SERVER);
    }

    /** Does the same for a message or a timer, for which no caller waits. */
    public void beginCausedSpan(CallTimes times, String name) {
        spans.begin(times, name, SpanKind.CONSUMER);
    }

    private boolean isSlow(long nanos) {
        return nanos >= slowNanos;
    }

    /** Returns false if {@link #ended} would do nothing. That is the case for most calls, which then need no description. */
    public boolean wants(CallTimes times, CallEnding ending, long endNanos) {
        return ending.outcome() != Outcome.OK
                || isSlow(endNanos - times.arrivalNanos())
                || times.span().isPresent();
    }

    /** Ends a call's span, and keeps the call if it was slow, refused or has failed. */
    public void ended(CallTimes times, CallSubject subject, CallEnding ending, Optional<Long> revision, long endNanos) {
        List<CallTimes.Interval> stages = times.intervals(endNanos);
        CallRecord call = new CallRecord(
                CallTag.text(times.id() == 0 ? Tracing.newId() : times.id()),
                System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - times.arrivalNanos()),
                node,
                subject.target(),
                subject.request(),
                subject.kind(),
                subject.caller(),
                ending.outcome().toString(),
                ending.code(),
                revision,
                times.trace().map(TraceParent::traceId),
                stages.stream()
                        .map(it ->
                                new CallRecord.StageTime(it.stage().toString(), (it.toNanos() - it.fromNanos()) / 1000))
                        .toList());
        times.span().filter(Span::isRecording).ifPresent(span -> spans.end(span, call, stages));
        if (ending.outcome() == Outcome.FAILED || isSlow(endNanos - times.arrivalNanos())) {
            keep(ending.outcome() == Outcome.FAILED ? failed : slow, call);
            takeLine(endNanos).ifPresent(omitted -> write(call, ending, omitted));
        } else if (ending.outcome() == Outcome.REFUSED) {
            keep(refused, call);
        }
    }

    private synchronized void keep(Deque<CallRecord> kind, CallRecord call) {
        if (kind.size() == KEPT) {
            kind.removeFirst();
        }
        kind.addLast(call);
    }

    /** Returns how many calls have not been logged since the last line, or empty if this one is not logged either. */
    private synchronized Optional<Long> takeLine(long nowNanos) {
        if (lines == 0 || nowNanos - minuteBeganNanos >= MINUTE_NANOS) {
            minuteBeganNanos = nowNanos;
            lines = 0;
        }
        if (lines == LINES_PER_MINUTE) {
            unlogged++;
            return Optional.empty();
        }
        lines++;
        long omitted = unlogged;
        unlogged = 0;
        return Optional.of(omitted);
    }

    /** Callers choose some of the texts, so those are quoted. */
    private void write(CallRecord call, CallEnding ending, long omitted) {
        log.info(
                "[{}] {} call {}: {} {} to {}{}{} took {} ms: {}{}",
                node,
                ending.outcome() == Outcome.FAILED ? "failed" : "slow",
                call.id(),
                call.kind(),
                quoted(call.request()),
                quoted(call.target()),
                call.caller().map(name -> " by " + quoted(name)).orElse(""),
                call.code().map(code -> " (" + code + ")").orElse(""),
                call.micros() / 1000,
                call.describeStages(),
                omitted == 0 ? "" : "; " + omitted + " earlier calls were not logged");
    }

    private static String quoted(String text) {
        return Json.MAPPER.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII).writeValueAsString(text);
    }

    /** Returns the kept calls that pass a test, the newest first. */
    public List<CallRecord> recent(Predicate<CallRecord> wanted) {
        List<CallRecord> all;
        synchronized (this) {
            all = Stream.of(slow, refused, failed).flatMap(Deque::stream).toList();
        }
        return all.reversed().stream()
                .filter(wanted)
                .sorted(Comparator.comparingLong(CallRecord::atMillis).reversed())
                .toList();
    }
}
