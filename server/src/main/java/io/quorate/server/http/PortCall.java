package io.quorate.server.http;

import io.quorate.statemachine.access.CallerNames;
import io.quorate.statemachine.client.trace.CallEnding;
import io.quorate.statemachine.client.trace.CallLog;
import io.quorate.statemachine.client.trace.CallSubject;
import io.quorate.statemachine.client.trace.CallTimes;
import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.TraceParent;
import java.util.Optional;

/** A command or a query of tables, as the HTTP port reports it to the node's {@link CallLog}. */
record PortCall(HttpCall call, CallTimes times, CallLog log) {
    static final String ID_HEADER = "Quorate-Call-Id";
    static final String TRACE_HEADER = "traceparent";

    static boolean isOne(HttpRoute route) {
        return route.lane() == Lane.KEYS && route.path().endsWith("/{request}");
    }

    static PortCall arrived(HttpCall call, long id, long arrivalNanos, CallLog log) {
        CallTag sent = new CallTag.Sent(id, call.header(TRACE_HEADER).flatMap(TraceParent::parse));
        return new PortCall(call, new CallTimes(CallTimes.Path.PORT, sent, arrivalNanos), log);
    }

    /** Begins the span only now, so that a caller without access cannot make the node export anything. */
    void authorized() {
        if (times.trace().isPresent()) {
            log.beginSpan(times, call.route().method() + " " + call.route().path());
        }
        call.tag(new CallTag.Sent(times.id(), times.trace()));
    }

    void answered(Optional<HttpProblem> problem, long nowNanos) {
        CallEnding ending = problem.map(
                        it -> it.status() >= 500 ? CallEnding.failed(it.code()) : CallEnding.refused(it.code()))
                .orElse(CallEnding.OK);
        if (log.wants(times, ending, nowNanos)) {
            CallSubject subject = new CallSubject(
                    call.asSent("shard"),
                    call.asSent("request"),
                    call.route().changes() ? "command" : "query",
                    CallerNames.of(call.caller()));
            log.ended(times, subject, ending, Optional.empty(), nowNanos);
        }
    }
}
