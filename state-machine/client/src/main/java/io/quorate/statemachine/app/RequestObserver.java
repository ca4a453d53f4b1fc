package io.quorate.statemachine.app;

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

    /** Reports how long a request has taken from its arrival to its answer, or a message from its sending to its handler. */
    void finished(String request, Source source, long latencyNanos);
}
