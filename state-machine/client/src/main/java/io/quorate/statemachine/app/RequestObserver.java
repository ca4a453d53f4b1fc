package io.quorate.statemachine.app;

import io.quorate.wal.log.CallTag;
import io.quorate.wal.log.TraceParent;
import java.util.Optional;

/**
 * Hears of the requests that an {@link Inspectable} application has run. It is called on the request's thread, and no result depends on
 * it. The names come from the application's schema, so their number is bounded. Thread-safe.
 */
public interface RequestObserver {
    /** How a request has reached its handler. */
    enum Source {
        COMMAND,
        QUERY,
        TIMER,
        MESSAGE
    }

    /** @param refusal the code of the handler's refusal, if it has refused or failed */
    void handled(String request, Source source, long handlerNanos, Optional<String> refusal);

    /** Reports that a handler begins within the entry of a call. */
    void entered(CallTag call, long nowNanos);

    /** Reports that the handler of a command or a timer has ended. */
    void left(CallTag call, long nowNanos);

    /** Reports a message's run within the entry of a call. */
    void ran(CallTag call, MessageRun run);

    /** One run of a message's handler, by {@link System#nanoTime}. */
    record MessageRun(
            String request,
            Optional<TraceParent> trace,
            long revision,
            long beganNanos,
            long endedNanos,
            Optional<String> refusal) {}

    /** Reports how long a request has taken from its arrival to its answer, or a message from its sending to its handler. */
    void finished(String request, Source source, long latencyNanos);
}
