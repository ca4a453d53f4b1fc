package io.quorate.statemachine.client.trace;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.TraceParent;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** Turns calls into spans. This is the library's only use of OpenTelemetry's tracer, which it asks for only when a traced call arrives. */
public final class Tracing {
    private static final String SCOPE = "io.quorate";

    private final Optional<OpenTelemetry> chosen;

    /** @param chosen empty for the global instance */
    Tracing(Optional<OpenTelemetry> chosen) {
        this.chosen = chosen;
    }

    /** Returns the id of a new call, which is never 0. */
    public static long newId() {
        return ThreadLocalRandom.current().nextLong() | 1;
    }

    /** Returns the tag of a call that this thread makes: a new id, and the current span if that is sampled. */
    public static CallTag newCall() {
        return new CallTag.Sent(newId(), parentOf(Span.current().getSpanContext(), 0));
    }

    /** Runs a task with a stored span as the current one, so that the task's spans and calls continue that trace. */
    public static void continuing(Optional<TraceParent> parent, Runnable task) {
        try (Scope _ = parent.map(span -> contextOf(span).makeCurrent()).orElse(Scope.noop())) {
            task.run();
        }
    }

    private static Optional<TraceParent> parentOf(SpanContext span, int hops) {
        return span.isSampled() && span.isValid()
                ? Optional.of(TraceParent.of(span.getTraceId(), span.getSpanId(), hops))
                : Optional.empty();
    }

    private static Context contextOf(TraceParent parent) {
        return Context.root()
                .with(Span.wrap(SpanContext.createFromRemoteParent(
                        parent.traceId(), parent.spanId(), TraceFlags.getSampled(), TraceState.getDefault())));
    }

    private Tracer tracer() {
        return chosen.orElseGet(Tracing::global).getTracer(SCOPE);
    }

    /** The program may still set the global instance later. An older API, which a framework's BOM may impose, can only fix it now. */
    private static OpenTelemetry global() {
        try {
            return GlobalOpenTelemetry.getOrNoop();
        } catch (NoSuchMethodError olderApi) {
            return GlobalOpenTelemetry.get();
        }
    }

    /** Begins the span of a traced call. Without an SDK, that is the caller's span, so the context still passes on. */
    void begin(CallTimes times, String name, SpanKind kind) {
        TraceParent parent = times.trace().orElseThrow();
        Span span = tracer().spanBuilder(name)
                .setParent(contextOf(parent))
                .setSpanKind(kind)
                .setStartTimestamp(Instant.now().minusNanos(System.nanoTime() - times.arrivalNanos()))
                .startSpan();
        times.began(span, parentOf(span.getSpanContext(), parent.hops()));
    }

    /** Ends a call's span, and gives it a child for each stage that has taken time. */
    void end(Span span, CallRecord call, List<CallTimes.Interval> stages) {
        Instant now = Instant.now();
        long nowNanos = System.nanoTime();
        Context parent = Context.root().with(span);
        Tracer tracer = tracer();
        for (CallTimes.Interval stage : stages) {
            if (stage.toNanos() != stage.fromNanos()) {
                tracer.spanBuilder(stage.stage().toString())
                        .setParent(parent)
                        .setStartTimestamp(now.minusNanos(nowNanos - stage.fromNanos()))
                        .startSpan()
                        .end(now.minusNanos(nowNanos - stage.toNanos()));
            }
        }
        span.setAttribute("quorate.call.id", call.id())
                .setAttribute("quorate.node", call.node())
                .setAttribute("quorate.target", call.target())
                .setAttribute("quorate.request", call.request())
                .setAttribute("quorate.outcome", call.outcome());
        call.code().ifPresent(code -> span.setAttribute("quorate.code", code));
        call.revision().ifPresent(revision -> span.setAttribute("quorate.revision", revision));
        if (call.outcome().equals(CallEnding.Outcome.FAILED.toString())) {
            span.setStatus(StatusCode.ERROR)
                    .setAttribute("error.type", call.code().orElseThrow());
        }
        span.end(now.minusNanos(nowNanos - stages.getLast().toNanos()));
    }
}
